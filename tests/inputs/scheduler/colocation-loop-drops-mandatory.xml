<!--
An optional and a mandatory colocation form a loop. The mandatory one holds.
Plan:
  Start p4 ( n2 )
  Start p6 ( n2 )
-->
<cib validate-with="pacemaker-3.7" crm_feature_set="3.16.0" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="n1">
 <configuration>
  <crm_config>
   <cluster_property_set id="crm_config-cluster_property_set">
    <nvpair id="crm_config-cluster_property_set-0" name="stonith-enabled" value="false"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="n1" uname="n1">
    <instance_attributes id="n1-instance_attributes">
          </instance_attributes>
   </node>
   <node id="n2" uname="n2">
    <instance_attributes id="n2-instance_attributes">
          </instance_attributes>
   </node>
  </nodes>
  <resources>
   <group id="g3">
    <primitive id="p4" class="ocf" provider="pacemaker" type="Stateful">
     <operations>
      <op id="p4-monitor" name="monitor" interval="10000ms"/>
     </operations>
    </primitive>
   </group>
   <primitive id="p6" class="ocf" provider="pacemaker" type="Stateful">
    <operations>
     <op id="p6-monitor" name="monitor" interval="10000ms"/>
    </operations>
   </primitive>
  </resources>
  <constraints>
   <rsc_colocation id="k10" rsc="p6" with-rsc="p4" score="INFINITY"/>
   <rsc_colocation id="k13" rsc="g3" with-rsc="p6" score="-10"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="rsc_defaults-meta_attributes">
        </meta_attributes>
  </rsc_defaults>
 </configuration>
 <status>
  <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
  <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
 </status>
</cib>
