// The scheduler's parts and its judgement, as tables.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "pengine/analysis/simulate.h"
#include "pengine/config/basics.h"
#include "pengine/config/digest.h"
#include "pengine/plan_fixtures.h"
#include "pengine/scheduler.h"
#include "report/crm_simulate.h"

namespace systole::pengine {
namespace {

TEST(Scores, SaturateAndMinusInfinityWins) {
  struct Row {
    int a, b, sum;
  };
  for (const Row& r : {Row{1, 2, 3}, Row{kInfinity, -5, kInfinity}, Row{kInfinity, -kInfinity, -kInfinity},
                       Row{999'999, 5, kInfinity}, Row{-999'999, -5, -kInfinity}})
    EXPECT_EQ(add_scores(r.a, r.b), r.sum);
  EXPECT_EQ(score_text(-kInfinity), "-INFINITY");
}

TEST(Digest, OfParametersIsThatOfPacemaker) {
  // md5 of ' <parameters ip="127.0.0.1"/>\n'
  EXPECT_EQ(op_digest({{"ip", "127.0.0.1"}}).size(), 32u);
  EXPECT_NE(op_digest({{"ip", "127.0.0.1"}}), op_digest({{"ip", "127.0.0.2"}}));
  EXPECT_EQ(op_digest({}), "f2317cad3d54cec5d7d7aa7d0bf35cf8");
}

TEST(Rules, DatesAreReadInTheUsualForms) {
  EXPECT_EQ(engine::parse_date("1970-01-02"), 86400);
  EXPECT_EQ(engine::parse_date("2005-001"), 1104537600);
  EXPECT_EQ(engine::parse_date("1970-01-01T01:00:00+01:00"), 0);
  EXPECT_EQ(engine::parse_date("1970-01-01 00:00:10Z"), 10);
  EXPECT_FALSE(engine::parse_date("next week"));
}

TEST(Rules, SpeakOfLocalTime) {
  const struct {
    const char* expression;
    int utc, berlin;  // When it begins to hold, in seconds since the epoch; Berlin is two hours ahead.
  } rows[] = {
      {R"(operation="date_spec"><date_spec id="s" hours="9-16" weekdays="5"/>)", 9 * 3600 + 86400,
       7 * 3600 + 86400},
      {R"(operation="gt" start="1970-01-02 12:00:00">)", 43201 + 86400, 36001 + 86400},
      {R"(operation="gt" start="1970-01-02 12:00:00Z">)", 43201 + 86400, 43201 + 86400},
      {R"(operation="gt" start="1970-01-02">)", 86401, 86401},  // A day begins in UTC, as in Pacemaker.
      {R"(operation="in_range" start="1970-01-02 12:00:00" end="1970-01-03 12:00:00">)", 43200 + 86400,
       36000 + 86400}};
  for (const auto& row : rows)
    for (const bool berlin : {false, true}) {
      const int begins = berlin ? row.berlin : row.utc;
      const std::string xml = std::string("<rule id=\"r\"><date_expression id=\"d\" ") + row.expression +
                              "</date_expression></rule>";
      pugi::xml_document rule;
      ASSERT_TRUE(rule.load_string(xml.c_str())) << xml;
      for (const int now : {begins - 1, begins}) {
        engine::RuleInput input;
        input.now = {WallTime(Seconds(now)), Seconds(berlin ? 7200 : 0)};
        EXPECT_EQ(engine::evaluate(engine::parse_rule(rule.first_child()), input), now == begins)
            << xml << " at " << now;
      }
    }
}

TEST(Rules, SpeakOfTheLocalTimeOfWhoSimulates) {
  const std::string document =
      cib(nv("stonith-enabled", "false"), dummy("a"),
          R"(<rsc_location id="l" rsc="a"><rule id="r" score="-INFINITY"><date_expression id="d" )"
          R"(operation="date_spec"><date_spec id="s" hours="2"/></date_expression></rule></rsc_location>)",
          online("1", started("a")));
  for (const bool east : {false, true}) {
    report::SimulationRequest request;
    request.run = true;
    if (east) request.zone = [](WallTime t) { return LocalTime(t, Seconds(7200)); };
    const auto report = report::run_simulation(*cib::Document::parse(document), request);
    ASSERT_TRUE(report);
    EXPECT_EQ(has_action(report->made.plan, "a_stop_0", "n1"), east);
  }
}

// In UTC it begins on the last of February, and would end in the evening of the 28th of March.
TEST(Rules, MonthsAreThoseOfTheDatesZone) {
  pugi::xml_document rule;
  ASSERT_TRUE(rule.load_string(
      R"(<rule id="r"><date_expression id="d" operation="in_range" )"
      R"(start="1970-03-01 00:30:00"><duration id="u" months="1"/></date_expression></rule>)"));
  engine::RuleInput input;
  const std::int64_t end = *engine::parse_date("1970-03-31 22:30:00Z");
  for (const int after : {0, 1}) {
    input.now = {WallTime(Seconds(end + after)), Seconds(7200)};
    EXPECT_EQ(engine::evaluate(engine::parse_rule(rule.first_child()), input), after == 0);
  }
}

// Counted in 64 bits of nanoseconds, the year 2600 would wrap around to 2015.
TEST(Rules, ADateCenturiesAheadHoldsAndAsksForNoEarlyRecheck) {
  for (const std::string end : {"2261-12-31", "2600-01-01", "4060-01-01", "9999-12-31"}) {
    pugi::xml_document rule;
    const std::string xml =
        R"(<rule id="r"><date_expression id="d" operation="lt" end=")" + end + R"("/></rule>)";
    ASSERT_TRUE(rule.load_string(xml.c_str()));
    std::optional<WallTime> next;
    EXPECT_TRUE(engine::evaluate(engine::parse_rule(rule.first_child()), {.next_change = &next})) << end;
    EXPECT_EQ(next, end == "2261-12-31" ? std::optional(WallTime(Seconds(9'214'560'000))) : std::nullopt)
        << end;
  }
}

TEST(Rules, AVeryLongIntervalHasTheLimitOfTheOperationThatItNames) {
  pugi::xml_document rule;
  ASSERT_TRUE(
      rule.load_string(R"(<rule id="r"><op_expression id="e" name="monitor" interval="50d"/></rule>)"));
  EXPECT_EQ(engine::parse_rule(rule.first_child()).children.at(0).op_interval_ms, UINT32_MAX);
}

TEST(Schedule, AMonitorWithAVeryLongIntervalIsStartedOnce) {
  for (const std::string interval : {"49d", "50d", "9999999999"}) {
    const std::string resource = R"(<primitive id="a" class="ocf" provider="pacemaker" type="Dummy">)"
                                 R"(<operations><op id="m" name="monitor" interval=")" +
                                 interval + R"("/></operations></primitive>)";
    const std::string document = cib(nv("stonith-enabled", "false"), resource, "", online("1", started("a")));
    report::SimulationRequest request;
    request.run = request.execute = true;
    const auto first = report::run_simulation(*cib::Document::parse(document), request);
    ASSERT_TRUE(first);
    EXPECT_TRUE(has_action(first->made.plan,
                           interval == "49d" ? "a_monitor_4233600000" : "a_monitor_4294967295", "n1"));
    EXPECT_TRUE(plan_of(first->after().serialize()).graph.actions.empty()) << interval;
  }
}

TEST(Schedule, FreshResourceIsProbedEverywhereAndStartedOnce) {
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), dummy("a"), "", online("1") + online("2")));
  EXPECT_TRUE(has_action(plan, "a_monitor_0", "n1"));
  EXPECT_TRUE(has_action(plan, "a_monitor_0", "n2"));
  EXPECT_TRUE(has_action(plan, "a_start_0", "n1"));
  EXPECT_FALSE(has_action(plan, "a_start_0", "n2"));
}

TEST(Schedule, WithoutFencingDeviceNothingStartsAndTheRemedyIsNamed) {
  const Plan plan = plan_of(cib("", dummy("a"), "", online("1") + online("2")));
  EXPECT_FALSE(has_action(plan, "a_start_0", "n1"));
  ASSERT_FALSE(plan.problems.empty());
  EXPECT_EQ(plan.problems.front().message,
            "No resource can start: fencing is enabled, but no fencing device is configured");
}

TEST(Schedule, LostNodeIsFencedBeforeItsResourceStartsElsewhere) {
  std::string lost = online("2", started("a"));
  lost.replace(lost.find("in_ccm=\"true\""), 13, "in_ccm=\"false\"");
  const Plan plan = plan_of(
      cib("", dummy("a") + "<primitive id=\"f\" class=\"stonith\" type=\"x\"/>", "", online("1") + lost));
  ASSERT_EQ(plan.fence, std::vector<std::string>{"n2"});
  int fence = -1;
  for (std::size_t i = 0; i < plan.graph.actions.size(); ++i)
    if (plan.graph.actions[i].task == "stonith") fence = static_cast<int>(i);
  bool ordered = false;
  for (const auto& s : plan.graph.synapses)
    if (plan.graph.actions[static_cast<std::size_t>(s.action)].key == "a_start_0")
      ordered = std::find(s.inputs.begin(), s.inputs.end(), fence) != s.inputs.end();
  EXPECT_TRUE(ordered);
}

// A cleanup may have taken the history of something that ran, and the node died before it looked again.
TEST(Schedule, WhoDiedWhileLeavingIsFencedUnlessAllIsKnownToBeDown) {
  const auto plan_with = [](const std::string& history) {
    std::string lost = online("1", history);
    lost.replace(lost.find("in_ccm=\"true\" crmd=\"online\" join=\"member\""),
                 std::string_view("in_ccm=\"true\" crmd=\"online\" join=\"member\"").size(),
                 "in_ccm=\"false\" crmd=\"offline\" join=\"down\"");
    lost.insert(lost.find("</node_state>"), "<transient_attributes id=\"1\"><instance_attributes id=\"t\">" +
                                                nv("shutdown", "900") +
                                                "</instance_attributes></transient_attributes>");
    return plan_of(
        cib("", dummy("r") + "<primitive id=\"f\" class=\"stonith\" type=\"x\"/>", "", lost + online("2")));
  };
  EXPECT_TRUE(plan_with(stopped("r")).fence.empty());
  EXPECT_EQ(plan_with(started("r")).fence, std::vector<std::string>{"n1"});
  EXPECT_EQ(plan_with("").fence, std::vector<std::string>{"n1"});
}

TEST(Schedule, AttributesThatOnlyAgentsReadMoveNothing) {
  const auto actions_with = [](const char* set) {
    std::string state = online("1", started("r"));
    state.insert(state.find("</node_state>"),
                 fmt::format(R"(<transient_attributes id="1"><instance_attributes id="{}">{})"
                             "</instance_attributes></transient_attributes>",
                             set, nv("standby", "on")));
    return plan_of(cib(nv("stonith-enabled", "false"), dummy("r"), "", state + online("2", stopped("r"))))
        .graph.actions.size();
  };
  EXPECT_EQ(actions_with("private-1"), 0U);
  EXPECT_GT(actions_with("status-1"), 0U);
}

TEST(Schedule, WhatWaitsForANodeThatIsShutDownIsSaidWithItsStopAndEndsInTime) {
  std::string leaving = online("1", started("r"));
  leaving.insert(leaving.find("</node_state>"),
                 "<transient_attributes id=\"1\"><instance_attributes id=\"t\">" + nv("shutdown", "900") +
                     "</instance_attributes></transient_attributes>");
  const auto plan_with = [&](const std::string& properties, const std::string& state) {
    return plan_of(cib(nv("stonith-enabled", "false") + properties, dummy("r"), "", state + online("2")));
  };
  const auto lock = [](const Plan& plan) {
    std::int64_t since = 0;
    for (const Action& a : plan.graph.actions)
      if (a.key == "r_stop_0") since = a.shutdown_lock;
    return since;
  };
  const Plan locked = plan_with(nv("shutdown-lock", "true"), leaving);
  EXPECT_EQ(lock(locked), 900);
  EXPECT_FALSE(has_action(locked, "r_start_0", "n2"));
  EXPECT_NE(locked.graph.to_xml(1).find("shutdown-lock=\"900\""), std::string::npos);
  EXPECT_EQ(lock(plan_with("", leaving)), 0);

  std::string back = online("1", stopped("r"));
  back.insert(back.find("<lrm_resource ") + 14, "shutdown-lock=\"900\" ");
  const std::string here = "in_ccm=\"true\" crmd=\"online\" join=\"member\" expected=\"member\"";
  std::string gone = back;
  gone.replace(gone.find(here), here.size(),
               "in_ccm=\"false\" crmd=\"offline\" join=\"down\" expected=\"down\"");
  const std::string limited = nv("shutdown-lock", "true") + nv("shutdown-lock-limit", "10s");
  EXPECT_FALSE(has_action(plan_with(nv("shutdown-lock", "true"), gone), "r_start_0", "n2"));
  EXPECT_TRUE(has_action(plan_with(limited, gone), "r_start_0", "n2"));
  EXPECT_TRUE(has_action(plan_with(nv("shutdown-lock", "true"), back), "r_start_0", "n1"));
  EXPECT_TRUE(has_action(plan_with(limited, back), "r_lrm_delete_0", "n1"));
}

TEST(Schedule, MandatoryColocationAndOrderBindTwoResources) {
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), dummy("a") + dummy("b"),
                                "<rsc_colocation id=\"c\" score=\"INFINITY\" rsc=\"b\" with-rsc=\"a\"/>"
                                "<rsc_order id=\"o\" first=\"a\" then=\"b\" kind=\"Mandatory\"/>",
                                online("1") + online("2")));
  EXPECT_TRUE(has_action(plan, "a_start_0", "n1"));
  EXPECT_TRUE(has_action(plan, "b_start_0", "n1"));
}

