<!--
The group prefers n2 and runs there with one instance of a unique clone. The other instance must not follow that preference, because
n2 would then lack room for the group's last member, and the next plan would move the instance back.
Plan:
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options-clus">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false" />
        <nvpair id="options-placement-strategy" name="placement-strategy" value="balanced" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <utilization id="n1-util">
          <nvpair id="n1-memory" name="memory" value="8" />
        </utilization>
      </node>
      <node id="2" uname="n2">
        <utilization id="n2-util">
          <nvpair id="n2-memory" name="memory" value="8" />
        </utilization>
      </node>
    </nodes>
    <resources>
      <clone id="workers">
        <meta_attributes id="workers-meta">
          <nvpair id="workers-globally-unique" name="globally-unique" value="true" />
          <nvpair id="workers-clone-max" name="clone-max" value="2" />
          <nvpair id="workers-clone-node-max" name="clone-node-max" value="2" />
        </meta_attributes>
        <primitive id="worker" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="worker-util">
            <nvpair id="worker-memory" name="memory" value="3" />
          </utilization>
        </primitive>
      </clone>
      <group id="front">
        <primitive id="address" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="address-util">
            <nvpair id="address-memory" name="memory" value="1" />
          </utilization>
        </primitive>
        <primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="web-util">
            <nvpair id="web-memory" name="memory" value="3" />
          </utilization>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="front-on-n2" rsc="front" node="n2" score="50" />
      <rsc_colocation id="front-with-workers" rsc="front" with-rsc="workers" score="INFINITY" />
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="worker:0" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="worker:0_last_0" operation_key="worker:0_monitor_0" operation="monitor" transition-key="1:1:7:00000000-0000-0000-0000-000000000001" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000001" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
          <lrm_resource id="worker:1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="worker:1_last_0" operation_key="worker:1_start_0" operation="start" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
          <lrm_resource id="address" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="address_last_0" operation_key="address_monitor_0" operation="monitor" transition-key="1:1:7:00000000-0000-0000-0000-000000000001" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000001" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="1:1:7:00000000-0000-0000-0000-000000000001" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000001" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="worker:0" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="worker:0_last_0" operation_key="worker:0_start_0" operation="start" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
          <lrm_resource id="worker:1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="worker:1_last_0" operation_key="worker:1_monitor_0" operation="monitor" transition-key="1:1:7:00000000-0000-0000-0000-000000000001" transition-magic="0:7;1:1:7:00000000-0000-0000-0000-000000000001" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
          <lrm_resource id="address" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
