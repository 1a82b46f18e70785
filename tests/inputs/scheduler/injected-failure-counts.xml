<!--
A monitor failure that what-if has injected has no digest. It reaches migration-threshold like a real one, and is not
cleared.
Plan:
  Promote db0a:0 ( Unpromoted -> Promoted n1 )
  Demote db0a:1 ( Promoted -> Unpromoted n4 )
  Move c1a:0 ( n4 -> n1 )
  Move g2b ( n4 -> n1 )
  Recover p4 ( n4 -> n1 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0" have-quorum="1" dc-uuid="1" update-origin="vm" update-client="crm" update-user="root">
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
   <clone id="c1">
    <primitive id="c1a" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="c1a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </clone>
   <group id="g2">
    <primitive id="g2b" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="g2b-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <primitive id="p4" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="p4-monitor" name="monitor" interval="10s"/>
    </operations>
   </primitive>
  </resources>
  <constraints>
   <rsc_colocation id="k0" rsc="c1" with-rsc="db0" score="INFINITY" with-rsc-role="Promoted"/>
   <rsc_colocation id="k3" rsc="g2" with-rsc="c1" score="INFINITY"/>
   <rsc_location id="k5" rsc="g2" node="n5" score="INFINITY"/>
   <rsc_colocation id="k9" rsc="p4" with-rsc="c1" score="INFINITY"/>
   <rsc_location id="k11" rsc="p4" node="n5" score="-INFINITY"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="rsc-options">
    <nvpair name="migration-threshold" value="1" id="rsc-options-migration-threshold"/>
   </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-master-db0a" name="master-db0a" value="5"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_10000" operation_key="db0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="c1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c1a_last_0" operation_key="c1a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g2b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2b_last_0" operation_key="g2b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="4">
    <instance_attributes id="status-4">
     <nvpair id="status-4-master-db0a" name="master-db0a" value="5"/>
     <nvpair id="status-4-fail-count-p4#monitor_10000" name="fail-count-p4#monitor_10000" value="1"/>
     <nvpair id="status-4-last-failure-p4#monitor_10000" name="last-failure-p4#monitor_10000" value="1798305813"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="4">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="11:1:0:00000000-0000-0000-0000-000000000001" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1772620008" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_9000" operation_key="db0a_monitor_9000" operation="monitor" crm_feature_set="3.16.1" transition-key="12:1:8:00000000-0000-0000-0000-000000000001" call-id="12" rc-code="8" op-status="0" interval="9000" last-rc-change="1772620009" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="c1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c1a_last_0" operation_key="c1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="13:1:0:00000000-0000-0000-0000-000000000001" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1772620010" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="c1a_monitor_10000" operation_key="c1a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="14:1:0:00000000-0000-0000-0000-000000000001" call-id="14" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620011" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g2b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2b_last_0" operation_key="g2b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="20:1:0:00000000-0000-0000-0000-000000000001" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1772620017" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g2b_monitor_10000" operation_key="g2b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="23:1:0:00000000-0000-0000-0000-000000000001" call-id="23" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620020" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_start_0" operation="start" crm_feature_set="3.16.1" transition-key="15:1:0:00000000-0000-0000-0000-000000000001" call-id="15" rc-code="0" op-status="0" interval="0" last-rc-change="1772620012" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="p4_monitor_10000" operation_key="p4_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="18:1:0:00000000-0000-0000-0000-000000000001" call-id="18" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620015" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="p4_last_failure_0" operation_key="p4_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="1:19:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="19" rc-code="1" op-status="0" exit-reason="Simulated action result" interval="10000" last-rc-change="1798305813"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="5" uname="n5" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="5">
    <instance_attributes id="status-5">
     <nvpair id="status-5-master-db0a" name="master-db0a" value="5"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="5">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="9:1:0:00000000-0000-0000-0000-000000000001" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1772620006" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_10000" operation_key="db0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="10:1:0:00000000-0000-0000-0000-000000000001" call-id="10" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620007" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="c1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="c1a_last_0" operation_key="c1a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g2b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g2b_last_0" operation_key="g2b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="p4" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="p4_last_0" operation_key="p4_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
