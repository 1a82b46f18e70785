<!--
An interleaved instance is banned from its node. It moves to a free node that has a partner.
Plan:
  Move c1a:1 ( n3 -> n1 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="68" have-quorum="1" dc-uuid="1">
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
   <node id="3" uname="n3">
    <instance_attributes id="n3-attributes">
     <nvpair id="n3-attributes-site" name="site" value="b"/>
    </instance_attributes>
   </node>
   <node id="4" uname="n4">
    <instance_attributes id="n4-attributes">
     <nvpair id="n4-attributes-site" name="site" value="a"/>
    </instance_attributes>
   </node>
   <node id="5" uname="n5">
    <instance_attributes id="n5-attributes">
     <nvpair id="n5-attributes-site" name="site" value="b"/>
    </instance_attributes>
   </node>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <clone id="c0">
    <primitive id="c0a" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="c0a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </clone>
   <clone id="c1">
    <meta_attributes id="c1-meta">
     <nvpair id="c1-meta-interleave" name="interleave" value="true"/>
     <nvpair id="c1-meta-clone-max" name="clone-max" value="4"/>
    </meta_attributes>
    <primitive id="c1a" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="c1a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </clone>
  </resources>
  <constraints>
   <rsc_colocation id="k1" rsc="c1" with-rsc="c0" score="INFINITY"/>
   <rsc_location id="event" rsc="c1" node="n3" score="-INFINITY"/>
  </constraints>
  <rsc_defaults/>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1"/>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="c0a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c0a_last_0" operation_key="c0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c0a_monitor_10000" operation_key="c0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="c1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c1a_last_0" operation_key="c1a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2"/>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="c0a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c0a_last_0" operation_key="c0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c0a_monitor_10000" operation_key="c0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="c1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c1a_last_0" operation_key="c1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c1a_monitor_10000" operation_key="c1a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="3"/>
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="c0a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c0a_last_0" operation_key="c0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c0a_monitor_10000" operation_key="c0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="c1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c1a_last_0" operation_key="c1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c1a_monitor_10000" operation_key="c1a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="4"/>
   <lrm id="4">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="c0a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c0a_last_0" operation_key="c0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c0a_monitor_10000" operation_key="c0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="c1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c1a_last_0" operation_key="c1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c1a_monitor_10000" operation_key="c1a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="5" uname="n5" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="5"/>
   <lrm id="5">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="c0a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c0a_last_0" operation_key="c0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c0a_monitor_10000" operation_key="c0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="c1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c1a_last_0" operation_key="c1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c1a_monitor_10000" operation_key="c1a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
