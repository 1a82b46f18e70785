<!--
Two resources start that avoid a third on the promoted node. The primary is not switched over for them.
Plan:
  Start p3 ( n1 )
  Start p4 ( n3 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="59" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="options">
    <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1"/>
   <node id="3" uname="n3"/>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <clone id="db0">
    <meta_attributes id="db0-meta">
     <nvpair id="db0-meta-promotable" name="promotable" value="true"/>
    </meta_attributes>
    <primitive id="db0a" class="ocf" provider="pacemaker" type="Stateful">
     <operations>
      <op id="db0a-monitor" name="monitor" interval="10s"/>
      <op id="db0a-promoted" name="monitor" interval="9s" role="Promoted"/>
     </operations>
    </primitive>
   </clone>
   <primitive id="p2" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="p2-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <primitive id="p3" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="p3-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <primitive id="p4" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="p4-monitor" name="monitor" interval="10s"/>
     <op id="p4-start" name="start" interval="0" on-fail="standby"/>
    </operations>
   </primitive>
  </resources>
  <constraints>
   <rsc_colocation id="k0" score="-5000">
    <resource_set id="k0s0">
     <resource_ref id="p2"/>
     <resource_ref id="p3"/>
     <resource_ref id="p4"/>
    </resource_set>
   </rsc_colocation>
   <rsc_colocation id="k2" rsc="p2" with-rsc="db0" score="INFINITY" with-rsc-role="Promoted"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="defaults">
    <nvpair id="defaults-migration-threshold" name="migration-threshold" value="1"/>
   </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-master-db0a" name="master-db0a" value="100"/>
     <nvpair id="n1-fail-count-p4.monitor_10000" name="fail-count-p4#monitor_10000" value="1"/>
     <nvpair id="n1-last-failure-p4.monitor_10000" name="last-failure-p4#monitor_10000" value="1772620002"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="p2" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p2_last_0" operation_key="p2_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_start_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_pre_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_10000" operation_key="db0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_monitor_10000" operation_key="p4_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="p4_last_failure_0" operation_key="p4_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="8:1:0:00000000-0000-0000-0000-000000000001" call-id="8" rc-code="7" op-status="0" interval="10000" last-rc-change="1772620002" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="p4_last_0" operation_key="p4_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="9:2:0:00000000-0000-0000-0000-000000000001" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1772620003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="status-3">
     <nvpair id="status-3-master-db0a" name="master-db0a" value="150"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="p2" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p2_last_0" operation_key="p2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p2_monitor_10000" operation_key="p2_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_start_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_pre_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_9000" operation_key="db0a_monitor_9000" operation="monitor" crm_feature_set="3.16.1" transition-key="7:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="7" rc-code="8" op-status="0" interval="9000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
