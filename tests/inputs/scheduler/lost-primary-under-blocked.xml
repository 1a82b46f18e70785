<!--
The primary is lost while a resource that follows the promotion is blocked elsewhere. A replica is promoted after the
fencing.
Plan:
  Fence (reboot) n2 'it left the cluster unexpectedly'
  Promote db0a:0 ( Unpromoted -> Promoted n1 )
  Stop db0a:1 ( Promoted n2 ) due to node availability
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="52" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="options">
    <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1">
    <instance_attributes id="n1-attributes">
     <nvpair id="n1-attributes-site" name="site" value="b"/>
    </instance_attributes>
   </node>
   <node id="2" uname="n2">
    <instance_attributes id="n2-attributes">
     <nvpair id="n2-attributes-site" name="site" value="a"/>
    </instance_attributes>
   </node>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <group id="g3">
    <primitive id="g3a" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g3a-monitor" name="monitor" interval="10s"/>
      <op id="g3a-stop" name="stop" interval="0" on-fail="block"/>
     </operations>
    </primitive>
   </group>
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
  </resources>
  <constraints>
   <rsc_order id="k4" first="db0" then="g3" kind="Mandatory" first-action="promote" then-action="start"/>
  </constraints>
  <rsc_defaults/>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-pingd" name="pingd" value="1000"/>
     <nvpair id="status-1-master-db0a" name="master-db0a" value="1001"/>
     <nvpair id="n1-fail-count-g3a.stop_0" name="fail-count-g3a#stop_0" value="INFINITY"/>
     <nvpair id="n1-last-failure-g3a.stop_0" name="last-failure-g3a#stop_0" value="1772620006"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g3a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3a_monitor_10000" operation_key="g3a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="g3a_last_failure_0" operation_key="g3a_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="12:1:0:00000000-0000-0000-0000-000000000001" call-id="12" rc-code="1" op-status="0" interval="0" last-rc-change="1772620006" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g3a_last_0" operation_key="g3a_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="12:1:0:00000000-0000-0000-0000-000000000001" call-id="12" rc-code="1" op-status="0" interval="0" last-rc-change="1772620006" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_start_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_pre_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_10000" operation_key="db0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="false" crmd="offline" join="down" expected="member">
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g3a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3a_last_0" operation_key="g3a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_start_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_pre_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_post_notify_promote_0" operation_key="db0a_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
