<!--
Two independent loops of colocations. What the second gains does not stop a healthy resource of the first.
Plan:
Start a0 ( n2 )
Move a1 ( n3 -> n2 )
Promote b0x:0 ( Unpromoted -> Promoted n2 )
Start b1 ( n2 )
-->
<cib validate-with="pacemaker-3.9" crm_feature_set="3.17.4" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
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
   <primitive id="a2" class="ocf" provider="heartbeat" type="Dummy" />
   <primitive id="a3" class="ocf" provider="heartbeat" type="Dummy" />
   <clone id="b0">
    <meta_attributes id="b0m">
     <nvpair id="b0m1" name="promotable" value="true" />
     <nvpair id="b0m2" name="clone-max" value="1" />
    </meta_attributes>
    <primitive id="b0x" class="ocf" provider="heartbeat" type="Dummy" />
   </clone>
   <primitive id="b1" class="ocf" provider="heartbeat" type="Dummy" />
  </resources>
  <constraints>
   <rsc_location id="a0l1" rsc="a0" node="n1" score="50" />
   <rsc_location id="a1l1" rsc="a1" node="n1" score="-INFINITY" />
   <rsc_colocation id="ac0" rsc="a0" with-rsc="a1" score="INFINITY" />
   <rsc_colocation id="ac1" rsc="a1" with-rsc="a2" score="-INFINITY" influence="false" />
   <rsc_colocation id="ac2" rsc="a2" with-rsc="a3" score="INFINITY" />
   <rsc_colocation id="ac3" rsc="a3" with-rsc="a0" score="INFINITY" />
   <rsc_location id="b1l3" rsc="b1" node="n3" score="-INFINITY" />
   <rsc_colocation id="bc0" rsc="b0" with-rsc="b1" score="INFINITY" />
   <rsc_colocation id="bc1" rsc="b1" with-rsc="b0" score="INFINITY" with-rsc-role="Promoted" />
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
     <nvpair id="s1master-b0x" name="master-b0x" value="4" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
</lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="s2">
     <nvpair id="s2master-b0x" name="master-b0x" value="9" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="b0x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="b0x_last_0" operation_key="b0x_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="s3">
     <nvpair id="s3master-b0x" name="master-b0x" value="8" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="a1" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1_last_0" operation_key="a1_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="a2" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a2_last_0" operation_key="a2_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
