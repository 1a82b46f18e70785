<!--
Two colocations contradict each other. The loop does not turn the stickiness of a0 against its own node, so nothing moves.
Plan:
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
   <primitive id="a0" class="ocf" provider="heartbeat" type="Dummy" />
   <primitive id="a1" class="ocf" provider="heartbeat" type="Dummy" />
  </resources>
  <constraints>
   <rsc_location id="a1l3" rsc="a1" node="n3" score="50" />
   <rsc_colocation id="ac0" rsc="a0" with-rsc="a1" score="-INFINITY" />
   <rsc_colocation id="ac1" rsc="a1" with-rsc="a0" score="INFINITY" />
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
    <instance_attributes id="s1" />
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="a0" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0_last_0" operation_key="a0_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="s2" />
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="a0" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0_last_0" operation_key="a0_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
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
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a0" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0_last_0" operation_key="a0_monitor_0" operation="monitor" call-id="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:u" transition-magic="0:7;1:1:7:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
