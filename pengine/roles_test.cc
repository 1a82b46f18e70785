// Instances of promotable clones between two roles: where the change is blocked, or half done.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "pengine/plan_fixtures.h"

namespace systole::pengine {
namespace {

using Steps = std::set<std::string>;

constexpr int kUnpromotedMs = 4000, kPromotedMs = 3000;  // Intervals of the two monitors.

// With a record of the monitor, from the plan that brought the instance into its role.
std::string watched(std::string history, int interval_ms) {
  return history.insert(
      history.find("</lrm_resource>"),
      fmt::format(
          R"(<lrm_rsc_op id="db_monitor_{0}" operation_key="db_monitor_{0}" operation="monitor" )"
          R"(call-id="6" transition-key="2:1:{1}:x" transition-magic="0:{1};2:1:{1}:x" rc-code="{1}" )"
          R"(op-status="0" interval="{0}" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>)",
          interval_ms, interval_ms == kPromotedMs ? 8 : 0));
}

// The one instance of `db` is on n1, and is to have `role`. Its task `blocked` follows what can start
// nowhere.
Plan plan_for(const std::string& role, const std::string& blocked, const std::string& history) {
  const std::string clone = fmt::format(
      R"(<clone id="cl"><meta_attributes id="m">{}</meta_attributes>)"
      R"(<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"><operations>)"
      R"(<op id="u" name="monitor" interval="{}ms"/><op id="v" name="monitor" interval="{}ms" role="Promoted"/>)"
      R"(</operations></primitive></clone>)",
      nv("promotable", "true") + nv("clone-max", "1") + nv("target-role", role), kUnpromotedMs, kPromotedMs);
  std::string constraints =
      R"(<rsc_location id="l" rsc="cl"><rule id="lr" role="Promoted" score="5">)"
      R"(<expression id="le" attribute="#uname" operation="defined"/></rule></rsc_location>)"
      R"(<rsc_location id="l1" rsc="a" node="n1" score="-INFINITY"/>)"
      R"(<rsc_location id="l2" rsc="a" node="n2" score="-INFINITY"/>)";
  if (!blocked.empty())
    constraints +=
        R"(<rsc_order id="o" first="a" first-action="start" then="cl" then-action=")" + blocked + "\"/>";
  return plan_of(cib(nv("stonith-enabled", "false"), dummy("a") + clone, constraints,
                     online("1", stopped("a") + history) + online("2", stopped("a") + stopped("db"))));
}

Steps steps_of(const Plan& plan) {
  Steps steps;
  for (const Action& a : plan.graph.actions)
    if (a.kind == Action::Kind::kResource) steps.insert(a.task == "cancel" ? "cancel " + a.key : a.key);
  return steps;
}

TEST(Roles, APromotionChangesTheMonitor) {
  EXPECT_EQ(steps_of(plan_for("Started", "", watched(started("db"), kUnpromotedMs))),
            (Steps{"cancel db_monitor_4000", "db_promote_0", "db_monitor_3000"}));
}

TEST(Roles, WhatCannotBePromotedIsMonitoredUnpromoted) {
  EXPECT_EQ(steps_of(plan_for("Started", "promote", watched(started("db"), kUnpromotedMs))), Steps{});
  EXPECT_EQ(steps_of(plan_for("Started", "promote", started("db"))), Steps{"db_monitor_4000"});
  const Plan plan = plan_for("Started", "promote", stopped("db"));
  EXPECT_EQ(steps_of(plan), (Steps{"db_start_0", "db_monitor_4000"}));
  EXPECT_TRUE(waits(plan, "db_monitor_4000", "db_start_0", "n1"));
}

TEST(Roles, WhatCannotBeDemotedIsMonitoredPromoted) {
  EXPECT_EQ(steps_of(plan_for("Unpromoted", "demote", watched(started("db"), kPromotedMs))), Steps{});
}

TEST(Roles, WhatCannotStartIsNotMonitored) {
  EXPECT_EQ(steps_of(plan_for("Started", "start", stopped("db"))), Steps{});
}

// A demotion would come after the stop, and hide it from the next plan.
TEST(Roles, WhatIsBeingStoppedIsNotDemotedAgain) {
  EXPECT_EQ(steps_of(plan_for("Started", "", watched(under_way("db", "stop"), kPromotedMs))),
            (Steps{"db_stop_0", "db_start_0", "db_promote_0", "db_monitor_3000"}));
}

TEST(Roles, OrdersApplyToTheDemotionInACloneThatIsNoLongerPromotable) {
  const std::string resources = R"(<clone id="cl">)" + dummy("db") + "</clone>" + dummy("a");
  const std::string constraints =
      R"(<rsc_order id="o" first="cl" first-action="promote" then="a" then-action="start"/>)"
      R"(<rsc_location id="l" rsc="a" node="n1" score="-INFINITY"/>)";
  const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), resources, constraints,
                                online("1", started("a") + watched(started("db"), kPromotedMs)) +
                                    online("2", stopped("a") + started("db"))));
  EXPECT_TRUE(waits(plan, "db_demote_0", "a_stop_0", "n1"));
}

}  // namespace
}  // namespace systole::pengine
