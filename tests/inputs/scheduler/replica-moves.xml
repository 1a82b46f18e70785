<!--
A replica has no room for what runs with the promoted role. It stays, because it is not promoted.
Plan:
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="cib-bootstrap-options">
    <nvpair name="placement-strategy" value="utilization" id="cib-bootstrap-options-placement-strategy"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1">
    <utilization id="nodes-1-utilization">
     <nvpair name="cpu" value="8" id="nodes-1-utilization-cpu"/>
    </utilization>
   </node>
   <node id="2" uname="n2">
    <utilization id="nodes-2-utilization">
     <nvpair name="cpu" value="6" id="nodes-2-utilization-cpu"/>
    </utilization>
   </node>
   <node id="3" uname="n3">
    <utilization id="nodes-3-utilization">
     <nvpair name="cpu" value="16" id="nodes-3-utilization-cpu"/>
    </utilization>
   </node>
   <node id="4" uname="n4">
    <utilization id="nodes-4-utilization">
     <nvpair name="cpu" value="8" id="nodes-4-utilization-cpu"/>
    </utilization>
   </node>
   <node id="5" uname="n5">
    <utilization id="nodes-5-utilization">
     <nvpair name="cpu" value="12" id="nodes-5-utilization-cpu"/>
    </utilization>
   </node>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <primitive id="batch" class="ocf" provider="pacemaker" type="Dummy">
    <utilization id="batch-utilization">
     <nvpair name="cpu" value="4" id="batch-utilization-cpu"/>
    </utilization>
   </primitive>
   <primitive id="app" class="ocf" provider="pacemaker" type="Dummy">
    <utilization id="app-utilization">
     <nvpair name="cpu" value="4" id="app-utilization-cpu"/>
    </utilization>
   </primitive>
   <group id="pinned">
    <primitive id="g" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g-utilization">
      <nvpair name="cpu" value="2" id="g-utilization-cpu"/>
     </utilization>
    </primitive>
   </group>
   <clone id="dbs">
    <meta_attributes id="dbs-meta_attributes">
     <nvpair name="promotable" value="true" id="dbs-meta_attributes-promotable"/>
     <nvpair name="clone-max" value="4" id="dbs-meta_attributes-clone-max"/>
    </meta_attributes>
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
     <utilization id="db-utilization">
      <nvpair name="cpu" value="1" id="db-utilization-cpu"/>
     </utilization>
    </primitive>
   </clone>
  </resources>
  <constraints>
   <rsc_location id="pin" rsc="pinned" score="INFINITY" node="n3"/>
   <rsc_colocation id="app-with-db" score="INFINITY" rsc="app" with-rsc="dbs" with-rsc-role="Promoted"/>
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
     <nvpair id="status-1-0" name="master-db" value="10000"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="batch" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="batch_last_0" operation_key="batch_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="app_last_0" operation_key="app_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g_last_0" operation_key="g_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="status-2">
     <nvpair id="status-2-0" name="master-db" value="10000"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="batch" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="batch_last_0" operation_key="batch_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="app_last_0" operation_key="app_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g_last_0" operation_key="g_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="status-3">
     <nvpair id="status-3-0" name="master-db" value="10000"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="batch" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="batch_last_0" operation_key="batch_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="app_last_0" operation_key="app_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g_last_0" operation_key="g_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation_key="db_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="4">
    <instance_attributes id="status-4">
     <nvpair id="status-4-0" name="master-db" value="10000"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="4">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="batch" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="batch_last_0" operation_key="batch_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g_last_0" operation_key="g_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="5" uname="n5" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="5">
    <instance_attributes id="status-5">
     <nvpair id="status-5-0" name="master-db" value="10000"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="5">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="batch" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="batch_last_0" operation_key="batch_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="app_last_0" operation_key="app_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g_last_0" operation_key="g_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
