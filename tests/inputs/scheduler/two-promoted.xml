<!--
The promoted role is banned from n1, where a resource that follows the promotion is blocked. No second instance is
promoted.
Plan:
  Demote db:0 ( Promoted -> Unpromoted n1 ) due to unrunnable ip stop (blocked)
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
   <primitive id="ip" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op name="stop" interval="0s" on-fail="block" id="ip-stop-0s"/>
    </operations>
   </primitive>
   <clone id="dbs">
    <meta_attributes id="dbs-meta_attributes">
     <nvpair name="promotable" value="true" id="dbs-meta_attributes-promotable"/>
    </meta_attributes>
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/>
   </clone>
  </resources>
  <constraints>
   <rsc_location id="move" rsc="dbs" role="Promoted" score="-INFINITY" node="n1"/>
   <rsc_colocation id="ip-with-db" score="INFINITY" rsc="ip" with-rsc="dbs" with-rsc-role="Promoted"/>
   <rsc_order id="db-then-ip" kind="Mandatory" first="dbs" first-action="promote" then="ip" then-action="start"/>
  </constraints>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-0" name="master-db" value="10"/>
     <nvpair id="status-1-1" name="fail-count-ip#stop_0" value="INFINITY"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="ip" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="ip_last_0" operation_key="ip_stop_0" operation="stop" interval="0" call-id="1" rc-code="1" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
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
     <nvpair id="status-2-0" name="master-db" value="5"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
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
