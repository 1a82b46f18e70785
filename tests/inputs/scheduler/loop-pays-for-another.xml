<!--
Two independent loops of colocations. What the second gains does not cost the first its healthy primary.
Plan:
Start a0x:1 ( n2 )
Start b0x ( n2 )
Start b0y ( n2 )
Promote b1x:0 ( Stopped -> Promoted n2 )
Start b1x:1 ( n3 )
Move b2 ( n1 -> n2 )
Start b3x:0 ( n2 )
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
   <clone id="a0">
    <meta_attributes id="a0m">
     <nvpair id="a0m1" name="promotable" value="true" />
     <nvpair id="a0m2" name="clone-max" value="2" />
    </meta_attributes>
    <primitive id="a0x" class="ocf" provider="heartbeat" type="Dummy" />
   </clone>
   <primitive id="a1" class="ocf" provider="heartbeat" type="Dummy" />
   <group id="a2">
    <primitive id="a2x" class="ocf" provider="heartbeat" type="Dummy" />
    <primitive id="a2y" class="ocf" provider="heartbeat" type="Dummy" />
   </group>
   <group id="b0">
    <primitive id="b0x" class="ocf" provider="heartbeat" type="Dummy" />
    <primitive id="b0y" class="ocf" provider="heartbeat" type="Dummy" />
   </group>
   <clone id="b1">
    <meta_attributes id="b1m">
     <nvpair id="b1m1" name="promotable" value="true" />
     <nvpair id="b1m2" name="clone-max" value="2" />
    </meta_attributes>
    <primitive id="b1x" class="ocf" provider="heartbeat" type="Dummy" />
   </clone>
   <primitive id="b2" class="ocf" provider="heartbeat" type="Dummy" />
   <clone id="b3">
    <meta_attributes id="b3m">
     <nvpair id="b3m1" name="promotable" value="false" />
     <nvpair id="b3m2" name="clone-max" value="2" />
    </meta_attributes>
    <primitive id="b3x" class="ocf" provider="heartbeat" type="Dummy" />
   </clone>
  </resources>
  <constraints>
   <rsc_colocation id="ac0" rsc="a0" with-rsc="a1" score="INFINITY" rsc-role="Promoted" />
   <rsc_colocation id="ac1" rsc="a1" with-rsc="a2" score="INFINITY" influence="false" />
   <rsc_colocation id="ac2" rsc="a2" with-rsc="a0" score="-INFINITY" />
   <rsc_location id="b3l1" rsc="b3" node="n1" score="-INFINITY" />
   <rsc_colocation id="bc0" rsc="b0" with-rsc="b1" score="INFINITY" />
   <rsc_colocation id="bc1" rsc="b1" with-rsc="b2" score="INFINITY" rsc-role="Promoted" />
   <rsc_colocation id="bc2" rsc="b2" with-rsc="b3" score="INFINITY" />
   <rsc_colocation id="bc3" rsc="b3" with-rsc="b0" score="INFINITY" influence="false" />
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
     <nvpair id="s1master-a0x" name="master-a0x" value="5" />
     <nvpair id="s1master-b1x" name="master-b1x" value="2" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="a0x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a0x_last_0" operation_key="a0x_promote_0" operation="promote" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
     <lrm_resource id="b2" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="b2_last_0" operation_key="b2_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="s2">
     <nvpair id="s2master-a0x" name="master-a0x" value="6" />
     <nvpair id="s2master-b1x" name="master-b1x" value="2" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
</lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="s3">
     <nvpair id="s3master-a0x" name="master-a0x" value="4" />
     <nvpair id="s3master-b1x" name="master-b1x" value="2" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
</lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
