<!--
Without stickiness, two instances of a unique clone swap their nodes in every plan, and the group that follows the clone restarts.
-->
<cib crm_feature_set="3.16.2" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="1767225900">
  <configuration>
    <crm_config>
      <cluster_property_set id="p-clus">
        <nvpair id="p-stonith-enabled" name="stonith-enabled" value="false" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
      <node id="3" uname="n3" />
      <node id="4" uname="n4" />
    </nodes>
    <resources>
      <clone id="u0">
        <meta_attributes id="u0-meta">
          <nvpair id="u0-clone-max" name="clone-max" value="4" />
          <nvpair id="u0-interleave" name="interleave" value="false" />
          <nvpair id="u0-globally-unique" name="globally-unique" value="true" />
          <nvpair id="u0-clone-node-max" name="clone-node-max" value="2" />
        </meta_attributes>
        <primitive id="u0a" class="ocf" provider="pacemaker" type="Dummy" />
      </clone>
      <group id="g1">
        <primitive id="g1a" class="ocf" provider="pacemaker" type="Dummy" />
        <primitive id="g1b" class="ocf" provider="pacemaker" type="Dummy" />
      </group>
    </resources>
    <constraints>
      <rsc_location id="l0" rsc="g1" node="n3" score="284" />
      <rsc_location id="l1" rsc="u0" node="n1" score="280" />
      <rsc_order id="o0" first="u0" then="g1" kind="Mandatory" />
      <rsc_colocation id="k0" rsc="g1" with-rsc="u0" score="100" />
    </constraints>
    <rsc_defaults>
      <meta_attributes id="d-meta">
        <nvpair id="d-resource-stickiness" name="resource-stickiness" value="0" />
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member" />
  </status>
</cib>
