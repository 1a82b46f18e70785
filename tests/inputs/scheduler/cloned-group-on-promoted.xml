<!--
A cloned group that must be with the promoted role fails to start there. The role moves.
Plan:
  Move p4 ( n1 -> n2 )
  Stop cg1a:0 ( n1 ) due to node availability
  Stop cg1b:0 ( n1 ) due to node availability
  Start cg1a:1 ( n2 )
  Start cg1b:1 ( n2 )
  Start cg1c:1 ( n2 )
  Start cg1d:1 ( n2 )
  Move p7 ( n1 -> n2 ) due to unmigrateable p4 stop
  Demote db0a:0 ( Promoted -> Unpromoted n1 )
  Promote db0a:1 ( Unpromoted -> Promoted n2 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="92" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="options">
    <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1"/>
   <node id="2" uname="n2"/>
   <node id="3" uname="n3"/>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <clone id="cg1">
    <meta_attributes id="cg1-meta">
     <nvpair id="cg1-meta-interleave" name="interleave" value="true"/>
     <nvpair id="cg1-meta-ordered" name="ordered" value="true"/>
    </meta_attributes>
    <group id="cg1-group">
     <primitive id="cg1a" class="ocf" provider="pacemaker" type="Dummy">
      <operations>
       <op id="cg1a-monitor" name="monitor" interval="10s"/>
      </operations>
     </primitive>
     <primitive id="cg1b" class="ocf" provider="pacemaker" type="Dummy">
      <operations>
       <op id="cg1b-monitor" name="monitor" interval="10s"/>
       <op id="cg1b-start" name="start" interval="0" on-fail="restart"/>
      </operations>
     </primitive>
     <primitive id="cg1c" class="ocf" provider="pacemaker" type="Dummy">
      <operations>
       <op id="cg1c-monitor" name="monitor" interval="10s"/>
      </operations>
     </primitive>
     <primitive id="cg1d" class="ocf" provider="pacemaker" type="Dummy">
      <operations>
       <op id="cg1d-monitor" name="monitor" interval="10s"/>
      </operations>
     </primitive>
    </group>
   </clone>
   <primitive id="p7" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="p7-meta">
     <nvpair id="p7-meta-allow-migrate" name="allow-migrate" value="true"/>
    </meta_attributes>
    <operations>
     <op id="p7-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <clone id="db0">
    <meta_attributes id="db0-meta">
     <nvpair id="db0-meta-interleave" name="interleave" value="true"/>
     <nvpair id="db0-meta-ordered" name="ordered" value="true"/>
     <nvpair id="db0-meta-promotable" name="promotable" value="true"/>
     <nvpair id="db0-meta-notify" name="notify" value="true"/>
    </meta_attributes>
    <primitive id="db0a" class="ocf" provider="pacemaker" type="Stateful">
     <operations>
      <op id="db0a-monitor" name="monitor" interval="10s"/>
      <op id="db0a-promoted" name="monitor" interval="9s" role="Promoted"/>
     </operations>
    </primitive>
   </clone>
   <clone id="db2">
    <meta_attributes id="db2-meta">
     <nvpair id="db2-meta-interleave" name="interleave" value="true"/>
     <nvpair id="db2-meta-promotable" name="promotable" value="true"/>
     <nvpair id="db2-meta-notify" name="notify" value="true"/>
    </meta_attributes>
    <primitive id="db2a" class="ocf" provider="pacemaker" type="Stateful">
     <operations>
      <op id="db2a-monitor" name="monitor" interval="10s"/>
      <op id="db2a-promoted" name="monitor" interval="9s" role="Promoted"/>
     </operations>
    </primitive>
   </clone>
   <primitive id="p6" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="p6-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <primitive id="p5" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="p5-meta">
     <nvpair id="p5-meta-allow-migrate" name="allow-migrate" value="true"/>
    </meta_attributes>
    <operations>
     <op id="p5-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <group id="g3">
    <meta_attributes id="g3-meta">
     <nvpair id="g3-meta-priority" name="priority" value="10"/>
    </meta_attributes>
    <primitive id="g3a" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g3a-monitor" name="monitor" interval="10s" on-fail="stop"/>
     </operations>
    </primitive>
    <primitive id="g3b" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g3b-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <primitive id="p4" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="p4-meta">
     <nvpair id="p4-meta-priority" name="priority" value="10"/>
    </meta_attributes>
    <operations>
     <op id="p4-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
  </resources>
  <constraints>
   <rsc_location id="k0" rsc="db0" node="n3" score="1000" role="Promoted"/>
   <rsc_colocation id="k1" rsc="cg1" with-rsc="db0" score="INFINITY" with-rsc-role="Promoted"/>
   <rsc_order id="k2" first="db0" then="cg1" kind="Mandatory" first-action="promote" then-action="start"/>
   <rsc_location id="k3" rsc="g3" node="n3" score="50"/>
   <rsc_colocation id="k4" rsc="p4" with-rsc="cg1" score="INFINITY"/>
   <rsc_order id="k5" first="cg1" then="p4" kind="Optional" first-action="start" then-action="start"/>
   <rsc_location id="k6" rsc="p5" node="n3" score="200"/>
   <rsc_location id="k7" rsc="p5" node="n3" score="-INFINITY"/>
   <rsc_colocation id="k8" rsc="p6" with-rsc="p5" score="INFINITY"/>
   <rsc_colocation id="k9" rsc="p7" with-rsc="p4" score="INFINITY"/>
   <rsc_order id="k10" first="p4" then="p7" kind="Mandatory" first-action="start" then-action="start"/>
   <rsc_location id="k11" rsc="p7" node="n3" score="-INFINITY"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="defaults">
    <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
   </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-master-db0a" name="master-db0a" value="10000"/>
     <nvpair id="status-1-master-db2a" name="master-db2a" value="-1"/>
     <nvpair id="n1-fail-count-cg1b.start_0" name="fail-count-cg1b#start_0" value="INFINITY"/>
     <nvpair id="n1-last-failure-cg1b.start_0" name="last-failure-cg1b#start_0" value="1772620014"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="g3a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3a_last_0" operation_key="g3a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g3b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3b_last_0" operation_key="g3b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p4_monitor_10000" operation_key="p4_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1a_last_0" operation_key="cg1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="18:2:0:00000000-0000-0000-0000-000000000001" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1772620012" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="cg1a_monitor_10000" operation_key="cg1a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="19:2:0:00000000-0000-0000-0000-000000000001" call-id="19" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620013" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="cg1b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1b_monitor_10000" operation_key="cg1b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="cg1b_last_failure_0" operation_key="cg1b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="20:2:0:00000000-0000-0000-0000-000000000001" call-id="20" rc-code="1" op-status="0" interval="0" last-rc-change="1772620014" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="cg1b_last_0" operation_key="cg1b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="20:2:0:00000000-0000-0000-0000-000000000001" call-id="20" rc-code="1" op-status="0" interval="0" last-rc-change="1772620014" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1c_monitor_10000" operation_key="cg1c_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="cg1c_last_0" operation_key="cg1c_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="10:2:0:00000000-0000-0000-0000-000000000001" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1772620004" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1d" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1d_monitor_10000" operation_key="cg1d_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="cg1d_last_0" operation_key="cg1d_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="9:2:0:00000000-0000-0000-0000-000000000001" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1772620003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p7" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p7_last_0" operation_key="p7_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p7_monitor_10000" operation_key="p7_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_post_notify_start_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_pre_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="16:2:0:00000000-0000-0000-0000-000000000001" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1772620010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_9000" operation_key="db0a_monitor_9000" operation="monitor" crm_feature_set="3.16.1" transition-key="17:2:8:00000000-0000-0000-0000-000000000001" call-id="17" rc-code="8" op-status="0" interval="9000" last-rc-change="1772620011" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="db2a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db2a_last_0" operation_key="db2a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_post_notify_start_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_pre_notify_promote_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_post_notify_promote_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_monitor_10000" operation_key="db2a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p6" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p6_last_0" operation_key="p6_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p5" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p5_last_0" operation_key="p5_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="status-2">
     <nvpair id="status-2-master-db0a" name="master-db0a" value="10000"/>
     <nvpair id="status-2-master-db2a" name="master-db2a" value="150"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="g3a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3a_last_0" operation_key="g3a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g3b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3b_last_0" operation_key="g3b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1a_last_0" operation_key="cg1a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1b_last_0" operation_key="cg1b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1c_last_0" operation_key="cg1c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1d" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1d_last_0" operation_key="cg1d_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p7" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p7_last_0" operation_key="p7_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_start_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_pre_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_10000" operation_key="db0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="db2a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db2a_last_0" operation_key="db2a_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_post_notify_start_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_pre_notify_promote_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_post_notify_promote_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_monitor_9000" operation_key="db2a_monitor_9000" operation="monitor" crm_feature_set="3.16.1" transition-key="7:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="7" rc-code="8" op-status="0" interval="9000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p6" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p6_last_0" operation_key="p6_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p6_monitor_10000" operation_key="p6_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p5" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p5_last_0" operation_key="p5_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p5_monitor_10000" operation_key="p5_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="status-3">
     <nvpair id="status-3-master-db0a" name="master-db0a" value="10000"/>
     <nvpair id="status-3-master-db2a" name="master-db2a" value="100"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="g3a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3a_last_0" operation_key="g3a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g3a_monitor_10000" operation_key="g3a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g3b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3b_last_0" operation_key="g3b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g3b_monitor_10000" operation_key="g3b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1a_last_0" operation_key="cg1a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1b_last_0" operation_key="cg1b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1c_last_0" operation_key="cg1c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="cg1d" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cg1d_last_0" operation_key="cg1d_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p7" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p7_last_0" operation_key="p7_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_start_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_pre_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_10000" operation_key="db0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="db2a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db2a_last_0" operation_key="db2a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_post_notify_start_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_pre_notify_promote_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_post_notify_promote_0" operation_key="db2a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db2a_monitor_10000" operation_key="db2a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p6" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p6_last_0" operation_key="p6_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p5" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p5_last_0" operation_key="p5_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
