<!--
A dependent can run nowhere. Its ban does not move its primaries.
Plan:
  Start fence ( n1 )
  Recover g1a ( n3 -> n1 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="62" have-quorum="1" dc-uuid="1">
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
   <primitive id="p0" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="p0-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <group id="g1">
    <primitive id="g1a" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g1a-monitor" name="monitor" interval="10s"/>
      <op id="g1a-start" name="start" interval="0" on-fail="restart"/>
     </operations>
    </primitive>
   </group>
   <group id="g2">
    <primitive id="g2c" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g2c-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <primitive id="p3" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="p3-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
  </resources>
  <constraints>
   <rsc_colocation id="k2" rsc="g2" with-rsc="p0" score="INFINITY"/>
   <rsc_colocation id="k4" rsc="p3" with-rsc="g1" score="INFINITY"/>
   <rsc_colocation id="k6" rsc="p3" with-rsc="g2" score="INFINITY"/>
   <rsc_location id="event" rsc="p3" node="n1" score="-INFINITY"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="defaults">
    <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
   </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1"/>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="p0" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p0_last_0" operation_key="p0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p0_monitor_10000" operation_key="p0_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g1a_monitor_10000" operation_key="g1a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="g1a_last_0" operation_key="g1a_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="7:1:0:00000000-0000-0000-0000-000000000001" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1772620005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g2c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2c_last_0" operation_key="g2c_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g2c_monitor_10000" operation_key="g2c_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_monitor_10000" operation_key="p3_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="p3_last_0" operation_key="p3_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="4:1:0:00000000-0000-0000-0000-000000000001" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1772620002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3">
    <instance_attributes id="status-3">
     <nvpair id="n3-fail-count-g1a.start_0" name="fail-count-g1a#start_0" value="INFINITY"/>
     <nvpair id="n3-last-failure-g1a.start_0" name="last-failure-g1a#start_0" value="1772620006"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="p0" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p0_last_0" operation_key="p0_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g1a_last_failure_0" operation_key="g1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="8:1:0:00000000-0000-0000-0000-000000000001" call-id="8" rc-code="1" op-status="0" interval="0" last-rc-change="1772620006" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g1a_last_0" operation_key="g1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="8:1:0:00000000-0000-0000-0000-000000000001" call-id="8" rc-code="1" op-status="0" interval="0" last-rc-change="1772620006" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g2c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2c_last_0" operation_key="g2c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
