<!--
A failure keeps the last member of a group stopped. The first member does not move for it.
Plan:
  Start fence ( n1 )
  Stop g4c ( n3 ) due to node availability
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="68" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="options">
    <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1">
    <instance_attributes id="n1-attributes">
     <nvpair id="n1-attributes-site" name="site" value="b"/>
    </instance_attributes>
   </node>
   <node id="3" uname="n3">
    <instance_attributes id="n3-attributes">
     <nvpair id="n3-attributes-site" name="site" value="b"/>
    </instance_attributes>
   </node>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <group id="g4">
    <primitive id="g4b" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g4b-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g4c" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g4c-monitor" name="monitor" interval="10s"/>
      <op id="g4c-stop" name="stop" interval="0" on-fail="fence"/>
     </operations>
    </primitive>
   </group>
  </resources>
  <constraints/>
  <rsc_defaults/>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1"/>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g4b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4b_last_0" operation_key="g4b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g4c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4c_last_0" operation_key="g4c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="status-3">
     <nvpair id="n3-fail-count-g4c.monitor_10000" name="fail-count-g4c#monitor_10000" value="1"/>
     <nvpair id="n3-last-failure-g4c.monitor_10000" name="last-failure-g4c#monitor_10000" value="1772620002"/>
     <nvpair id="n3-fail-count-g4c.stop_0" name="fail-count-g4c#stop_0" value="INFINITY"/>
     <nvpair id="n3-last-failure-g4c.stop_0" name="last-failure-g4c#stop_0" value="1772620003"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g4b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4b_last_0" operation_key="g4b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g4b_monitor_10000" operation_key="g4b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g4c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4c_monitor_10000" operation_key="g4c_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="g4c_last_failure_0" operation_key="g4c_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="9:2:0:00000000-0000-0000-0000-000000000001" call-id="9" rc-code="1" op-status="0" interval="0" last-rc-change="1772620003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g4c_last_0" operation_key="g4c_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="9:2:0:00000000-0000-0000-0000-000000000001" call-id="9" rc-code="1" op-status="0" interval="0" last-rc-change="1772620003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
