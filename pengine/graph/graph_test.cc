// The rules of "The graph" in docs/design/scheduler.md.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "pengine/graph/outline.h"
#include "pengine/graph/verified_plan.h"
#include "pengine/plan_fixtures.h"

namespace systole::pengine {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

const std::string kUnfenced = nv("stonith-enabled", "false");
const std::string kDevice = R"(<primitive id="pdu" class="stonith" type="fence_apc"/>)";

Plan planned(const std::string& xml, const Options& options = {}) {
  const auto document = cib::Document::parse(xml);
  EXPECT_TRUE(document) << xml;
  const engine::Cluster cluster = engine::read_cluster(*document, engine::planning_time(*document, options));
  return engine::make_verified_plan(cluster, {}, options).plan;
}

std::string with_meta(const std::string& id, const std::string& pairs, const std::string& more = "") {
  return fmt::format(R"(<primitive id="{0}" class="ocf" provider="pacemaker" type="Dummy">
                        <meta_attributes id="{0}-meta">{1}</meta_attributes>{2}</primitive>)",
                     id, pairs, more);
}

std::string notifying(const std::string& pairs = "") {
  return fmt::format(
      R"(<clone id="c"><meta_attributes id="c-meta">{}{}</meta_attributes>{}</clone>)", nv("notify", "true"),
      pairs, with_meta("d", "", R"(<operations><op id="m" name="monitor" interval="10s"/></operations>)"));
}

std::string located(const std::string& resource, const std::string& node, const std::string& score) {
  return fmt::format(R"(<rsc_location id="{0}-{1}" rsc="{0}" node="{1}" score="{2}"/>)", resource, node,
                     score);
}

std::string lost(const std::string& id, const std::string& history) {
  std::string state = online(id, history);
  const std::string_view up = R"(in_ccm="true" crmd="online" join="member")";
  return state.replace(state.find(up), up.size(), R"(in_ccm="false" crmd="offline" join="down")");
}

const Action& action(const Plan& plan, const std::string& key, const std::string& node) {
  static const Action kNone;
  for (const Action& a : plan.graph.actions)
    if (a.key == key && a.node == node) return a;
  ADD_FAILURE() << "no " << key << " on " << node << " in\n" << plan.graph.to_xml(0);
  return kNone;
}

std::string value(const Action& a, const std::string& name) {
  const auto found = std::ranges::find(a.attributes, name, [](const auto& pair) { return pair.first; });
  return found == a.attributes.end() ? "(none)" : found->second;
}

// "pre-stop n1"
std::vector<std::string> calls(const Plan& plan) {
  std::vector<std::string> out;
  for (const Action& a : plan.graph.actions)
    if (a.task == "notify" && a.kind == Action::Kind::kResource)
      out.push_back(fmt::format("{}-{} {}", value(a, "CRM_meta_notify_type"),
                                value(a, "CRM_meta_notify_operation"), a.node));
  return out;
}

std::vector<std::string> summary(const Plan& plan) {
  std::vector<std::string> out;
  out.reserve(plan.decisions.size());
  for (const Decision& decision : plan.decisions) out.push_back(decision.text);
  return out;
}

TEST(Graph, AnAgentGetsItsParametersOptionsAndNode) {
  const std::string web = with_meta(
      "web", "",
      R"(<instance_attributes id="i">)" + nv("port", "80") +
          R"(</instance_attributes><operations><op id="s" name="start" interval="0" timeout="1min" on-fail="block"/></operations>)");
  const std::string xml = cib(kUnfenced, web, "", online("1") + online("2"));
  const Plan plan = planned(xml);
  const Action& start = action(plan, "web_start_0", "n1");
  EXPECT_EQ(value(start, "port"), "80");
  EXPECT_EQ(value(start, "CRM_meta_timeout"), "60000");
  EXPECT_EQ(value(start, "CRM_meta_on_fail"), "block");
  EXPECT_EQ(value(start, "CRM_meta_on_node_uuid"), "1");
  EXPECT_TRUE(std::ranges::is_sorted(start.attributes));
  EXPECT_EQ(value(action(plan, "web_monitor_0", "n2"), "CRM_meta_op_target_rc"), "7");
  EXPECT_THAT(action(planned(xml, {.attributes = false}), "web_start_0", "n1").attributes, IsEmpty());
}

