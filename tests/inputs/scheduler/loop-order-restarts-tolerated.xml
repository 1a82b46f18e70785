<!--
An order restarts a resource that breaks a colocation of a loop. The role that must be with it does not stay behind.
Plan:
Demote a0x:0 ( Promoted -> Unpromoted n1 )
Start a0x:1 ( n3 )
Start a0x:2 ( n2 )
Stop a1 ( n1 ) due to node availability
Move g0 ( n1 -> n2 )
-->
<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="o">
    <nvpair id="o1" name="stonith-enabled" value="false" />
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1" />
   <node id="2" uname="n2" />
   <node id="3" uname="n3" />
  </nodes>
  <resources>
   <clone id="a0">
    <meta_attributes id="a0m">
     <nvpair id="a0m1" name="promotable" value="true" />
     <nvpair id="a0m2" name="clone-max" value="3" />
    </meta_attributes>
    <primitive id="a0x" class="ocf" provider="heartbeat" type="Dummy" />
   </clone>
   <primitive id="a1" class="ocf" provider="heartbeat" type="Dummy" />
   <primitive id="g0" class="ocf" provider="heartbeat" type="Dummy" />
  </resources>
  <constraints>
   <rsc_location id="a0l3" rsc="a0" node="n3" score="50" />
   <rsc_location id="a1l2" rsc="a1" node="n2" score="-INFINITY" />
   <rsc_location id="a1l3" rsc="a1" node="n3" score="50" />
   <rsc_colocation id="ac0" rsc="a0" with-rsc="a1" score="INFINITY" rsc-role="Promoted" influence="false" />
   <rsc_colocation id="ac1" rsc="a1" with-rsc="a0" score="-INFINITY" />
   <rsc_order id="o9" first="g0" then="a1" />
   <rsc_location id="gl" rsc="g0" node="n1" score="-INFINITY" />
  </constraints>
  <rsc_defaults>
   <meta_attributes id="d">
    <nvpair id="d1" name="resource-stickiness" value="1" />
   </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="s1">
     <nvpair id="s1master-a0x" name="master-a0x" value="8" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="a0x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0x_last_0" operation_key="a0x_promote_0" operation="promote" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="g0" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="g0_last_0" operation_key="g0_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="s2">
     <nvpair id="s2master-a0x" name="master-a0x" value="6" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="a0x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0x_last_0" operation_key="a0x_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="g0" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="g0_last_0" operation_key="g0_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="s3">
     <nvpair id="s3master-a0x" name="master-a0x" value="2" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="a0x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0x_last_0" operation_key="a0x_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="g0" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="g0_last_0" operation_key="g0_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
