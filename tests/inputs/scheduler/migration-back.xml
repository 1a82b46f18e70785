<!--
A migration to an earlier host is half done, and that host still has an old migrate_to. The migration is completed.
Plan:
  Migrate vm ( n1 -> n2 )
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config/>
  <nodes>
   <node id="1" uname="n1"/>
   <node id="2" uname="n2"/>
  </nodes>
  <resources>
   <primitive id="fence" class="stonith" type="fence_dummy"/>
   <primitive id="vm" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="vm-meta_attributes">
     <nvpair name="allow-migrate" value="true" id="vm-meta_attributes-allow-migrate"/>
    </meta_attributes>
   </primitive>
  </resources>
  <constraints>
   <rsc_location id="move" rsc="vm" score="INFINITY" node="n2"/>
  </constraints>
 </configuration>
 <status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="vm_migrate_from_0" operation_key="vm_migrate_from_0" operation="migrate_from" interval="0" call-id="5" rc-code="0" op-status="0" transition-key="1:2:0:00000000-0000-0000-0000-000000000000" last-rc-change="1700000205" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" migrate_source="n2" migrate_target="n1"/>
      <lrm_rsc_op id="vm_migrate_to_0" operation_key="vm_migrate_to_0" operation="migrate_to" interval="0" call-id="8" rc-code="0" op-status="0" transition-key="1:3:0:00000000-0000-0000-0000-000000000000" last-rc-change="1700000308" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" migrate_source="n1" migrate_target="n2"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="fence" class="stonith" type="fence_dummy">
      <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
     <lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="vm_migrate_to_0" operation_key="vm_migrate_to_0" operation="migrate_to" interval="0" call-id="5" rc-code="0" op-status="0" transition-key="1:2:0:00000000-0000-0000-0000-000000000000" last-rc-change="1700000205" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" migrate_source="n2" migrate_target="n1"/>
      <lrm_rsc_op id="vm_last_0" operation_key="vm_stop_0" operation="stop" interval="0" call-id="6" rc-code="0" op-status="0" transition-key="1:2:0:00000000-0000-0000-0000-000000000000" last-rc-change="1700000206" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
 </status>
</cib>
