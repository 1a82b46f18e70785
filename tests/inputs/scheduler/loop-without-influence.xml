<!--
A primary has to leave its node anyway, so influence=false does not keep it from going where its whole loop can run.
Plan:
Move a0x ( n3 -> n2 )
Move a0y ( n3 -> n2 )
Move a1 ( n3 -> n2 )
Promote a2x:1 ( Stopped -> Promoted n2 )
Move a3 ( n1 -> n2 )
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
   <group id="a0">
    <primitive id="a0x" class="ocf" provider="heartbeat" type="Dummy" />
    <primitive id="a0y" class="ocf" provider="heartbeat" type="Dummy" />
   </group>
   <primitive id="a1" class="ocf" provider="heartbeat" type="Dummy" />
   <clone id="a2">
    <meta_attributes id="a2m">
     <nvpair id="a2m1" name="promotable" value="true" />
     <nvpair id="a2m2" name="clone-max" value="2" />
    </meta_attributes>
    <primitive id="a2x" class="ocf" provider="heartbeat" type="Dummy" />
   </clone>
   <primitive id="a3" class="ocf" provider="heartbeat" type="Dummy" />
  </resources>
  <constraints>
   <rsc_location id="a1l3" rsc="a1" node="n3" score="-INFINITY" />
   <rsc_location id="a2l2" rsc="a2" node="n2" score="50" />
   <rsc_location id="a3l1" rsc="a3" node="n1" score="-INFINITY" />
   <rsc_colocation id="ac0" rsc="a0" with-rsc="a1" score="INFINITY" influence="false" />
   <rsc_colocation id="ac1" rsc="a1" with-rsc="a2" score="INFINITY" />
   <rsc_colocation id="ac2" rsc="a2" with-rsc="a3" score="INFINITY" rsc-role="Promoted" />
   <rsc_colocation id="ac3" rsc="a3" with-rsc="a0" score="INFINITY" />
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
     <nvpair id="s1master-a2x" name="master-a2x" value="7" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="a2x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a2x_last_0" operation_key="a2x_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a3" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a3_last_0" operation_key="a3_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a0x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0x_last_0" operation_key="a0x_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a0y" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0y_last_0" operation_key="a0y_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="s2">
     <nvpair id="s2master-a2x" name="master-a2x" value="5" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="a0x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0x_last_0" operation_key="a0x_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a0y" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0y_last_0" operation_key="a0y_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a2x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a2x_last_0" operation_key="a2x_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a3" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a3_last_0" operation_key="a3_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="s3" />
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="a0x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0x_last_0" operation_key="a0x_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a0y" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0y_last_0" operation_key="a0y_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a2x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a2x_last_0" operation_key="a2x_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a3" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a3_last_0" operation_key="a3_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
