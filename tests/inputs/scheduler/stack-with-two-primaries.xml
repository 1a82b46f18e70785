<!--
A group is banned from the node of a resource that has two primaries. All of them move.
Plan:
  Promote db0a:0 ( Unpromoted -> Promoted n1 )
  Demote db0a:1 ( Promoted -> Unpromoted n2 )
  Move p1 ( n2 -> n1 ) due to unmigrateable db0 demote
  Move g2a ( n2 -> n1 )
  Move g2b ( n2 -> n1 )
  Move p3 ( n2 -> n1 )
  Move g4a ( n2 -> n1 )
  Move g4b ( n2 -> n1 )
  Move g4c ( n2 -> n1 )
  Move g4d ( n2 -> n1 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="48" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="options">
    <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1"/>
   <node id="2" uname="n2"/>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <clone id="db0">
    <meta_attributes id="db0-meta">
     <nvpair id="db0-meta-interleave" name="interleave" value="false"/>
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
   <primitive id="p1" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="p1-meta">
     <nvpair id="p1-meta-allow-migrate" name="allow-migrate" value="true"/>
    </meta_attributes>
    <operations>
     <op id="p1-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <group id="g2">
    <meta_attributes id="g2-meta">
     <nvpair id="g2-meta-resource-stickiness" name="resource-stickiness" value="50"/>
    </meta_attributes>
    <primitive id="g2a" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g2a-monitor" name="monitor" interval="10s" on-fail="stop"/>
     </operations>
    </primitive>
    <primitive id="g2b" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g2b-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <primitive id="p3" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="p3-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <group id="g4">
    <primitive id="g4a" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g4a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g4b" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g4b-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g4c" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g4c-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g4d" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g4d-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
  </resources>
  <constraints>
   <rsc_colocation id="k0" rsc="p1" with-rsc="db0" score="INFINITY" with-rsc-role="Promoted"/>
   <rsc_order id="k1" first="db0" then="p1" kind="Mandatory" first-action="promote" then-action="start"/>
   <rsc_location id="k2" rsc="p1" node="n2" score="50"/>
   <rsc_order id="k3" first="p1" then="g2" kind="Mandatory" first-action="start" then-action="start"/>
   <rsc_location id="k4" rsc="g2">
    <rule id="k4r" score-attribute="pingd">
     <expression id="k4a" attribute="pingd" operation="defined"/>
    </rule>
   </rsc_location>
   <rsc_colocation id="k5" rsc="p3" with-rsc="g2" score="INFINITY"/>
   <rsc_order id="k6" first="g2" then="p3" kind="Mandatory" first-action="start" then-action="start"/>
   <rsc_colocation id="k7" rsc="p3" with-rsc="p1" score="INFINITY"/>
   <rsc_order id="k8" first="p1" then="p3" kind="Mandatory" first-action="start" then-action="start" symmetrical="false"/>
   <rsc_colocation id="k9" rsc="g4" with-rsc="p3" score="INFINITY"/>
   <rsc_order id="k10" first="p3" then="g4" kind="Mandatory" first-action="start" then-action="start"/>
   <rsc_location id="k11" rsc="g4" node="n2" score="200"/>
   <rsc_location id="k12" rsc="g4">
    <rule id="k12r" score="-INFINITY" boolean-op="or">
     <expression id="k12a" attribute="pingd" operation="not_defined"/>
     <expression id="k12b" attribute="pingd" operation="lte" value="0" type="number"/>
    </rule>
   </rsc_location>
   <rsc_location id="event" rsc="g4" node="n2" score="-INFINITY"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="defaults">
    <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/>
   </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-pingd" name="pingd" value="1000"/>
     <nvpair id="status-1-master-db0a" name="master-db0a" value="100"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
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
     <lrm_resource id="p1" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p1_last_0" operation_key="p1_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g2a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2a_last_0" operation_key="g2a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g2b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2b_last_0" operation_key="g2b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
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
     <lrm_resource id="g4d" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4d_last_0" operation_key="g4d_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="status-2">
     <nvpair id="status-2-pingd" name="pingd" value="1000"/>
     <nvpair id="status-2-master-db0a" name="master-db0a" value="150"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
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
     <lrm_resource id="p1" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p1_last_0" operation_key="p1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p1_monitor_10000" operation_key="p1_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g2a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2a_last_0" operation_key="g2a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g2a_monitor_10000" operation_key="g2a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g2b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2b_last_0" operation_key="g2b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g2b_monitor_10000" operation_key="g2b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p3" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p3_last_0" operation_key="p3_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p3_monitor_10000" operation_key="p3_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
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
     <lrm_resource id="g4d" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4d_last_0" operation_key="g4d_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g4d_monitor_10000" operation_key="g4d_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
