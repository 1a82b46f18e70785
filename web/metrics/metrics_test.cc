#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "web/metrics/collectors.h"

namespace systole::web {
namespace {

void expect_samples(const Exposition& out, std::initializer_list<const char*> lines) {
  for (const char* line : lines) EXPECT_THAT(out.text(), testing::HasSubstr(fmt::format("\n{}\n", line)));
}

TEST(Exposition, EscapesLabelsAndWritesEachSeriesOnce) {
  Exposition out;
  out.gauge("unused", "Nothing.");
  Metric& metric = out.gauge("m", "Help.");
  metric.add({{"a", "x\"} 1\n\\\xff"}, {"b", ""}}, 1'798'262'400.25);
  metric.add({}, -std::numeric_limits<double>::infinity());
  metric.add({}, 2);
  EXPECT_EQ(
      out.text(),
      "# HELP m Help.\n# TYPE m gauge\nm{a=\"x\\\"} 1\\n\\\\\xef\xbf\xbd\",b=\"\"} 1798262400.25\nm -Inf\n");
}

TEST(Metrics, OfTheCib) {
  const auto document =
      cib::Document::parse(R"(<cib cib-last-written="Sun Mar  1 00:00:05 2026"><configuration>
    <crm_config/><nodes><node id="1" uname="n1"><instance_attributes id="a">
      <nvpair id="a1" name="api_token" value="hunter22"/></instance_attributes></node></nodes>
    <resources><clone id="c"><group id="g"><meta_attributes id="m"><nvpair id="m1" name="migration-threshold" value="3"/>
      </meta_attributes><primitive id="p" class="ocf" provider="pacemaker" type="Dummy"/></group></clone></resources>
    <constraints><rsc_location id="l" rsc="c"><rule id="r" score="-INFINITY" role="Promoted">
      <expression id="e" attribute="#uname" operation="eq" value="n1"/></rule></rsc_location></constraints>
    </configuration><status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1"><instance_attributes id="s"><nvpair id="s1" name="fail-count-p#start_0" value="INFINITY"/>
      <nvpair id="s3" name="#sick" value="format=1 disk=hangs"/>
      <nvpair id="s2" name="fail-count-p#monitor_5000" value="2"/></instance_attributes></transient_attributes>
    </node_state></status></cib>)");
  ASSERT_TRUE(document);
  Exposition out;
  collect_cib(out, *document, pengine::cluster_status(*document, {}));
  expect_samples(
      out,
      {"ha_cluster_pacemaker_config_last_change 1772323205",
       R"(ha_cluster_pacemaker_nodes{node="n1",status="online",type="member"} 1)",
       R"(systole_node_sick{cause="disk-hangs",node="n1"} 1)",
       R"(systole_node_sick{cause="disk-fails",node="n1"} 0)",
       R"(ha_cluster_pacemaker_fail_count{node="n1",resource="p"} +Inf)",
       R"(ha_cluster_pacemaker_migration_threshold{node="n1",resource="p"} 3)",
       R"(ha_cluster_pacemaker_node_attributes{name="api_token",node="n1",value="******"} 1)",
       R"(ha_cluster_pacemaker_location_constraints{constraint="l",node="n1",resource="c",role="master"} -Inf)"});
  EXPECT_THAT(out.text(), testing::HasSubstr(
                              R"(clone="c",group="g",managed="true",node="",resource="p",role="stopped",)"));
}

TEST(Metrics, EachPartOfABundleCountsOnce) {
  const auto document = cib::Document::parse(R"(<cib><configuration><crm_config/><nodes/><resources>
    <bundle id="box"><podman image="i"/><network control-port="3122"/>
      <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></bundle>
    </resources><constraints/></configuration><status/></cib>)");
  ASSERT_TRUE(document);
  Exposition out;
  collect_cib(out, *document, pengine::cluster_status(*document, {}));
  EXPECT_THAT(out.text(), testing::ContainsRegex("Stateful\"[^\n]*resource=\"db\""));
  EXPECT_THAT(out.text(), testing::Not(testing::ContainsRegex("Stateful\"[^\n]*resource=\"box-0\"")));
}

TEST(Metrics, ARingIsFaultyOnlyByALinkToAMember) {
  cli::ClusterInfo info;
  info.local_id = info.ring_representative = 1;
  info.ring_sequence = 26;
  info.nodes = {{.id = 1, .name = "n1", .member = true, .local = true, .addresses = {"a0", "a1"}},
                {.id = 2, .name = "n2", .member = true},
                {.id = 3, .name = "n3"}};
  info.links = {{.peer = 2, .link = 0, .up = true}, {.peer = 2, .link = 1}, {.peer = 3, .link = 0}};
  Exposition out;
  collect_ring(out, info);
  expect_samples(out, {R"(ha_cluster_corosync_rings{address="a0",node_id="1",number="0",ring_id="1.1a"} 1)",
                       "ha_cluster_corosync_ring_errors 1", R"(systole_link_up{link="0",peer="n3"} 0)"});
}

TEST(Metrics, OnlyALocalDirectorHasServers) {
  Exposition out;
  collect_lvs(out, nlohmann::json::parse(R"([
    {"resource": "far", "live": false, "services": [{"service": "s", "servers": [{"address": "10.0.0.9", "port": 1}]}]},
    {"resource": "lb", "live": true, "services": [{"service": "s", "panic": false, "servers": [
      {"address": "2001:db8::2", "port": 80, "state": "down", "weight": 0, "active_connections": null}]}]}])"));
  expect_samples(
      out,
      {R"(systole_lvs_director_local{resource="far"} 0)",
       R"(systole_lvs_server_weight{resource="lb",server="[2001:db8::2]:80",service="s"} 0)",
       R"(systole_lvs_server_state{resource="lb",server="[2001:db8::2]:80",service="s",state="down"} 1)"});
  EXPECT_THAT(out.text(), testing::Not(testing::HasSubstr("10.0.0.9")));
}

TEST(Metrics, ANodeThatWentDownInPlaceOfAnotherIsNoFailedFencing) {
  Exposition out;
  collect_fencing(out, {{.target = "n1", .action = "off", .completed = 100},
                        {.target = "n3", .action = "off", .completed = 100, .instead_of = "n2"}});
  expect_samples(out, {R"(systole_fencing_last_timestamp_seconds{result="failed",target="n1"} 100)"});
  EXPECT_THAT(out.text(), testing::Not(testing::HasSubstr("n3")));
}

}  // namespace
}  // namespace systole::web