TEST(Schedule, WhatIsBeingStoppedIsWaitedFor) {
  const std::string order = "<rsc_order id=\"o\" first=\"a\" then=\"b\" kind=\"Mandatory\"/>",
                    fencing_off = nv("stonith-enabled", "false");
  const Plan stays = plan_of(
      cib(fencing_off, dummy("a") + dummy("b"), order, online("1", under_way("a", "stop")) + online("2")));
  EXPECT_TRUE(waits(stays, "a_start_0", "a_stop_0", "n1"));
  EXPECT_TRUE(waits(stays, "b_start_0", "a_stop_0", "n1"));
  const std::string away = "<rsc_location id=\"l\" rsc=\"a\" node=\"n1\" score=\"-INFINITY\"/>";
  const Plan moves =
      plan_of(cib(fencing_off, dummy("a"), away, online("1", under_way("a", "stop")) + online("2")));
  EXPECT_TRUE(has_action(moves, "a_start_0", "n2"));
  EXPECT_TRUE(waits(moves, "a_start_0", "a_stop_0", "n1"));
}

TEST(Schedule, WhatIsBeingStartedOrPromotedIsWaitedFor) {
  const std::string group = "<group id=\"f\">" + dummy("x") + dummy("y") + "</group>",
                    clone = "<clone id=\"f\">" + dummy("y") + "</clone>",
                    promotable = "<clone id=\"f\"><meta_attributes id=\"m\">" + nv("promotable", "true") +
                                 "</meta_attributes>" + dummy("y") + "</clone>",
                    promoted = "<rsc_location id=\"l\" rsc=\"f\" node=\"n1\" role=\"Promoted\" score=\"5\"/>";
  const struct {
    std::string resources, constraints, first, task;
  } rows[] = {
      {dummy("y"), "", "first=\"y\"", "start"},
      {group, "", "first=\"f\"", "start"},
      {clone, "", "first=\"f\"", "start"},
      {promotable, promoted, "first=\"f\" first-action=\"promote\" then-action=\"start\"", "promote"}};
  for (const auto& row : rows) {
    SCOPED_TRACE(row.resources);
    const Plan plan = plan_of(cib(
        nv("stonith-enabled", "false"), row.resources + dummy("b"),
        row.constraints + "<rsc_order id=\"o\" " + row.first + " then=\"b\"/>",
        online("1", (row.resources == group ? started("x") : "") + under_way("y", row.task) + stopped("b"))));
    ASSERT_TRUE(has_action(plan, "b_start_0", "n1"));
    EXPECT_TRUE(waits(plan, "b_start_0", "y_" + row.task + "_0", "n1"));
    for (const auto& a : plan.graph.actions) EXPECT_TRUE(a.task != "stop" && a.task != "demote") << a.key;
  }
}

