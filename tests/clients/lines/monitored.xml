<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="20" num_updates="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="version" name="dc-version" value="2.1.5"/>
        <nvpair id="stack" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="policy" name="no-quorum-policy" value="freeze"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="nodes-1"><nvpair id="n1-score" name="master-db" value="10"/></instance_attributes>
      </node>
      <node id="2" uname="n2">
        <instance_attributes id="nodes-2"><nvpair id="n2-score" name="master-db" value="5"/></instance_attributes>
      </node>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_dummy"/>
      <group id="site">
        <primitive id="ip" class="ocf" provider="heartbeat" type="Dummy"/>
        <primitive id="web" class="ocf" provider="heartbeat" type="Dummy">
          <operations><op id="web-monitor" name="monitor" interval="10s"/></operations>
        </primitive>
      </group>
      <primitive id="mail" class="ocf" provider="heartbeat" type="Dummy">
        <operations><op id="mail-monitor" name="monitor" interval="10s"/></operations>
      </primitive>
      <clone id="locks">
        <primitive id="lock" class="ocf" provider="heartbeat" type="Dummy">
          <operations><op id="lock-monitor" name="monitor" interval="10s"/></operations>
        </primitive>
      </clone>
      <clone id="dbs">
        <meta_attributes id="dbs-meta"><nvpair id="dbs-promotable" name="promotable" value="true"/></meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="db-primary" name="monitor" interval="10s" role="Promoted"/>
            <op id="db-replica" name="monitor" interval="11s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="lone" class="ocf" provider="heartbeat" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_location id="fence-on-n3" rsc="fence" node="n3" score="100"/>
      <rsc_location id="site-on-n1" rsc="site" node="n1" score="100"/>
      <rsc_location id="mail-on-n1" rsc="mail" node="n1" score="100"/>
      <rsc_location id="lone-on-n2" rsc="lone" node="n2" score="100"/>
      <rsc_location id="cli-ban-mail-on-n3" rsc="mail" role="Started" node="n3" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status/>
</cib>
