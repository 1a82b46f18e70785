<!--
A member of a surplus instance is blocked. The same member does not start beyond clone-max.
Plan:
  Start r8:0 ( n1 ) due to node availability (blocked)
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="2000">
 <configuration>
  <crm_config>
   <cluster_property_set id="o">
    <nvpair id="o-stonith-enabled" name="stonith-enabled" value="false"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="n1"/>
   <node id="2" uname="n2"/>
  </nodes>
  <resources>
   <clone id="t3">
    <meta_attributes id="t3-m">
     <nvpair id="t3-m-clone-max" name="clone-max" value="1"/>
    </meta_attributes>
    <group id="gt3">
     <primitive id="r7" class="ocf" provider="pacemaker" type="Stateful">
      <operations>
       <op id="r7-mon" name="monitor" interval="10s" timeout="20s" on-fail="restart"/>
      </operations>
     </primitive>
     <primitive id="r8" class="ocf" provider="pacemaker" type="Stateful">
      <meta_attributes id="r8-m"/>
      <operations>
       <op id="r8-mon" name="monitor" interval="10s" timeout="20s" on-fail="block"/>
      </operations>
     </primitive>
    </group>
   </clone>
  </resources>
  <constraints/>
  <rsc_defaults>
   <meta_attributes id="d"/>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="r7" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r7_monitor_0" operation_key="r7_monitor_0" operation="monitor" interval="0" call-id="10" transition-key="10:1:7:u" rc-code="0" op-status="0" last-rc-change="1905" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r7_start_0" operation_key="r7_start_0" operation="start" interval="0" call-id="11" transition-key="11:1:0:u" rc-code="0" op-status="0" last-rc-change="1904" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r7_monitor_10000" operation_key="r7_monitor_10000" operation="monitor" interval="10000" call-id="12" transition-key="12:1:0:u" rc-code="0" op-status="0" last-rc-change="1972" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="r8" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r8_monitor_0" operation_key="r8_monitor_0" operation="monitor" interval="0" call-id="13" transition-key="13:1:7:u" rc-code="7" op-status="0" last-rc-change="1942" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
   <transient_attributes id="1">
    <instance_attributes id="s1"/>
   </transient_attributes>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="r7" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r7_monitor_0" operation_key="r7_monitor_0" operation="monitor" interval="0" call-id="36" transition-key="36:1:7:u" rc-code="7" op-status="0" last-rc-change="1970" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="r8" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r8_monitor_0" operation_key="r8_monitor_0" operation="monitor" interval="0" call-id="37" transition-key="37:1:7:u" rc-code="7" op-status="0" last-rc-change="1931" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r8_start_0" operation_key="r8_start_0" operation="start" interval="0" call-id="38" transition-key="38:1:0:u" rc-code="0" op-status="0" last-rc-change="1944" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r8_monitor_10000" operation_key="r8_monitor_10000" operation="monitor" interval="10000" call-id="39" transition-key="39:1:0:u" rc-code="1" op-status="4" last-rc-change="1964" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
   <transient_attributes id="2">
    <instance_attributes id="s2"/>
   </transient_attributes>
  </node_state>
 </status>
</cib>