TEST(Graph, OnlyTheStartAndTheMonitorsOfItsOwnPrimitiveGetAHealthCheck) {
  const std::string monitors = R"(<operations><op id="m" name="monitor" interval="10s"/>
      <op id="off" name="monitor" interval="11s" role="Stopped"/></operations>)";
  const std::string group = fmt::format(
      R"(<group id="g"><meta_attributes id="g-meta">{}{}</meta_attributes>{}{}</group>)",
      R"(<nvpair id="of-group" name="health-check" value="tcp://group:1"/>)", nv("monitor-on-crash", "off"),
      dummy("ip"),
      with_meta("web", nv("health-check", "pop3://me@web") + nv("health-check-password", "lrm://"),
                monitors));
  const Plan plan = planned(cib(kUnfenced, group, "", online("1") + online("2")));
  for (const char* key : {"web_start_0", "web_monitor_10000"}) {
    EXPECT_EQ(value(action(plan, key, "n1"), "CRM_meta_health_check"), "pop3://me@web");
    EXPECT_EQ(value(action(plan, key, "n1"), "CRM_meta_health_check_password"), "lrm://health-check");
  }
  EXPECT_EQ(value(action(plan, "web_monitor_10000", "n1"), "CRM_meta_monitor_on_crash"), "false");
  EXPECT_EQ(value(action(plan, "ip_start_0", "n1"), "CRM_meta_health_check"), "(none)");
  EXPECT_EQ(value(action(plan, "web_monitor_0", "n1"), "CRM_meta_health_check"), "(none)");
  EXPECT_EQ(value(action(plan, "web_monitor_11000", "n2"), "CRM_meta_health_check"), "(none)");
}

TEST(Graph, AnAnonymousInstanceGoesByItsNameInTheHistory) {
  const Plan plan = planned(cib(kUnfenced, notifying(), located("c", "n2", "-INFINITY"),
                                online("1", started("d")) + online("2", started("d"))));
  const Action& stop = action(plan, "d_stop_0", "n2");
  EXPECT_EQ(stop.resource, "d");
  EXPECT_EQ(stop.long_id, "d:1");
  EXPECT_EQ(stop.internal_key, "d:1_stop_0");
  EXPECT_EQ(value(stop, "CRM_meta_clone"), "1");
  EXPECT_EQ(value(stop, "CRM_meta_clone_max"), "2");
}

TEST(Graph, ActionsOnARemoteNodeFollowItsConnection) {
  const auto remote = [](std::string history) { return history.replace(history.find("Dummy"), 5, "remote"); };
  const std::string resources = R"(<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>)" +
                                with_meta("old", nv("target-role", "Stopped")) + dummy("new");
  const std::string status =
      online("1", remote(started("far")) + stopped("old") + stopped("new")) +
      online("2", remote(stopped("far")) + stopped("old") + stopped("new")) +
      R"(<node_state id="far" uname="far" remote_node="true" in_ccm="true"><lrm id="far"><lrm_resources>)" +
      started("old") + stopped("new") + "</lrm_resources></lrm></node_state>";
  const Plan plan = planned(cib(
      kUnfenced, resources, located("far", "n2", "INFINITY") + located("new", "far", "INFINITY"), status));
  EXPECT_EQ(action(plan, "old_stop_0", "far").router_node, "n1");
  EXPECT_EQ(action(plan, "new_start_0", "far").router_node, "n2");
}

TEST(Notifications, AnInstanceHearsThatItWillStopAndThatItHasStarted) {
  const Plan stops = planned(cib(kUnfenced, notifying(), located("c", "n2", "-INFINITY"),
                                 online("1", started("d")) + online("2", started("d"))));
  EXPECT_THAT(calls(stops), UnorderedElementsAre("pre-stop n1", "pre-stop n2", "post-stop n1"));
  EXPECT_TRUE(waits(stops, "d_stop_0", "d_pre_notify_stop_0", "n1"));
  EXPECT_TRUE(waits(stops, "d_post_notify_stop_0", "d_stop_0", "n2"));
  EXPECT_EQ(action(stops, "d_post_notify_stop_0", "n1").priority, kInfinity);
  EXPECT_EQ(action(stops, "d_pre_notify_stop_0", "n1").priority, 0);

  const Plan starts = planned(cib(kUnfenced, notifying(), "", online("1", started("d")) + online("2")));
  EXPECT_THAT(calls(starts), UnorderedElementsAre("pre-start n1", "post-start n1", "post-start n2"));
}

TEST(Notifications, TheListsTellTheStateBeforeAndAllChanges) {
  const Plan plan = planned(cib(kUnfenced, notifying(), "", online("1", started("d")) + online("2")));
  for (const Action* a : {&action(plan, "d_post_notify_start_0", "n1"), &action(plan, "d:1_start_0", "n2")}) {
    EXPECT_EQ(value(*a, "CRM_meta_notify_active_resource"), "d:0");
    EXPECT_EQ(value(*a, "CRM_meta_notify_active_uname"), "n1");
    EXPECT_EQ(value(*a, "CRM_meta_notify_inactive_resource"), "d:1");
    EXPECT_EQ(value(*a, "CRM_meta_notify_start_uname"), "n2");
    EXPECT_EQ(value(*a, "CRM_meta_notify_stop_uname"), " ");
    EXPECT_EQ(value(*a, "CRM_meta_notify_all_uname"), "n1 n2");
  }
}

