<!--
A dependent is banned from its node, and the other node is full. What has a choice makes room.
Plan:
  Move g2a ( n1 -> n2 )
  Move p3 ( n1 -> n2 )
  Move g4a ( n2 -> n1 )
  Move g4b ( n2 -> n1 )
  Move g4c ( n2 -> n1 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="43" have-quorum="1" dc-uuid="1">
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
     <nvpair id="n1-capacity-cpu" name="cpu" value="8"/>
    </utilization>
   </node>
   <node id="2" uname="n2">
    <utilization id="n2-capacity">
     <nvpair id="n2-capacity-cpu" name="cpu" value="6"/>
    </utilization>
   </node>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <group id="g2">
    <primitive id="g2a" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g2a-use">
      <nvpair id="g2a-use-cpu" name="cpu" value="4"/>
     </utilization>
     <operations>
      <op id="g2a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <primitive id="p3" class="ocf" provider="pacemaker" type="Dummy">
    <utilization id="p3-use">
     <nvpair id="p3-use-cpu" name="cpu" value="2"/>
    </utilization>
    <operations>
     <op id="p3-monitor" name="monitor" interval="10s" on-fail="ignore"/>
    </operations>
   </primitive>
   <group id="g4">
    <primitive id="g4a" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g4a-use">
      <nvpair id="g4a-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="g4a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g4b" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g4b-use">
      <nvpair id="g4b-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="g4b-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g4c" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g4c-use">
      <nvpair id="g4c-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="g4c-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
  </resources>
  <constraints>
   <rsc_location id="k2" rsc="g2">
    <rule id="k2r" score-attribute="pingd">
     <expression id="k2a" attribute="pingd" operation="defined"/>
    </rule>
   </rsc_location>
   <rsc_colocation id="k3" rsc="p3" with-rsc="g2" score="INFINITY"/>
   <rsc_location id="event" rsc="p3" node="n1" score="-INFINITY"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="defaults">
    <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/>
   </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="status-2">
     <nvpair id="status-2-pingd" name="pingd" value="1000"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g2a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2a_last_0" operation_key="g2a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g4a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4a_last_0" operation_key="g4a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g4a_monitor_10000" operation_key="g4a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g4b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4b_last_0" operation_key="g4b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g4b_monitor_10000" operation_key="g4b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g4c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4c_last_0" operation_key="g4c_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g4c_monitor_10000" operation_key="g4c_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-pingd" name="pingd" value="1000"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p3_monitor_10000" operation_key="p3_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g2a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2a_last_0" operation_key="g2a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g2a_monitor_10000" operation_key="g2a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g4a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4a_last_0" operation_key="g4a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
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
 </status>
</cib>