// What was stopped for it has left no record: the start that follows stands in its place.
TEST(Schedule, ARecoveryThatIsUnderWayIsNotBegunAgain) {
  const std::string promotable = "<clone id=\"c\"><meta_attributes id=\"m\">" + nv("promotable", "true") +
                                 "</meta_attributes>" + dummy("a") + "</clone>",
                    promoted = "<rsc_location id=\"l\" rsc=\"c\" node=\"n1\" role=\"Promoted\" score=\"5\"/>";
  const struct {
    const char *failed, *rc, *again;  // What failed, and what follows.
    bool recovers;
  } rows[] = {{"monitor", "1", "start", true},
              {"start", "1", "start", true},
              {"monitor", "9", "promote", true},
              {"promote", "1", "promote", true},
              {"monitor", "1", "stop", false}};
  for (const auto& row : rows) {
    SCOPED_TRACE(std::string(row.failed) + ", " + row.again);
    const bool promotes = row.again == std::string("promote");
    std::string history = under_way("a", row.again);
    history.insert(history.find(" interval="), " last-rc-change=\"900\"");
    history.insert(history.find("<lrm_rsc_op"),
                   fmt::format(R"(<lrm_rsc_op id="a_last_failure_0" operation_key="a_{0}_0" operation="{0}" )"
                               R"(transition-key="2:0:0:x" transition-magic="0:{1};2:0:0:x" call-id="4" )"
                               R"(rc-code="{1}" op-status="0" interval="0" last-rc-change="900"/>)",
                               row.failed, row.rc));
    const Plan plan =
        plan_of(cib(nv("stonith-enabled", "false") + nv("start-failure-is-fatal", "false"),
                    promotes ? promotable : dummy("a"), promotes ? promoted : "", online("1", history)));
    EXPECT_NE(has_action(plan, "a_stop_0", "n1"), row.recovers);
    EXPECT_FALSE(has_action(plan, "a_demote_0", "n1"));
    EXPECT_TRUE(has_action(plan, promotes ? "a_promote_0" : "a_start_0", "n1"));
  }
}

const char* const kBundle =
    R"(<bundle id="w"><docker image="web:1" replicas="1" replicas-per-host="2"/></bundle>)";

TEST(Schedule, ABundlesContainerThatIsBeingStartedIsWaitedFor) {
  std::string container = under_way("w-docker-0", "start");
  const auto replace = [&](const std::string& from, const std::string& to) {
    container.replace(container.find(from), from.size(), to);
  };
  replace("provider=\"pacemaker\" type=\"Dummy\"", "provider=\"heartbeat\" type=\"docker\"");
  replace("f2317cad3d54cec5d7d7aa7d0bf35cf8", "34dd3bec3768f221524e5724eb598cfe");
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), kBundle + dummy("b"),
                  R"(<rsc_order id="o" first="w" then="b"/>)", online("1", container + stopped("b"))));
  ASSERT_TRUE(has_action(plan, "b_start_0", "n1"));
  EXPECT_FALSE(has_action(plan, "w-docker-0_stop_0", "n1"));
  EXPECT_TRUE(waits(plan, "b_start_0", "w-docker-0_start_0", "n1"));
}

TEST(Schedule, WhatABundleNeedsIsNotStoppedBeforeItsContainersWereLookedFor) {
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), dummy("a") + kBundle,
                                R"(<rsc_order id="o" first="a" then="w"/>)"
                                R"(<rsc_location id="l" rsc="a" node="n1" score="-INFINITY"/>)",
                                online("1", started("a"))));
  ASSERT_TRUE(has_action(plan, "a_stop_0", "n1"));
  EXPECT_TRUE(waits(plan, "a_stop_0", "w-docker-0_monitor_0", "n1"));
}

// Its clone's own order restarts it, which is decided late where the clone notifies.
TEST(Schedule, WhatNeedsAPromotedInstanceRestartsWithIt) {
  const std::string promotable = "<clone id=\"c\"><meta_attributes id=\"m\">" + nv("promotable", "true") +
                                 nv("notify", "true") + "</meta_attributes>" + dummy("p") + "</clone>";
  std::string promoted = started("p");
  promoted.replace(promoted.find("_start_0"), 8, "_promote_0");
  promoted.replace(promoted.find("operation=\"start\""), 17, "operation=\"promote\"");
  std::string failed = started("a");
  failed.replace(failed.find("</lrm_resource>"), 0,
                 "<lrm_rsc_op id=\"a_monitor_10000\" operation_key=\"a_monitor_10000\" operation=\"monitor\" "
                 "transition-key=\"2:1:0:u\" transition-magic=\"0:1;2:1:0:u\" call-id=\"9\" rc-code=\"1\" "
                 "op-status=\"0\" interval=\"10000\"/>");
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), dummy("a") + promotable + dummy("b"),
                  R"(<rsc_location id="l" rsc="c" node="n1" role="Promoted" score="5"/>)"
                  R"(<rsc_order id="o" first="a" then="c"/>)"
                  R"(<rsc_order id="q" first="c" first-action="promote" then="b" then-action="start"/>)",
                  online("1", failed + promoted + started("b"))));
  ASSERT_TRUE(has_action(plan, "p_demote_0", "n1"));
  ASSERT_TRUE(has_action(plan, "b_stop_0", "n1"));
  EXPECT_TRUE(waits(plan, "p_demote_0", "b_stop_0", "n1"));
}

TEST(Schedule, WhatIsBeingStartedIsStoppedBeforeWhatItReliesOn) {
  for (const bool group : {false, true}) {
    SCOPED_TRACE(group);
    const std::string first = group ? "<group id=\"g\">" + dummy("a") + "</group>" : dummy("a");
    std::string history = started("a");
    history.replace(
        history.find("</lrm_resource>"), 0,
        "<lrm_rsc_op id=\"a_monitor_10000\" operation_key=\"a_monitor_10000\" operation=\"monitor\" "
        "crm-debug-origin=\"x\" transition-key=\"2:1:0:u\" transition-magic=\"0:1;2:1:0:u\" "
        "call-id=\"9\" rc-code=\"1\" op-status=\"0\" interval=\"10000\"/>");
    const Plan plan =
        plan_of(cib(nv("stonith-enabled", "false"), first + dummy("b"),
                    std::string("<rsc_order id=\"o\" first=\"") + (group ? "g" : "a") + "\" then=\"b\"/>",
                    online("1", history) + online("2", under_way("b", "start"))));
    ASSERT_TRUE(has_action(plan, "a_stop_0", "n1"));
    ASSERT_TRUE(has_action(plan, "b_stop_0", "n2"));
    EXPECT_TRUE(waits(plan, "a_stop_0", "b_stop_0", "n2"));
    EXPECT_TRUE(waits(plan, "b_start_0", "a_start_0", "n1"));
  }
}

// A member may run on a lost node, too, which keeps the group from ever being stopped.
TEST(Schedule, WhatCanBeStoppedOfAGroupIsStoppedBeforeWhatItReliesOn) {
  const std::string groups =
      "<group id=\"g\">" + dummy("a") + "</group><group id=\"h\">" + dummy("b") + "</group>";
  std::string lost = online("2", started("b"));
  lost.replace(lost.find("in_ccm=\"true\" crmd=\"online\""), 27, "in_ccm=\"false\" crmd=\"offline\"");
  std::string document =
      cib("", groups + R"(<primitive id="f" class="stonith" type="x"/>)",
          R"(<rsc_order id="o" first="g" then="h"/>)", online("1", started("a") + started("b")) + lost);
  document.replace(document.find("have-quorum=\"1\""), 15, "have-quorum=\"0\"");
  const Plan plan = plan_of(document);
  ASSERT_TRUE(has_action(plan, "a_stop_0", "n1"));
  ASSERT_TRUE(has_action(plan, "b_stop_0", "n1"));
  EXPECT_TRUE(waits(plan, "a_stop_0", "b_stop_0", "n1"));
}

