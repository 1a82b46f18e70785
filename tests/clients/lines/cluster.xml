<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="20" num_updates="31" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="shop"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-enable-acl" name="enable-acl" value="true"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="7"/>
          <nvpair id="nodes-1-room" name="room" value="cellar"/>
        </instance_attributes>
        <utilization id="nodes-1-utilization">
          <nvpair id="nodes-1-utilization-cpu" name="cpu" value="4"/>
        </utilization>
      </node>
      <node id="2" uname="n2"/>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <template id="dummy" class="ocf" provider="heartbeat" type="Dummy">
        <instance_attributes id="dummy-instance_attributes">
          <nvpair id="dummy-fake" name="fake" value="inherited"/>
        </instance_attributes>
      </template>
      <primitive id="fence" class="stonith" type="fence_dummy">
        <instance_attributes id="fence-instance_attributes">
          <nvpair id="fence-hosts" name="pcmk_host_list" value="n1 n2 n3"/>
        </instance_attributes>
      </primitive>
      <group id="site">
        <meta_attributes id="site-meta_attributes">
          <nvpair id="site-priority" name="priority" value="3"/>
        </meta_attributes>
        <primitive id="ip" class="ocf" provider="heartbeat" type="Dummy">
          <instance_attributes id="ip-instance_attributes">
            <nvpair id="ip-fake" name="fake" value="one"/>
          </instance_attributes>
          <meta_attributes id="ip-meta_attributes">
            <nvpair id="ip-target-role" name="target-role" value="Started"/>
          </meta_attributes>
          <utilization id="ip-utilization">
            <nvpair id="ip-cpu" name="cpu" value="1"/>
          </utilization>
        </primitive>
        <primitive id="web" template="dummy">
          <operations>
            <op id="web-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </group>
      <clone id="dbs">
        <meta_attributes id="dbs-meta_attributes">
          <nvpair id="dbs-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/>
      </clone>
      <primitive id="mail" class="ocf" provider="heartbeat" type="Dummy">
        <operations>
          <op id="mail-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="off" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="off-meta_attributes">
          <nvpair id="off-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="site-on-n1" rsc="site" node="n1" score="100"/>
      <rsc_location id="fence-on-n2" rsc="fence" node="n2" score="100"/>
      <rsc_location id="cli-ban-mail-on-n2" rsc="mail" role="Started" node="n2" score="-INFINITY"/>
      <rsc_location id="cli-prefer-off" rsc="off" role="Started">
        <rule id="old" score="INFINITY" boolean-op="and">
          <expression id="old-node" attribute="#uname" operation="eq" value="n1" type="string"/>
          <date_expression id="old-end" operation="lt" end="2001-01-01 00:00:00Z"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="site-with-dbs" rsc="site" with-rsc="dbs" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_colocation id="mail-with-site" rsc="mail" with-rsc="site" score="50"/>
      <rsc_order id="in-turn">
        <resource_set id="in-turn-set">
          <resource_ref id="site"/>
          <resource_ref id="mail"/>
        </resource_set>
      </rsc_order>
      <rsc_ticket id="off-needs-east" rsc="off" ticket="east" loss-policy="stop"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="10"/>
      </meta_attributes>
    </rsc_defaults>
    <tags>
      <tag id="front">
        <obj_ref id="site"/>
        <obj_ref id="mail"/>
      </tag>
    </tags>
    <acls>
      <acl_role id="reader">
        <acl_permission id="reader-resources" kind="read" xpath="//resources"/>
        <acl_permission id="reader-mail" kind="write" reference="mail"/>
      </acl_role>
      <acl_target id="nobody">
        <role id="reader"/>
      </acl_target>
    </acls>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-db" name="master-db" value="10"/>
          <nvpair id="status-1-pingd" name="pingd" value="100"/>
          <nvpair id="status-1-fail-count-mail.monitor_10000" name="fail-count-mail#monitor_10000" value="1"/>
          <nvpair id="status-1-last-failure-mail.monitor_10000" name="last-failure-mail#monitor_10000" value="1798523836"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="ip" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="301dedb76fa1c8e789f71f4425079a9d"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="5e66ad9d642e74d9c7b6498eb9b3db02"/>
            <lrm_rsc_op id="web_monitor_10000" operation_key="web_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="7dc9f71c25d4ffd5367c898ccee0b3a8"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="44fe25b9e5845a5a8b9a47b738899ee9"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="mail" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_start_0" operation="start" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_monitor_10000" operation_key="mail_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="7:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="mail_last_failure_0" operation_key="mail_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="Simulated action result" call-id="4" rc-code="7" op-status="0" interval="10000" last-rc-change="1798523836" exec-time="0" queue-time="0"/>
          </lrm_resource>
          <lrm_resource id="off" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="off_last_0" operation_key="off_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-db" name="master-db" value="5"/>
          <nvpair id="status-2-master-other" name="master-other" value="1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="ip" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="301dedb76fa1c8e789f71f4425079a9d"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="5e66ad9d642e74d9c7b6498eb9b3db02"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="44fe25b9e5845a5a8b9a47b738899ee9"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="mail" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="off" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="off_last_0" operation_key="off_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-standby" name="standby" value="on"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="ip" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="301dedb76fa1c8e789f71f4425079a9d"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="5e66ad9d642e74d9c7b6498eb9b3db02"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="44fe25b9e5845a5a8b9a47b738899ee9"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="mail" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="off" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="off_last_0" operation_key="off_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798523836" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="east" granted="true" last-granted="1700000000" owner="1"/>
      <ticket_state id="west" granted="false" standby="true"/>
    </tickets>
  </status>
</cib>
