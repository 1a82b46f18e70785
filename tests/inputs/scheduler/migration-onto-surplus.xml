<!--
An instance migrates to a node that has a surplus instance. That one stops first.
Plan:
  Start fencing ( n1 )
  Migrate r1:0 ( n1 -> n2 )
  Stop r1:1 ( n2 ) due to node availability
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
   <node id="2" uname="n2"/>
  </nodes>
  <resources>
   <primitive id="fencing" class="stonith" type="fence_dummy"/>
   <clone id="t0">
    <meta_attributes id="t0-m">
     <nvpair id="t0-m-clone-max" name="clone-max" value="1"/>
    </meta_attributes>
    <group id="gt0">
     <primitive id="r1" class="ocf" provider="pacemaker" type="Stateful">
      <meta_attributes id="r1-m">
       <nvpair id="r1-m-allow-migrate" name="allow-migrate" value="true"/>
      </meta_attributes>
      <operations>
       <op id="r1-mon" name="monitor" interval="10s" timeout="20s" on-fail="restart"/>
      </operations>
     </primitive>
    </group>
   </clone>
  </resources>
  <constraints>
   <rsc_location id="l0" rsc="t0" node="n2" score="50"/>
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
      <lrm_rsc_op id="fencing_monitor_0" operation_key="fencing_monitor_0" operation="monitor" interval="0" call-id="1" transition-key="1:1:7:u" rc-code="7" op-status="0" last-rc-change="1933" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="r1" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r1_monitor_0" operation_key="r1_monitor_0" operation="monitor" interval="0" call-id="2" transition-key="2:1:7:u" rc-code="7" op-status="0" last-rc-change="1968" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r1_start_0" operation_key="r1_start_0" operation="start" interval="0" call-id="3" transition-key="3:1:0:u" rc-code="0" op-status="0" last-rc-change="1933" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r1_monitor_10000" operation_key="r1_monitor_10000" operation="monitor" interval="10000" call-id="-1" transition-key="-1:1:0:u" rc-code="193" op-status="-1" last-rc-change="1967" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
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
     <lrm_resource id="fencing" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fencing_monitor_0" operation_key="fencing_monitor_0" operation="monitor" interval="0" call-id="9" transition-key="9:1:7:u" rc-code="7" op-status="0" last-rc-change="1952" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="fencing_stop_0" operation_key="fencing_stop_0" operation="stop" interval="0" call-id="10" transition-key="10:1:0:u" rc-code="0" op-status="0" last-rc-change="1953" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="r1" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="r1_monitor_0" operation_key="r1_monitor_0" operation="monitor" interval="0" call-id="11" transition-key="11:1:7:u" rc-code="0" op-status="0" last-rc-change="1970" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r1_start_0" operation_key="r1_start_0" operation="start" interval="0" call-id="12" transition-key="12:1:0:u" rc-code="0" op-status="0" last-rc-change="1986" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
      <lrm_rsc_op id="r1_monitor_10000" operation_key="r1_monitor_10000" operation="monitor" interval="10000" call-id="13" transition-key="13:1:0:u" rc-code="0" op-status="0" last-rc-change="1902" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
   <transient_attributes id="2">
    <instance_attributes id="s2"/>
   </transient_attributes>
  </node_state>
 </status>
</cib>