TEST(Schedule, WhatIsBeingStartedWithOldParametersIsRestarted) {
  const std::string changed =
      "<primitive id=\"a\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"><instance_attributes "
      "id=\"i\">" +
      nv("fake", "new") + "</instance_attributes></primitive>";
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), changed, "", online("1", under_way("a", "start"))));
  EXPECT_TRUE(has_action(plan, "a_stop_0", "n1"));
  EXPECT_TRUE(waits(plan, "a_start_0", "a_stop_0", "n1"));
}

// Only failures expire. A database's start may well take longer than its failure-timeout.
TEST(Schedule, WhatIsBeingStartedIsStartedNowhereElseHoweverLongItTakes) {
  std::string starting = under_way("a", "start");
  starting.insert(starting.find(" interval="), " last-rc-change=\"500\"");
  const std::string a =
      "<primitive id=\"a\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"><meta_attributes id=\"m\">" +
      nv("failure-timeout", "20s") + "</meta_attributes></primitive>";
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), a,
                                "<rsc_location id=\"l\" rsc=\"a\" node=\"n2\" score=\"100\"/>",
                                online("1", starting) + online("2")));
  EXPECT_TRUE(!has_action(plan, "a_start_0", "n2") || waits(plan, "a_start_0", "a_stop_0", "n1"));
}

// The target's clock is behind.
TEST(Schedule, WhatWasStartedWhereItOnceMigratedToIsLeftAlone) {
  const std::string a =
      "<primitive id=\"a\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"><meta_attributes id=\"m\">" +
      nv("allow-migrate", "true") + "</meta_attributes></primitive>";
  const auto at = [](std::string history, const char* when) {
    return history.insert(history.find(" interval="), fmt::format(" last-rc-change=\"{}\"", when));
  };
  std::string left = at(stopped("a"), "9000");
  left.replace(left.find("call-id=\"5\""), 11, "call-id=\"8\"");
  left.insert(left.find("</lrm_resource>"),
              "<lrm_rsc_op id=\"a_migrate_to_0\" operation_key=\"a_migrate_to_0\" operation=\"migrate_to\" "
              "transition-key=\"2:1:0:x\" transition-magic=\"0:0;2:1:0:x\" call-id=\"7\" rc-code=\"0\" "
              "op-status=\"0\" interval=\"0\" last-rc-change=\"8999\" migrate_source=\"n1\" "
              "migrate_target=\"n2\"/>");
  const Plan plan = plan_of(
      cib(nv("stonith-enabled", "false"), a, "", online("1", left) + online("2", at(started("a"), "500"))));
  EXPECT_FALSE(has_action(plan, "a_stop_0", "n2"));
  EXPECT_FALSE(has_action(plan, "a_start_0", "n2"));
}

TEST(Schedule, AnOptionalOrderTakesNoMandatoryOnesPlace) {
  const std::string banned =
      "<rsc_location id=\"l1\" rsc=\"a\" node=\"n1\" score=\"-INFINITY\"/>"
      "<rsc_location id=\"l2\" rsc=\"a\" node=\"n2\" score=\"-INFINITY\"/>";
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), dummy("a") + dummy("b"),
                                banned + "<rsc_order id=\"o\" first=\"a\" then=\"b\" kind=\"Optional\"/>"
                                         "<rsc_order id=\"p\" first=\"a\" then=\"b\" kind=\"Mandatory\"/>",
                                online("1") + online("2")));
  EXPECT_FALSE(has_action(plan, "b_start_0", "n1") || has_action(plan, "b_start_0", "n2"));
}

TEST(Schedule, WhatMustNotMeetAGroupWaitsForTheProbesOfItsMembers) {
  const Plan plan = plan_of(cib(
      nv("stonith-enabled", "false"), dummy("a") + "<group id=\"g\">" + dummy("x") + dummy("y") + "</group>",
      "<rsc_colocation id=\"c\" score=\"-INFINITY\" rsc=\"a\" with-rsc=\"g\"/>", online("1") + online("2")));
  const std::string where = has_action(plan, "a_start_0", "n1") ? "n1" : "n2";
  ASSERT_TRUE(has_action(plan, "a_start_0", where));
  EXPECT_TRUE(waits(plan, "a_start_0", "x_monitor_0", where));
  EXPECT_TRUE(waits(plan, "a_start_0", "y_monitor_0", where));
}

TEST(Schedule, IsAFunctionOfItsInput) {
  const std::string xml = cib(nv("stonith-enabled", "false"), dummy("a") + dummy("b") + dummy("c"), "",
                              online("1", started("a")) + online("2"));
  EXPECT_EQ(plan_of(xml).graph.to_xml(1), plan_of(xml).graph.to_xml(1));
}

TEST(Schedule, DanglingReferencesAreNamedAndTheRestIsManaged) {
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), dummy("a"),
                                "<rsc_colocation id=\"c\" score=\"INFINITY\" rsc=\"b\" with-rsc=\"a\"/>",
                                online("1") + online("2")));
  EXPECT_TRUE(has_action(plan, "a_start_0", "n1"));
  bool named = false;
  for (const auto& p : plan.problems) named |= p.message.find("'b'") != std::string::npos;
  EXPECT_TRUE(named);
}

// As Pacemaker 3 has it: "a" in a clone is no resource that a constraint can name, "a:0" is.
TEST(Schedule, ConstraintsNameInstancesAndNotWhatIsCloned) {
  const auto scores = [](const std::string& name) {
    const Plan plan = plan_of(cib(
        nv("stonith-enabled", "false"), "<clone id=\"c\">" + dummy("a") + "</clone>",
        "<rsc_location id=\"l\" rsc=\"" + name + "\" node=\"n1\" score=\"7\"/>", online("1") + online("2")));
    int found = 0;
    for (const Score& s : plan.scores) found = std::max(found, s.value);
    return found;
  };
  EXPECT_EQ(scores("a:0"), 7);
  EXPECT_EQ(scores("a"), 0);
}

TEST(Schedule, WhatDoesNotExistEndsItsResourceSet) {
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), dummy("a") + dummy("b"),
                  "<rsc_location id=\"l\" node=\"n1\" score=\"-INFINITY\"><resource_set id=\"s\">"
                  "<resource_ref id=\"a\"/><resource_ref id=\"x\"/><resource_ref id=\"b\"/>"
                  "</resource_set></rsc_location>",
                  online("1") + online("2")));
  EXPECT_TRUE(has_action(plan, "a_start_0", "n2"));
  EXPECT_TRUE(has_action(plan, "b_start_0", "n1"));
}

TEST(Schedule, NegativeStickinessDrivesNothingAway) {
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"),
                                "<primitive id=\"a\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">"
                                "<meta_attributes id=\"m\">" +
                                    nv("resource-stickiness", "-5") + "</meta_attributes></primitive>",
                                "", online("1", started("a")) + online("2")));
  for (const Score& s : plan.scores) EXPECT_EQ(s.value, 0) << s.node;
}

TEST(Schedule, AnyWordOfUnfencingTurnsItOnForAll) {
  const std::string device = "<primitive id=\"f\" class=\"stonith\" type=\"x\"><meta_attributes id=\"m\">" +
                             nv("requires", "unfencing") + "</meta_attributes></primitive>";
  const Plan plan = plan_of(cib("", device + dummy("a"), "", online("1") + online("2")));
  EXPECT_TRUE(has_action(plan, "stonith-n1-on", "n1"));
}

