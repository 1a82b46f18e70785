<!--
A member of a group with infinite stickiness cannot start on the promoted node. The role and the group move together.
Plan:
  Move fs ( n1 -> n2 )
  Recover ip ( n1 -> n2 )
  Demote db:0 ( Promoted -> Unpromoted n1 )
  Promote db:1 ( Unpromoted -> Promoted n2 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config/>
  <nodes>
   <node id="1" uname="n1"/>
   <node id="2" uname="n2"/>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <group id="service">
    <primitive id="fs" class="ocf" provider="pacemaker" type="Dummy"/>
    <primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/>
   </group>
   <clone id="dbs">
    <meta_attributes id="dbs-meta_attributes">
     <nvpair name="promotable" value="true" id="dbs-meta_attributes-promotable"/>
    </meta_attributes>
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/>
   </clone>
  </resources>
  <constraints>
   <rsc_colocation id="service-with-db" score="INFINITY" rsc="service" with-rsc="dbs" with-rsc-role="Promoted"/>
   <rsc_order id="db-then-service" kind="Mandatory" first="dbs" first-action="promote" then="service" then-action="start"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="rsc-options">
    <nvpair name="resource-stickiness" value="INFINITY" id="rsc-options-resource-stickiness"/>
   </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-0" name="master-db" value="1000"/>
     <nvpair id="status-1-1" name="fail-count-ip#start_0" value="INFINITY"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fs" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="fs_last_0" operation_key="fs_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="ip" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="ip_last_0" operation_key="ip_start_0" operation="start" interval="0" call-id="1" rc-code="1" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="status-2">
     <nvpair id="status-2-0" name="master-db" value="100"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fs" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="fs_last_0" operation_key="fs_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="ip" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
