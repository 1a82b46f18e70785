<!--
A group with an unmanaged member cannot leave its node. What is recovered there gets only the capacity that is left.
Plan:
  Fence (reboot) n1 'it left the cluster unexpectedly'
  Move g4a ( n1 -> n2 )
  Stop g4b ( n1 ) due to node availability
  Stop g4c ( n1 ) due to node availability
  Stop db0a:0 ( Promoted n1 ) due to node availability
  Promote db0a:1 ( Unpromoted -> Promoted n2 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="54" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="options">
    <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
    <nvpair id="options-placement-strategy" name="placement-strategy" value="balanced"/>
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
     <nvpair id="n2-capacity-cpu" name="cpu" value="8"/>
    </utilization>
   </node>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <group id="g3">
    <primitive id="g3a" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g3a-use">
      <nvpair id="g3a-use-cpu" name="cpu" value="2"/>
     </utilization>
     <operations>
      <op id="g3a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g3b" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g3b-use">
      <nvpair id="g3b-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="g3b-monitor" name="monitor" interval="10s"/>
     </operations>
     <meta_attributes id="stuck">
      <nvpair id="stuck-is-managed" name="is-managed" value="false"/>
     </meta_attributes>
    </primitive>
   </group>
   <group id="g1">
    <primitive id="g1a" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g1a-use">
      <nvpair id="g1a-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="g1a-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="g1c" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g1c-use">
      <nvpair id="g1c-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="g1c-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <group id="g4">
    <primitive id="g4a" class="ocf" provider="pacemaker" type="Dummy">
     <utilization id="g4a-use">
      <nvpair id="g4a-use-cpu" name="cpu" value="2"/>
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
      <nvpair id="g4c-use-cpu" name="cpu" value="4"/>
     </utilization>
     <operations>
      <op id="g4c-monitor" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <clone id="db0">
    <meta_attributes id="db0-meta">
     <nvpair id="db0-meta-promotable" name="promotable" value="true"/>
    </meta_attributes>
    <primitive id="db0a" class="ocf" provider="pacemaker" type="Stateful">
     <utilization id="db0a-use">
      <nvpair id="db0a-use-cpu" name="cpu" value="1"/>
     </utilization>
     <operations>
      <op id="db0a-monitor" name="monitor" interval="10s"/>
      <op id="db0a-promoted" name="monitor" interval="9s" role="Promoted"/>
     </operations>
    </primitive>
   </clone>
  </resources>
  <constraints>
   <rsc_colocation id="k5" rsc="g3" with-rsc="g1" score="INFINITY"/>
   <rsc_colocation id="k7" rsc="g4" with-rsc="db0" score="INFINITY" with-rsc-role="Promoted"/>
  </constraints>
  <rsc_defaults/>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="false" crmd="offline" join="down" expected="member">
   <lrm id="1">
    <lrm_resources>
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
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g3a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3a_last_0" operation_key="g3a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g3b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3b_last_0" operation_key="g3b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g1a_last_0" operation_key="g1a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g1c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g1c_last_0" operation_key="g1c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_9000" operation_key="db0a_monitor_9000" operation="monitor" crm_feature_set="3.16.1" transition-key="4:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="8" op-status="0" interval="9000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="status-2">
     <nvpair id="status-2-master-db0a" name="master-db0a" value="1001"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="g4a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4a_last_0" operation_key="g4a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g4b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4b_last_0" operation_key="g4b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g4c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g4c_last_0" operation_key="g4c_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="g3a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3a_last_0" operation_key="g3a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g3a_monitor_10000" operation_key="g3a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g3b" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g3b_last_0" operation_key="g3b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g3b_monitor_10000" operation_key="g3b_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g1a" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g1a_last_0" operation_key="g1a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g1a_monitor_10000" operation_key="g1a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="g1c" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="g1c_last_0" operation_key="g1c_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="g1c_monitor_10000" operation_key="g1c_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="db0a" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db0a_last_0" operation_key="db0a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1772620001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="db0a_monitor_10000" operation_key="db0a_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1772620001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