// Agents map a peer's name to its host by the two lists.
TEST(Schedule, TheMetaAttributesOfABundlesPrimitiveAskForNotifications) {
  const std::string bundle =
      R"(<bundle id="b"><podman image="i"/><network control-port="3121"/>)"
      R"(<primitive id="a" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m">)" +
      nv("notify", "true") + nv("container-attribute-target", "host") +
      "</meta_attributes></primitive></bundle>";
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), bundle, "", online("1")));
  const auto notice = std::ranges::find_if(plan.graph.actions, [](const Action& action) {
    return action.kind == Action::Kind::kResource && action.task == "notify";
  });
  ASSERT_NE(notice, plan.graph.actions.end());
  std::map<std::string, std::string> told(notice->attributes.begin(), notice->attributes.end());
  EXPECT_EQ(told["CRM_meta_notify_all_uname"], "b-0 n1 n2");
  EXPECT_EQ(told["CRM_meta_notify_all_hosts"], "n1 n1 n2");
}

TEST(Schedule, ABundlesContainerNeedsWhatRunsInIt) {
  const std::string bundle =
      "<bundle id=\"b\"><podman image=\"i\"/><network control-port=\"3121\"/><primitive id=\"a\" "
      "class=\"ocf\" "
      "provider=\"pacemaker\" type=\"Dummy\"><utilization id=\"u\">" +
      nv("cpu", "1") + "</utilization></primitive></bundle>";
  std::string xml = cib(nv("stonith-enabled", "false") + nv("placement-strategy", "utilization"), bundle, "",
                        online("1") + online("2"));
  EXPECT_FALSE(has_action(plan_of(xml), "b-podman-0_start_0", "n2"));
  const std::string node = "uname=\"n2\"/>";
  xml.replace(xml.find(node), node.size(),
              "uname=\"n2\"><utilization id=\"v\">" + nv("cpu", "1") + "</utilization></node>");
  EXPECT_TRUE(has_action(plan_of(xml), "b-podman-0_start_0", "n2"));
  EXPECT_TRUE(has_action(plan_of(xml), "a:0_start_0", "b-0"));
}

TEST(Schedule, WhatCannotStartThroughItsGroupIsNotMonitored) {
  const auto monitored = [](const std::string& id) {
    std::string r = dummy(id);
    const std::string end = "</primitive>";
    if (r.find(end) == std::string::npos) r.replace(r.rfind("/>"), 2, ">" + end);
    return r.insert(r.rfind(end),
                    "<operations><op id=\"" + id + "-m\" name=\"monitor\" interval=\"5s\"/></operations>");
  };
  const std::string never = "<rsc_location id=\"l%\" rsc=\"never\" node=\"n%\" score=\"-INFINITY\"/>";
  std::string constraints =
      "<rsc_order id=\"o1\" first=\"never\" then=\"middle\"/><rsc_order id=\"o2\" first=\"middle\" "
      "then=\"g\"/>";
  for (const char* node : {"1", "2"}) {
    std::string location = never;
    for (auto at = location.find('%'); at != std::string::npos; at = location.find('%'))
      location.replace(at, 1, node);
    constraints += location;
  }
  const std::string xml =
      cib(nv("stonith-enabled", "false"),
          "<clone id=\"never\">" + dummy("a") + "</clone><clone id=\"middle\">" + dummy("b") +
              "</clone><group id=\"g\">" + monitored("c") + monitored("d") + "</group>",
          constraints, online("1") + online("2"));
  for (const char* node : {"n1", "n2"}) {
    EXPECT_FALSE(has_action(plan_of(xml), "c_monitor_5000", node));
    EXPECT_FALSE(has_action(plan_of(xml), "d_monitor_5000", node));
  }
}

TEST(Simulation, ACancelledOperationStaysInCrmSimulatesHistory) {
  std::string history = started("a");
  history.insert(history.find("</lrm_resource>"),
                 "<lrm_rsc_op id=\"a_monitor_7000\" operation_key=\"a_monitor_7000\" operation=\"monitor\" "
                 "transition-key=\"1:1:0:x\" transition-magic=\"0:0;1:1:0:x\" call-id=\"6\" rc-code=\"0\" "
                 "op-status=\"0\" interval=\"7000\"/>");
  const auto document = cib::Document::parse(
      cib(nv("stonith-enabled", "false"), dummy("a"), "", online("1", history) + online("2")));
  ASSERT_TRUE(document);
  const auto remembers = [&](bool keep_traces) {
    SimulatedFaults faults;
    faults.keep_traces = keep_traces;
    const std::string after = simulate(*document, schedule(*document), {}, faults).after.serialize(false);
    return after.find("a_monitor_7000") != std::string::npos;
  };
  EXPECT_TRUE(remembers(true));
  EXPECT_FALSE(remembers(false));
}

std::string clone(const std::string& id, const std::string& meta) {
  return "<clone id=\"c" + id + "\"><meta_attributes id=\"m" + id + "\">" + meta +
         "</meta_attributes><primitive id=\"" + id +
         "\" class=\"ocf\" provider=\"pacemaker\" type=\"Stateful\"/></clone>";
}

std::string may_be_promoted(const std::string& id) {
  return "<rsc_location id=\"l" + id + "\" rsc=\"c" + id + "\"><rule id=\"r" + id +
         "\" role=\"Promoted\" score=\"5\"><expression id=\"e" + id +
         "\" attribute=\"#uname\" operation=\"defined\"/></rule></rsc_location>";
}

// As Pacemaker does not: there it stays demoted until its monitor fails.
TEST(Promotion, OfWhatRestartsForAnotherIsRepeated) {
  std::string promoted = started("p");
  promoted.replace(promoted.find("_start_0"), 8, "_promote_0");
  promoted.replace(promoted.find("operation=\"start\""), 17, "operation=\"promote\"");
  std::string failed = started("a");
  failed.insert(failed.find("</lrm_resource>"),
                "<lrm_rsc_op id=\"a_monitor_7000\" operation_key=\"a_monitor_7000\" operation=\"monitor\" "
                "transition-key=\"1:1:0:x\" transition-magic=\"0:7;1:1:0:x\" call-id=\"6\" rc-code=\"7\" "
                "op-status=\"0\" interval=\"7000\"/>");
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), dummy("a") + clone("p", nv("promotable", "true")),
                  may_be_promoted("p") + "<rsc_order id=\"o\" first=\"a\" then=\"cp\"/>",
                  online("1", failed + promoted)));
  ASSERT_TRUE(has_action(plan, "p_demote_0", "n1"));
  ASSERT_TRUE(has_action(plan, "p_start_0", "n1"));
  EXPECT_TRUE(has_action(plan, "p_promote_0", "n1"));
  EXPECT_TRUE(waits(plan, "p_promote_0", "p_start_0", "n1"));
}

// `b` starts only where `c` is promoted, and `c` only after `b`: neither can.
TEST(Promotion, NeedsAStart) {
  const Plan plan = plan_of(R"(
<cib have-quorum="1" dc-uuid="1"><configuration><crm_config/>
  <nodes><node id="1" uname="n1"/><node id="3" uname="n3"/></nodes>
  <resources>
    <clone id="ca">
      <meta_attributes id="ma">
        <nvpair id="a1" name="clone-max" value="1"/><nvpair id="a2" name="promotable" value="true"/>
      </meta_attributes>
      <primitive id="a" class="ocf" provider="pacemaker" type="Stateful"/>
    </clone>
    <clone id="cb">
      <meta_attributes id="mb"><nvpair id="b1" name="interleave" value="true"/></meta_attributes>
      <primitive id="b" class="ocf" provider="pacemaker" type="Stateful"/>
    </clone>
    <clone id="cc">
      <meta_attributes id="mc">
        <nvpair id="c1" name="interleave" value="true"/><nvpair id="c2" name="promotable" value="true"/>
      </meta_attributes>
      <primitive id="c" class="ocf" provider="pacemaker" type="Stateful"/>
    </clone>
  </resources>
  <constraints>
    <rsc_location id="l" rsc="cc">
      <rule id="r" role="Promoted" score="5"><expression id="e" attribute="#uname" operation="defined"/></rule>
    </rsc_location>
    <rsc_order id="o1" first="ca" then="cb"/>
    <rsc_order id="o2" first="cb" then="cc"/>
    <rsc_colocation id="co" rsc="cb" with-rsc="cc" with-rsc-role="Promoted" score="INFINITY"/>
  </constraints></configuration>
  <status>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3"><lrm_resources><lrm_resource id="a" type="Stateful" class="ocf" provider="pacemaker">
        <lrm_rsc_op id="a_m" operation_key="a_monitor_28000" operation="monitor" transition-key="9:1:8:x"
          transition-magic="0:8;9:1:8:x" call-id="9" rc-code="8" op-status="0" interval="28000"/>
      </lrm_resource></lrm_resources></lrm>
    </node_state>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1"><lrm_resources><lrm_resource id="gone" type="fence_gone" class="stonith">
        <lrm_rsc_op id="gone_0" operation_key="gone_monitor_0" operation="monitor" transition-key="3:1:7:x"
          transition-magic="0:7;3:1:7:x" call-id="2" rc-code="7" op-status="0" interval="0"/>
      </lrm_resource></lrm_resources></lrm>
    </node_state>
  </status>
</cib>)");
  for (const Action& action : plan.graph.actions) {
    EXPECT_FALSE(action.task == "start" && !action.node.empty()) << action.key;
    EXPECT_FALSE(action.task == "promote" && !action.node.empty()) << action.key;
  }
}

