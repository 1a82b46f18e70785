<!--
An unmanaged resource runs on a node that is fenced. What is ordered after it does not start.
Plan:
  Fence (reboot) n3 'the stop of r8 failed there'
  Stop r8:0 ( n3 ) due to node availability
  Start r8:1 ( n1 ) due to unrunnable r3 start (blocked)
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="2000">
 <configuration>
  <crm_config>
   <cluster_property_set id="o">
    <nvpair id="o-stonith-enabled" name="stonith-enabled" value="true"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1"/>
   <node id="3" uname="n3"/>
  </nodes>
  <resources>
   <primitive id="fencing" class="stonith" type="fence_dummy"/>
   <primitive id="r3" class="ocf" provider="pacemaker" type="Stateful">
    <meta_attributes id="r3-m">
     <nvpair id="r3-m-is-managed" name="is-managed" value="false"/>
    </meta_attributes>
    <operations>
     <op id="r3-mon" name="monitor" interval="10s" timeout="20s" on-fail="restart"/>
    </operations>
   </primitive>
   <clone id="t5">
    <meta_attributes id="t5-m"/>
    <primitive id="r8" class="ocf" provider="pacemaker" type="Stateful">
     <meta_attributes id="r8-m"/>
     <operations>
      <op id="r8-mon" name="monitor" interval="10s" timeout="20s" on-fail="block"/>
     </operations>
    </primitive>
   </clone>
  </resources>
  <constraints>
   <rsc_order id="o5" first="r3" then="t5" kind="Mandatory"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="d"/>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fencing" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fencing_monitor_0" operation_key="fencing_monitor_0" operation="monitor" interval="0" call-id="1" transition-key="1:1:7:u" rc-code="7" op-status="0" last-rc-change="1901" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="fencing_start_0" operation_key="fencing_start_0" operation="start" interval="0" call-id="2" transition-key="2:1:0:u" rc-code="0" op-status="0" last-rc-change="1922" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="fencing_monitor_10000" operation_key="fencing_monitor_10000" operation="monitor" interval="10000" call-id="3" transition-key="3:1:0:u" rc-code="0" op-status="0" last-rc-change="1914" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="r3" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r3_monitor_0" operation_key="r3_monitor_0" operation="monitor" interval="0" call-id="8" transition-key="8:1:7:u" rc-code="7" op-status="0" last-rc-change="1953" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r3_start_0" operation_key="r3_start_0" operation="start" interval="0" call-id="9" transition-key="9:1:0:u" rc-code="0" op-status="0" last-rc-change="1991" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r3_monitor_10000" operation_key="r3_monitor_10000" operation="monitor" interval="10000" call-id="10" transition-key="10:1:0:u" rc-code="0" op-status="0" last-rc-change="1926" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
      <lrm_rsc_op id="r3_stop_0" operation_key="r3_stop_0" operation="stop" interval="0" call-id="11" transition-key="11:1:0:u" rc-code="0" op-status="0" last-rc-change="1979" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="r8" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r8_monitor_0" operation_key="r8_monitor_0" operation="monitor" interval="0" call-id="18" transition-key="18:1:7:u" rc-code="7" op-status="0" last-rc-change="1970" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
   <transient_attributes id="1">
    <instance_attributes id="s1"/>
   </transient_attributes>
  </node_state>
  <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="3">
    <lrm_resources>
     <lrm_resource id="r3" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r3_monitor_0" operation_key="r3_monitor_0" operation="monitor" interval="0" call-id="36" transition-key="36:1:7:u" rc-code="7" op-status="0" last-rc-change="1912" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r3_start_0" operation_key="r3_start_0" operation="start" interval="0" call-id="37" transition-key="37:1:0:u" rc-code="0" op-status="0" last-rc-change="1994" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r3_monitor_10000" operation_key="r3_monitor_10000" operation="monitor" interval="10000" call-id="38" transition-key="38:1:0:u" rc-code="0" op-status="0" last-rc-change="1942" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="r8" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r8_monitor_0" operation_key="r8_monitor_0" operation="monitor" interval="0" call-id="-1" transition-key="-1:1:7:u" rc-code="193" op-status="-1" last-rc-change="1959" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r8_stop_0" operation_key="r8_stop_0" operation="stop" interval="0" call-id="47" transition-key="47:1:0:u" rc-code="1" op-status="4" last-rc-change="1967" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
   <transient_attributes id="3">
    <instance_attributes id="s3"/>
   </transient_attributes>
  </node_state>
 </status>
</cib>
