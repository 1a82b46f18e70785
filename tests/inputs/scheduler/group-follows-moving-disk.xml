<!--
A group with a virtual machine is ordered after a disk, and both move. The machine cannot migrate live.
Plan:
  Move disk ( n1 -> n2 )
  Move vm ( n1 -> n2 ) due to unmigrateable disk stop
-->
<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.2" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="n1">
 <configuration>
  <crm_config>
   <cluster_property_set id="o">
    <nvpair id="o1" name="stonith-enabled" value="false"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="n1" uname="n1"/>
   <node id="n2" uname="n2"/>
  </nodes>
  <resources>
   <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/>
   <group id="g">
    <primitive id="vm" class="ocf" provider="pacemaker" type="Dummy">
     <meta_attributes id="m">
      <nvpair id="m1" name="allow-migrate" value="true"/>
     </meta_attributes>
    </primitive>
   </group>
  </resources>
  <constraints>
   <rsc_order id="disk-first" first="disk" then="g"/>
   <rsc_location id="l1" rsc="disk" node="n2" score="INFINITY"/>
   <rsc_location id="l2" rsc="g" node="n2" score="INFINITY"/>
  </constraints>
 </configuration>
 <status>
  <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="n1">
    <lrm_resources>
     <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="disk_last_0" operation_key="disk_start_0" operation="start" transition-key="1:1:0:x" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="vm_last_0" operation_key="vm_start_0" operation="start" transition-key="1:1:0:x" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="n2">
    <lrm_resources>
     <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="disk_last_0" operation_key="disk_monitor_0" operation="monitor" transition-key="1:1:7:x" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="vm_last_0" operation_key="vm_monitor_0" operation="monitor" transition-key="1:1:7:x" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