TEST(Schedule, LoopsInConstraintsEnd) {
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), dummy("a") + dummy("b"),
                  "<rsc_colocation id=\"c\" score=\"INFINITY\" rsc=\"b\" with-rsc=\"a\"/>"
                  "<rsc_colocation id=\"d\" score=\"INFINITY\" rsc=\"a\" with-rsc=\"b\"/>"
                  "<rsc_order id=\"o\" first=\"a\" then=\"b\"/><rsc_order id=\"p\" first=\"b\" then=\"a\"/>",
                  online("1") + online("2")));
  EXPECT_FALSE(plan.graph.actions.empty());
}

TEST(Monitors, OfWhatIsStoppedAreNotMadeInMaintenance) {
  for (const bool maintenance : {false, true}) {
    const Plan plan = plan_of(cib(
        nv("stonith-enabled", "false"),
        "<primitive id=\"r\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"><meta_attributes id=\"m\">" +
            nv("target-role", "Stopped") + nv("maintenance", maintenance ? "true" : "false") +
            "</meta_attributes><operations><op id=\"o\" name=\"monitor\" interval=\"20s\" "
            "role=\"Stopped\"/></operations></primitive>",
        "", online("1") + online("2")));
    EXPECT_EQ(has_action(plan, "r_monitor_20000", "n1"), !maintenance);
  }
}

TEST(Colocation, NobodyIsPromotedWithAGroupThatCannotRunWhole) {
  const std::string resources = "<clone id=\"c\"><meta_attributes id=\"cm\">" + nv("promotable", "true") +
                                "</meta_attributes><primitive id=\"db\" class=\"ocf\" provider=\"pacemaker\" "
                                "type=\"Stateful\"/></clone>"
                                "<group id=\"g\">" +
                                dummy("address") + dummy("web") + "</group>";
  const std::string together =
      "<rsc_colocation id=\"k\" rsc=\"c\" rsc-role=\"Promoted\" with-rsc=\"g\" score=\"INFINITY\"/>"
      "<rsc_location id=\"p\" rsc=\"c\" role=\"Promoted\" node=\"n1\" score=\"10\"/>";
  for (const bool whole : {true, false}) {
    std::string constraints = together;
    for (const char* node : {"n1", "n2"})
      if (!whole)
        constraints += std::string("<rsc_location id=\"no-") + node + "\" rsc=\"web\" node=\"" + node +
                       "\" score=\"-INFINITY\"/>";
    const Plan plan =
        plan_of(cib(nv("stonith-enabled", "false"), resources, constraints, online("1") + online("2")));
    const auto promotes = [&](const Action& a) { return a.task == "promote" && !a.node.empty(); };
    EXPECT_EQ(std::any_of(plan.graph.actions.begin(), plan.graph.actions.end(), promotes), whole);
  }
}

// It has to be fenced where it is lost before anything may rely on where else it is; not so without
// `requires`.
TEST(Active, TwiceItCountsWhereItHasToBeFenced) {
  for (const std::string requires_ : {"fencing", "nothing"}) {
    const std::string unmanaged =
        "<primitive id=\"r\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">"
        "<meta_attributes id=\"m\">" +
        nv("is-managed", "false") + nv("requires", requires_) + "</meta_attributes></primitive>";
    std::string lost = online("1", started("r"));
    lost.replace(lost.find("crmd=\"online\""), 13, "crmd=\"offline\"");
    const Plan plan = plan_of(cib(nv("no-quorum-policy", "ignore"), unmanaged + dummy("with"),
                                  "<rsc_colocation id=\"k\" rsc=\"with\" with-rsc=\"r\" score=\"INFINITY\"/>",
                                  lost + online("2", started("r"))));
    const auto on_n2 = std::find_if(plan.scores.begin(), plan.scores.end(),
                                    [](const Score& s) { return s.resource == "with" && s.node == "n2"; });
    ASSERT_NE(on_n2, plan.scores.end());
    EXPECT_EQ(on_n2->value, requires_ == "nothing" ? 0 : -kInfinity) << requires_;
  }
}

// What a lost node may run, too, is no reason to keep the rest of its group up here without quorum.
TEST(Schedule, WithoutQuorumAGroupStopsWhatALostNodeHasOfItOrNot) {
  std::string lost = online("1", started("y"));
  lost.replace(lost.find("in_ccm=\"true\" crmd=\"online\""),
               std::string_view("in_ccm=\"true\" crmd=\"online\"").size(),
               "in_ccm=\"false\" crmd=\"offline\"");
  std::string document = cib("",
                             dummy("f") + "<group id=\"g\">" + dummy("x") + dummy("y") +
                                 "</group><primitive id=\"d\" " + "class=\"stonith\" type=\"x\"/>",
                             "<rsc_order id=\"o\" first=\"f\" then=\"g\"/>",
                             lost + online("2", started("f") + started("x") + started("y")));
  document.replace(document.find("have-quorum=\"1\""), 15, "have-quorum=\"0\"");
  const Plan plan = plan_of(document);
  EXPECT_TRUE(plan.fence.empty());
  for (const char* stop : {"f_stop_0", "x_stop_0", "y_stop_0"})
    EXPECT_TRUE(has_action(plan, stop, "n2")) << stop;
  EXPECT_TRUE(waits(plan, "f_stop_0", "x_stop_0", "n2"));
}

// Who has quorum may have fenced the newcomer, and count on its being down.
TEST(Freeze, WhoCameWithoutQuorumIsGivenNothingAndKeepsWhatItHas) {
  for (const bool newcomer : {false, true}) {
    std::string other = online("2", started("b"));
    if (newcomer) other.replace(other.find("<node_state"), 11, "<node_state had-quorum=\"false\"");
    std::string document = cib(
        nv("no-quorum-policy", "freeze") + nv("stonith-enabled", "false"), dummy("a") + dummy("b"),
        "<rsc_location id=\"l\" rsc=\"a\" node=\"n2\" score=\"100\"/>", online("1", started("a")) + other);
    document.replace(document.find("have-quorum=\"1\""), 15, "have-quorum=\"0\"");
    const Plan plan = plan_of(document);
    const auto on_n2 = [&](const std::string& resource) {
      const auto score = std::find_if(plan.scores.begin(), plan.scores.end(), [&](const Score& s) {
        return s.resource == resource && s.node == "n2";
      });
      return score == plan.scores.end() ? 1 : score->value;
    };
    EXPECT_EQ(on_n2("a"), newcomer ? -kInfinity : 100);
    EXPECT_EQ(on_n2("b"), 0);
  }
}

