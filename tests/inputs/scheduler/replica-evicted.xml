<!--
The primary is lost while a group has a blocked member. The group takes no capacity from the surviving replica, which is
promoted.
Plan:
  Fence (reboot) n2 'it left the cluster unexpectedly'
  Stop g6d ( n3 ) due to unrunnable g6c start
  Promote db2a:0 ( Unpromoted -> Promoted n1 )
  Stop db2a:1 ( Promoted n2 ) due to node availability
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="55" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="options">
    <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
    <nvpair id="options-placement-strategy" name="placement-strategy" value="utilization"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1">
    <utilization id="n1-capacity">
     <nvpair id="n1-capacity-cpu" name="cpu" value="6"/>
    </utilization>
   </node>
   <node id="2" uname="n2">
    <utilization id="n2-capacity">
     <nvpair id="n2-capacity-cpu" name="cpu" value="12"/>
    </utilization>
   </node>
   <node id="3" uname="n3">
    <utilization id="n3-capacity">
     <nvpair id="n3-capacity-cpu" name="cpu" value="16"/>
    </utilization>
   </node>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <group id="g5">
    <meta_attributes id="g5-meta">
     <nvpair id="g5-meta-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
    </meta_attributes>
    <primitive id="g5b" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g5b-use">
      <nvpair id="g5b-use-cpu" name="cpu" value="2"/>
     </utilization>
     <operations>
      <op id="g5b-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g5c" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g5c-use">
      <nvpair id="g5c-use-cpu" name="cpu" value="2"/>
     </utilization>
     <operations>
      <op id="g5c-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <group id="g6">
    <primitive id="g6a" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g6a-use">
      <nvpair id="g6a-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="g6a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g6b" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g6b-use">
      <nvpair id="g6b-use-cpu" name="cpu" value="2"/>
     </utilization>
     <operations>
      <op id="g6b-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g6c" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g6c-monitor" name="monitor" interval="10s"/>
      <op id="stuck" name="stop" interval="0" on-fail="block"/>
     </operations>
    </primitive>
    <primitive id="g6d" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g6d-use">
      <nvpair id="g6d-use-cpu" name="cpu" value="4"/>
     </utilization>
     <operations>
      <op id="g6d-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <primitive id="p3" class="ocf" provider="pacemaker" type="Dummy">
    <utilization id="p3-use">
     <nvpair id="p3-use-cpu" name="cpu" value="1"/>
    </utilization>
    <operations>
     <op id="p3-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <primitive id="p4" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="p4-meta">
     <nvpair id="p4-meta-priority" name="priority" value="1"/>
    </meta_attributes>
    <utilization id="p4-use">
     <nvpair id="p4-use-cpu" name="cpu" value="1"/>
    </utilization>
    <operations>
     <op id="p4-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <clone id="db2">
    <meta_attributes id="db2-meta">
     <nvpair id="db2-meta-promotable" name="promotable" value="true"/>
    </meta_attributes>
    <primitive id="db2a" class="ocf" provider="pacemaker" type="Stateful">
     <utilization id="db2a-use">
      <nvpair id="db2a-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="db2a-monitor" name="monitor" interval="10s"/>
      <op id="db2a-promoted" name="monitor" interval="9s" role="Promoted"/>
     </operations>
    </primitive>
   </clone>
  </resources>
  <constraints>
   <rsc_order id="k0" kind="Mandatory">
    <resource_set id="k0s0">
     <resource_ref id="p3"/>
     <resource_ref id="p4"/>
     <resource_ref id="g5"/>
    </resource_set>
   </rsc_order>
   <rsc_colocation id="k1" score="INFINITY">
    <resource_set id="k1s0">
     <resource_ref id="p3"/>
     <resource_ref id="p4"/>
     <resource_ref id="g5"/>
    </resource_set>
   </rsc_colocation>
   <rsc_colocation id="k2" rsc="g6" with-rsc="g5" score="INFINITY"/>
   <rsc_order id="k3" first="g5" then="g6" kind="Mandatory" first-action="start" then-action="start"/>
  </constraints>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-master-db2a" name="master-db2a" value="100"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g5b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g5b_last_0" operation_key="g5b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g5c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g5c_last_0" operation_key="g5c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6a_last_0" operation_key="g6a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6b_last_0" operation_key="g6b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6c_last_0" operation_key="g6c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6d" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6d_last_0" operation_key="g6d_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db2a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db2a_last_0" operation_key="db2a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_monitor_10000" operation_key="db2a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="false" crmd="offline" join="down" expected="member">
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g5b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g5b_last_0" operation_key="g5b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g5c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g5c_last_0" operation_key="g5c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6a_last_0" operation_key="g6a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6b_last_0" operation_key="g6b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6c_last_0" operation_key="g6c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6d" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6d_last_0" operation_key="g6d_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db2a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db2a_last_0" operation_key="db2a_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_monitor_9000" operation_key="db2a_monitor_9000" operation="monitor" crm_feature_set="3.16.1" transition-key="4:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="8" op-status="0" interval="9000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="status-3">
     <nvpair id="status-3-master-db2a" name="master-db2a" value="-1"/>
     <nvpair id="status-3-fail-count-g6c.stop_0" name="fail-count-g6c#stop_0" value="INFINITY"/>
     <nvpair id="status-3-last-failure-g6c.stop_0" name="last-failure-g6c#stop_0" value="1798295763"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p4_monitor_10000" operation_key="p4_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g5b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g5b_last_0" operation_key="g5b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g5b_monitor_10000" operation_key="g5b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g5c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g5c_last_0" operation_key="g5c_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g5c_monitor_10000" operation_key="g5c_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g6a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6a_last_0" operation_key="g6a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g6a_monitor_10000" operation_key="g6a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g6b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6b_last_0" operation_key="g6b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g6b_monitor_10000" operation_key="g6b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g6c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6c_last_0" operation_key="g6c_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="Simulated action result" call-id="4" rc-code="1" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g6c_monitor_10000" operation_key="g6c_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="g6c_last_failure_0" operation_key="g6c_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="Simulated action result" call-id="4" rc-code="1" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g6d" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g6d_last_0" operation_key="g6d_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g6d_monitor_10000" operation_key="g6d_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p3_monitor_10000" operation_key="p3_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="db2a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db2a_last_0" operation_key="db2a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798295763" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_monitor_10000" operation_key="db2a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798295763" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
