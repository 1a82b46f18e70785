<!--
A primary without the clone that its role must be with has to restart. It loses the role, so no role that needs it is given.
Plan:
Start a0x:0 ( n3 )
Start a0x:1 ( n2 )
Start a0x:2 ( n1 )
Restart a1x:0 ( Promoted -> Unpromoted n1 ) due to resource definition change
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
   <clone id="a1">
    <meta_attributes id="a1m">
     <nvpair id="a1m1" name="promotable" value="true" />
     <nvpair id="a1m2" name="clone-max" value="1" />
    </meta_attributes>
    <primitive id="a1x" class="ocf" provider="heartbeat" type="Dummy" />
   </clone>
   <clone id="a2">
    <meta_attributes id="a2m">
     <nvpair id="a2m1" name="promotable" value="false" />
     <nvpair id="a2m2" name="clone-max" value="2" />
    </meta_attributes>
    <primitive id="a2x" class="ocf" provider="heartbeat" type="Dummy" />
   </clone>
  </resources>
  <constraints>
   <rsc_location id="a2l2" rsc="a2" node="n2" score="-INFINITY" />
   <rsc_colocation id="ac0" rsc="a0" with-rsc="a1" score="INFINITY" rsc-role="Promoted" with-rsc-role="Promoted" influence="false" />
   <rsc_colocation id="ac1" rsc="a1" with-rsc="a2" score="INFINITY" rsc-role="Promoted" />
   <rsc_colocation id="ac2" rsc="a2" with-rsc="a0" score="-INFINITY" />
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
     <nvpair id="s1master-a1x" name="master-a1x" value="4" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="a1x" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="a1x_last_0" operation_key="a1x_promote_0" operation="promote" call-id="2" op-digest="000000003d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u" />
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="s2">
     <nvpair id="s2master-a0x" name="master-a0x" value="1" />
     <nvpair id="s2master-a1x" name="master-a1x" value="3" />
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
     <nvpair id="s3master-a0x" name="master-a0x" value="7" />
     <nvpair id="s3master-a1x" name="master-a1x" value="9" />
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
</lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