TEST(Notifications, DependentsAndMonitorsWaitForTheRoundAfter) {
  const Plan plan = planned(cib(kUnfenced, notifying() + dummy("web"),
                                R"(<rsc_order id="o" first="c" then="web"/>)", online("1") + online("2")));
  EXPECT_TRUE(waits(plan, "web_start_0", "d:1_post_notify_start_0", "n2"));
  EXPECT_TRUE(waits(plan, "d:0_monitor_10000", "d:1_post_notify_start_0", "n2"));
}

TEST(Notifications, SurvivorsHearOfAStopOnlyOnceTheNodeIsFenced) {
  const std::string status = online("1", started("d")) + lost("2", started("d"));
  const Plan fenced = planned(cib("", notifying() + kDevice, "", status));
  EXPECT_THAT(calls(fenced), UnorderedElementsAre("pre-stop n1", "post-stop n1"));
  EXPECT_TRUE(waits(fenced, "d_post_notify_stop_0", "stonith-n2-reboot", "n2"));
  EXPECT_THAT(calls(planned(cib("", notifying(), "", status))), IsEmpty());
}

TEST(Notifications, AnInstanceWhoseStopIsBlockedStillHearsOfTheOthers) {
  const auto failed = [](std::string history) {
    return history.replace(history.find(R"(rc-code="0")"), 11, R"(rc-code="1")");
  };
  const auto calls_beside = [&](const std::string& instance) {
    std::string xml = cib(kUnfenced, notifying() + dummy("b"),
                          located("c", "n1", "-INFINITY") + R"(<rsc_order id="o" first="c" then="b"/>)",
                          online("1", instance + failed(stopped("b"))) + online("2") + online("3"));
    return calls(planned(xml.insert(xml.find("</nodes>"), R"(<node id="3" uname="n3"/>)")));
  };
  // The blocked instance is to move to n2, so only n3 gets a new one.
  EXPECT_THAT(calls_beside(started("d")),
              UnorderedElementsAre("pre-start n1", "post-start n1", "post-start n3"));
  EXPECT_THAT(
      calls_beside(failed(started("d"))),
      testing::AllOf(testing::Not(IsEmpty()), testing::Not(testing::Contains(testing::EndsWith("n1")))));
}

TEST(Graph, AnEdgeThatWouldCloseALoopIsLeftOut) {
  using engine::VertexId;
  engine::Outline outline;
  const VertexId a = outline.vertices.add({}), b = outline.vertices.add({}), c = outline.vertices.add({});
  engine::add_unless_looping(outline, {{a, b}, {b, c}, {c, a}, {a, c}});
  EXPECT_THAT(outline.vertices[a].inputs, IsEmpty());
  EXPECT_THAT(outline.vertices[c].inputs, ElementsAre(b, a));
}

TEST(Graph, TheLostNodeWithTheHighestPriorityIsFencedLater) {
  const auto delay = [](const std::string& here, const std::string& there) {
    const Plan plan =
        planned(cib(nv("priority-fencing-delay", "15s"), with_meta("db", nv("priority", "5")) + kDevice, "",
                    online("1", here) + lost("2", there)));
    EXPECT_THAT(plan.fence, ElementsAre("n2"));
    return value(action(plan, "stonith-n2-reboot", "n2"), "CRM_meta_priority_fencing_delay");
  };
  EXPECT_EQ(delay(stopped("db"), started("db")), "15");
  EXPECT_EQ(delay(started("db"), stopped("db")), "0");
  EXPECT_EQ(delay(stopped("db"), stopped("db")), "0");
}

TEST(Summary, EachChangeHasOneAlignedLine) {
  const Plan plan = planned(cib(
      kUnfenced, dummy("a") + dummy("moved") + with_meta("off", nv("target-role", "Stopped")) + dummy("next"),
      located("a", "n1", "10") + located("moved", "n2", "10") + located("next", "n1", "10") +
          R"(<rsc_order id="o" first="off" then="next"/>)",
      online("1", stopped("a") + started("moved") + started("off") + started("next")) +
          online("2", stopped("a") + stopped("moved") + stopped("off") + stopped("next"))));
  EXPECT_THAT(summary(plan), ElementsAre("Start      a       (       n1 )", "Move       moved   ( n1 -> n2 )",
                                         "Stop       off     (       n1 )  due to node availability",
                                         "Stop       next    (       n1 )  due to unrunnable off start"));
}

}  // namespace
}  // namespace systole::pengine
