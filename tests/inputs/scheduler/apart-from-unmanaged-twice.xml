<!--
An unmanaged resource is active on both nodes. What must avoid it starts on neither.
Plan:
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
   <node id="3" uname="n3"/>
  </nodes>
  <resources>
   <primitive id="r1" class="ocf" provider="pacemaker" type="Stateful">
    <meta_attributes id="r1-m">
     <nvpair id="r1-m-is-managed" name="is-managed" value="false"/>
    </meta_attributes>
    <operations>
     <op id="r1-mon" name="monitor" interval="10s" timeout="20s" on-fail="ignore"/>
    </operations>
   </primitive>
   <primitive id="r7" class="ocf" provider="pacemaker" type="Stateful">
    <operations>
     <op id="r7-mon" name="monitor" interval="10s" timeout="20s" on-fail="restart"/>
    </operations>
   </primitive>
  </resources>
  <constraints>
   <rsc_colocation id="c4" rsc="r7" with-rsc="r1" score="-INFINITY"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="d"/>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="r1" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r1_monitor_0" operation_key="r1_monitor_0" operation="monitor" interval="0" call-id="3" transition-key="3:1:7:u" rc-code="0" op-status="0" last-rc-change="1965" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r1_start_0" operation_key="r1_start_0" operation="start" interval="0" call-id="4" transition-key="4:1:0:u" rc-code="1" op-status="4" last-rc-change="1954" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r1_monitor_10000" operation_key="r1_monitor_10000" operation="monitor" interval="10000" call-id="5" transition-key="5:1:0:u" rc-code="0" op-status="0" last-rc-change="1974" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
     <lrm_resource id="r7" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r7_monitor_0" operation_key="r7_monitor_0" operation="monitor" interval="0" call-id="12" transition-key="12:1:7:u" rc-code="7" op-status="0" last-rc-change="1959" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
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
     <lrm_resource id="r1" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r1_monitor_0" operation_key="r1_monitor_0" operation="monitor" interval="0" call-id="29" transition-key="29:1:7:u" rc-code="7" op-status="0" last-rc-change="1915" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r1_start_0" operation_key="r1_start_0" operation="start" interval="0" call-id="30" transition-key="30:1:0:u" rc-code="0" op-status="0" last-rc-change="1931" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
   <transient_attributes id="3">
    <instance_attributes id="s3"/>
   </transient_attributes>
  </node_state>
 </status>
</cib>