// Be it alone, in a cloned group or a bundle. But it is not restarted there.
TEST(Freeze, WhatRunsOnWhoCameWithoutQuorumStaysUntilItFails) {
  const std::string group = "<clone id=\"c\"><group id=\"g\">" + dummy("x") + dummy("y") + "</group></clone>";
  std::string container = started("w-docker-0");
  const std::string agent = "provider=\"pacemaker\" type=\"Dummy\"";
  container.replace(container.find(agent), agent.size(), "provider=\"heartbeat\" type=\"docker\"");
  container.replace(container.find("f2317cad3d54cec5d7d7aa7d0bf35cf8"), 32,
                    "34dd3bec3768f221524e5724eb598cfe");
  const std::string others = started("x") + started("y") + container;
  for (const bool fails : {false, true}) {
    std::string b = started("b");
    if (fails)
      b.insert(b.find("</lrm_resource>"),
               R"(<lrm_rsc_op id="b_monitor_10000" operation_key="b_monitor_10000" operation="monitor" )"
               R"(transition-key="2:1:0:x" transition-magic="0:1;2:1:0:x" call-id="9" rc-code="1" )"
               R"(op-status="0" interval="10000"/>)");
    std::string document =
        cib(nv("no-quorum-policy", "freeze") + nv("stonith-enabled", "false"), dummy("b") + group + kBundle,
            R"(<rsc_location id="l" rsc="b" node="n2" score="5"/>)", online("1") + online("2", b + others));
    document.replace(document.find("have-quorum=\"1\""), 15, "have-quorum=\"0\"");
    document.insert(document.find("<node_state id=\"2\"") + 11, " had-quorum=\"false\"");
    const Plan plan = plan_of(document);
    for (const char* stop : {"x_stop_0", "y_stop_0", "w-docker-0_stop_0"})
      EXPECT_FALSE(has_action(plan, stop, "n2")) << stop;
    EXPECT_EQ(has_action(plan, "b_stop_0", "n2"), fails);
    for (const char* node : {"n1", "n2"}) EXPECT_FALSE(has_action(plan, "b_start_0", node)) << node;
  }
}

// A probe that goes wrong does not say that the resource runs here: it may well run where there is quorum.
TEST(Freeze, WhatOnlyAFailedProbeCallsActiveIsNotStarted) {
  const std::string clone = "<clone id=\"c\"><meta_attributes id=\"m\">" + nv("promotable", "true") +
                            "</meta_attributes>" + dummy("a") + "</clone>";
  std::string probe = started("a");
  for (const auto& [from, to] : {std::pair{"_start_0", "_monitor_0"},
                                 {"operation=\"start\"", "operation=\"monitor\""},
                                 {"0:0;1:1:0:x", "0:1;1:1:7:x"},
                                 {"\"1:1:0:x\"", "\"1:1:7:x\""},
                                 {"rc-code=\"0\"", "rc-code=\"1\""}})
    probe.replace(probe.find(from), std::string(from).size(), to);
  for (const std::string policy : {"freeze", "demote"}) {
    for (const bool quorate : {false, true}) {
      SCOPED_TRACE(policy + (quorate ? ", with quorum" : ""));
      std::string document =
          cib(nv("no-quorum-policy", policy) + nv("stonith-enabled", "false"), clone, "", online("1", probe));
      if (!quorate) document.replace(document.find("have-quorum=\"1\""), 15, "have-quorum=\"0\"");
      EXPECT_EQ(has_action(plan_of(document), "a_start_0", "n1"), quorate);
    }
  }
}

// Half of the nodes are gone, nobody may be shot, and with them a group that this one relies on.
TEST(Freeze, WhatReliesOnALostGroupIsNotStartedWithoutIt) {
  const std::string groups = "<group id=\"g\">" + dummy("a") + dummy("b") + "</group><group id=\"h\">" +
                             dummy("c") + dummy("d") + "</group>",
                    device = R"(<primitive id="f" class="stonith" type="x"/>)";
  std::string lost = online("2", started("a") + started("b"));
  lost.replace(lost.find("in_ccm=\"true\" crmd=\"online\""), 27, "in_ccm=\"false\" crmd=\"offline\"");
  std::string document =
      cib(nv("no-quorum-policy", "freeze"), groups + device, R"(<rsc_order id="o" first="g" then="h"/>)",
          online("1", started("c") + started("d")) + lost);
  document.replace(document.find("have-quorum=\"1\""), 15, "have-quorum=\"0\"");
  const Plan plan = plan_of(document);
  EXPECT_TRUE(plan.fence.empty());
  EXPECT_TRUE(has_action(plan, "c_stop_0", "n1"));
  EXPECT_FALSE(has_action(plan, "c_start_0", "n1"));
}

// The first has no ticket, so nothing of the chain can start, nor what must run with its end.
TEST(Colocation, NothingStartsWithAGroupThatCannot) {
  const auto group = [](const std::string& id, const std::string& members) {
    return "<group id=\"" + id + "\">" + members + "</group>";
  };
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"),
                  dummy("a") + dummy("b") + dummy("c") + group("g", dummy("d") + dummy("e")) +
                      group("h", dummy("f") + dummy("i")),
                  R"(<rsc_order id="o1" first="c" then="g"/><rsc_colocation id="l1" rsc="g" with-rsc="c" )"
                  R"(score="INFINITY"/><rsc_colocation id="l2" rsc="h" with-rsc="g" score="INFINITY"/>)"
                  R"(<rsc_order id="os"><resource_set id="s" sequential="true"><resource_ref id="a"/>)"
                  R"(<resource_ref id="b"/><resource_ref id="c"/></resource_set></rsc_order>)"
                  R"(<rsc_ticket id="t" rsc="a" ticket="T" loss-policy="stop"/>)",
                  online("1")));
  for (const char* id : {"a", "b", "c", "d", "e", "f", "i"})
    EXPECT_FALSE(has_action(plan, std::string(id) + "_start_0", "n1")) << id;
}

// The only instance restarts, for it follows what moves; what follows it is on the other node.
TEST(Order, WhatFollowsACloneStopsWhenAllOfThatDoes) {
  const Plan plan = plan_of(cib(
      nv("stonith-enabled", "false"),
      dummy("a") + dummy("b") + "<clone id=\"cl\"><meta_attributes id=\"cl-m\">" + nv("clone-max", "1") +
          "</meta_attributes>" + dummy("store") + "</clone>",
      R"(<rsc_location id="la" rsc="a" node="n2" score="100"/><rsc_order id="oa" first="a" then="cl"/>)"
      R"(<rsc_location id="lc" rsc="cl" node="n1" score="INFINITY"/><rsc_order id="ob" first="cl" then="b"/>)"
      R"(<rsc_location id="lb" rsc="b" node="n2" score="100"/>)",
      online("1", started("a") + started("store")) + online("2", started("b"))));
  EXPECT_TRUE(has_action(plan, "store_stop_0", "n1"));
  EXPECT_TRUE(has_action(plan, "b_stop_0", "n2"));
  EXPECT_TRUE(has_action(plan, "b_start_0", "n2"));
}

// Another instance is promoted, on another node than what waits for a promotion.
// The rest of the group has to start in any case, which must not hide that what runs of it has to restart.
TEST(Order, AGroupThatRunsInPartRestartsWithTheCloneThatItFollows) {
  std::string store = started("store");
  store.insert(
      store.find("</lrm_resource>"),
      R"(<lrm_rsc_op id="store_last_failure_0" operation_key="store_monitor_9000" operation="monitor" )"
      R"(transition-key="9:1:0:x" transition-magic="0:7;9:1:0:x" call-id="6" rc-code="7" op-status="0" )"
      R"(interval="9000"/>)");
  for (const bool whole : {true, false}) {
    const Plan plan = plan_of(cib(nv("stonith-enabled", "false"),
                                  "<clone id=\"cl\">" + dummy("store") + "</clone><group id=\"g\">" +
                                      dummy("a") + dummy("b") + "</group>",
                                  R"(<rsc_order id="o" first="cl" then="g"/>)",
                                  online("1", store + started("a") + (whole ? started("b") : ""))));
    EXPECT_TRUE(has_action(plan, "a_stop_0", "n1")) << whole;
    EXPECT_TRUE(waits(plan, "store_stop_0", "a_stop_0", "n1")) << whole;
  }
}

TEST(Order, WhatFollowsAPromotionRestartsWhenThatMoves) {
  const std::string db = "<clone id=\"cl\"><meta_attributes id=\"cl-m\">" + nv("promotable", "true") +
                         "</meta_attributes>" + dummy("db") + "</clone>";
  const auto location = [](const char* id, const char* rsc, const char* node, const char* role) {
    return fmt::format(R"(<rsc_location id="{}" rsc="{}" node="{}" score="100" {}/>)", id, rsc, node, role);
  };
  std::string promoted = started("db");
  promoted.replace(promoted.find("_start_0"), 8, "_promote_0");
  promoted.replace(promoted.find("operation=\"start\""), 17, "operation=\"promote\"");
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), db + dummy("b"),
                  location("l1", "cl", "n2", R"(role="Promoted")") + location("l2", "b", "n1", "") +
                      R"(<rsc_order id="o" first="cl" first-action="promote" then="b" then-action="start"/>)",
                  online("1", promoted + started("b")) + online("2", started("db"))));
  EXPECT_TRUE(has_action(plan, "db_promote_0", "n2"));
  EXPECT_TRUE(has_action(plan, "b_stop_0", "n1"));
  EXPECT_TRUE(waits(plan, "db_demote_0", "b_stop_0", "n1"));
  EXPECT_TRUE(waits(plan, "b_start_0", "db_promote_0", "n2"));
}

// The clone restarts where it is, for it follows what moves, and is promoted again.
TEST(Order, WhatFollowsAPromotionRestartsWithTheClone) {
  const std::string db = "<clone id=\"cl\"><meta_attributes id=\"cl-m\">" + nv("promotable", "true") +
                         "</meta_attributes>" + dummy("db") + "</clone>";
  std::string promoted = started("db");
  promoted.replace(promoted.find("_start_0"), 8, "_promote_0");
  promoted.replace(promoted.find("operation=\"start\""), 17, "operation=\"promote\"");
  const Plan plan = plan_of(
      cib(nv("stonith-enabled", "false"), dummy("a") + db + dummy("b"),
          R"(<rsc_location id="l0" rsc="a" node="n2" score="100"/><rsc_location id="l1" rsc="cl" node="n1" )"
          R"(score="100" role="Promoted"/><rsc_location id="l2" rsc="b" node="n2" score="100"/>)"
          R"(<rsc_order id="o1" first="a" then="cl"/>)"
          R"(<rsc_order id="o2" first="cl" first-action="promote" then="b" then-action="start"/>)",
          online("1", promoted + started("a")) + online("2", started("db") + started("b"))));
  EXPECT_TRUE(has_action(plan, "db_promote_0", "n1"));
  EXPECT_TRUE(has_action(plan, "b_stop_0", "n2"));
  EXPECT_TRUE(waits(plan, "b_start_0", "db_promote_0", "n1"));
}

// A clone that does not run has nothing to take down first.
TEST(Order, AStoppedCloneKeepsNothingWaitingForItsStopOrDemotion) {
  const std::string stops =
      "<meta_attributes id=\"m\">" + nv("target-role", "Stopped") + "</meta_attributes>";
  const std::string clone = "<clone id=\"cl\"><meta_attributes id=\"cl-m\">" + nv("promotable", "true") +
                            "</meta_attributes>" + dummy("db") + "</clone>";
  const std::string off = R"(<rsc_location id="l" rsc="cl" score="-INFINITY" node="n1"/>)";
  const auto order = [&](const char* first, const char* then) {
    return off + fmt::format(R"(<rsc_order id="o" first="cl" first-action="{}" then="b" then-action="{}" )"
                             R"(symmetrical="false"/>)",
                             first, then);
  };
  const std::string b = "<primitive id=\"b\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">";
  const std::string fencing = nv("stonith-enabled", "false");
  const Plan stop = plan_of(cib(fencing, clone + b + stops + "</primitive>", order("demote", "stop"),
                                online("1", stopped("db") + started("b"))));
  EXPECT_TRUE(has_action(stop, "b_stop_0", "n1"));
  const Plan start = plan_of(cib(fencing, clone + b + "</primitive>", order("stop", "start"),
                                 online("1", stopped("db") + stopped("b"))));
  EXPECT_TRUE(has_action(start, "b_start_0", "n1"));
}

// Of a group that is one of several the members, not the group's beginning, are waited for.
TEST(Order, WhatFollowsOneOfSeveralWaitsForAllOfAGroup) {
  const std::string group = "<group id=\"g\">" + dummy("x") + dummy("y") + "</group>";
  const std::string sets =
      R"(<rsc_order id="o"><resource_set id="s0" sequential="false" require-all="false"><resource_ref id="g"/>)"
      R"(</resource_set><resource_set id="s1"><resource_ref id="b"/></resource_set></rsc_order>)";
  const Plan of_sets =
      plan_of(cib(nv("stonith-enabled", "false"), group + dummy("b"), sets, online("1") + online("2")));
  EXPECT_TRUE(waits(of_sets, "b_start_0", "y_start_0", "n1") ||
              waits(of_sets, "b_start_0", "y_start_0", "n2"));
  const Plan of_clone = plan_of(
      cib(nv("stonith-enabled", "false"), "<clone id=\"cl\">" + group + "</clone>" + dummy("b"),
          R"(<rsc_order id="o" first="cl" then="b" require-all="false"/>)", online("1") + online("2")));
  EXPECT_TRUE(waits(of_clone, "b_start_0", "y:0_start_0", "n1") ||
              waits(of_clone, "b_start_0", "y:0_start_0", "n2"));
}

TEST(Colocation, WhatWaitsForAStartThatItForbidsDoesNotStart) {
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), dummy("r0") + dummy("r1") + dummy("r2") + dummy("r3"),
                  "<rsc_location id=\"l1\" rsc=\"r0\" node=\"n1\" score=\"-INFINITY\"/>"
                  "<rsc_location id=\"l2\" rsc=\"r0\" node=\"n2\" score=\"-INFINITY\"/>"
                  "<rsc_order id=\"o0\" first=\"r0\" then=\"r1\" kind=\"Mandatory\"/>"
                  "<rsc_colocation id=\"c1\" rsc=\"r2\" with-rsc=\"r1\" score=\"INFINITY\"/>"
                  "<rsc_order id=\"o2\" first=\"r2\" then=\"r3\" kind=\"Mandatory\"/>",
                  online("1") + online("2")));
  for (const auto& a : plan.graph.actions) EXPECT_NE(a.task, "start") << a.key;
}

// An interleaved clone too is kept from all instances of another clone or bundle, not from one of them.
TEST(Colocation, AClonesInstancesStayAwayFromAllOfAnother) {
  const std::string apart = R"(<rsc_colocation id="c" rsc="b" with-rsc="a" score="-INFINITY"/>)";
  const std::string b = "<clone id=\"b\"><meta_attributes id=\"b-m\">" + nv("interleave", "true") +
                        "</meta_attributes>" + dummy("y") + "</clone>";
  for (const std::string most : {"1", "2"}) {
    const std::string bundle = "<bundle id=\"a\"><podman image=\"i\" replicas=\"" + most + "\"/></bundle>";
    const std::string clone = "<clone id=\"a\"><meta_attributes id=\"a-m\">" + nv("clone-max", most) +
                              "</meta_attributes>" + dummy("x") + "</clone>";
    for (const std::string& a : {clone, bundle}) {
      const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), a + b, apart, online("1") + online("2")));
      std::multiset<std::string> nodes;
      for (const Action& action : plan.graph.actions)
        if (action.task == "start" && !action.node.empty()) nodes.insert(action.node);
      EXPECT_EQ(nodes, (std::multiset<std::string>{"n1", "n2"})) << a;
      EXPECT_EQ(has_action(plan, "y:0_start_0", "n1") || has_action(plan, "y:0_start_0", "n2"), most == "1");
    }
  }
}

}  // namespace
}  // namespace systole::pengine
