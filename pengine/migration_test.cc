// Live migrations: what may move live, what becomes of those half-done, and what follows from old ones.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "pengine/plan_fixtures.h"

namespace systole::pengine {
namespace {

std::string mobile(const std::string& id) {
  return "<primitive id=\"" + id +
         "\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"><meta_attributes id=\"" + id + "-m\">" +
         "<nvpair id=\"" + id + "-m1\" name=\"allow-migrate\" value=\"true\"/></meta_attributes></primitive>";
}

std::string history(const std::string& ops) {
  return R"(<lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">)" + ops + "</lrm_resource>";
}

struct Ended {
  int rc = 0, status = 0, call = 9, when = 900;
  std::string transition = "4:0:x";
};

// What the history of `vm` has of a task, which may be a half of its migration from n1 to n2.
std::string op(const char* task, const Ended& how = {}) {
  return fmt::format(R"(<lrm_rsc_op id="vm_{0}_0" operation_key="vm_{0}_0" operation="{0}" call-id="{1}" )"
                     R"(last-rc-change="{2}" transition-key="{1}:{3}" transition-magic="{4}:{5};{1}:{3}" )"
                     R"(rc-code="{5}" op-status="{4}" interval="0" migrate_source="n1" migrate_target="n2" )"
                     R"(op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>)",
                     task, how.call, how.when, how.transition, how.status, how.rc);
}

// A virtual machine that would rather be elsewhere, while what it is ordered after restarts.
TEST(Migration, WhatFollowsARestartDoesNotMigrateLive) {
  const std::string vm = mobile("vm");
  const std::string clone = "<clone id=\"cl\">" + dummy("store") + "</clone>";
  const std::string group = "<group id=\"g\">" + vm + "</group>";
  const auto plan = [&](const std::string& resources, const std::string& then, const std::string& first) {
    return plan_of(
        cib(nv("stonith-enabled", "false"), dummy("a") + resources,
            R"(<rsc_location id="la" rsc="a" node="n2" score="100"/><rsc_location id="l" rsc=")" + then +
                R"(" node="n2" score="100"/><rsc_order id="o" first=")" + first + R"(" then=")" + then +
                R"("/><rsc_order id="oa" first="a" then="cl"/>)",
            online("1", started("a") + started("vm") + started("store")) + online("2", started("store"))));
  };
  for (const Plan& made :
       {plan(clone + vm, "vm", "cl"), plan(clone + group, "g", "cl"), plan(clone + group, "g", "a")}) {
    EXPECT_FALSE(has_action(made, "vm_migrate_to_0", "n1"));
    EXPECT_TRUE(has_action(made, "vm_start_0", "n2"));
    EXPECT_TRUE(waits(made, "a_stop_0", "vm_stop_0", "n1"));
  }
}

// It came from n2 and is on its way back there. n2 still has the migrate_to of the first journey.
TEST(Migration, OneBackToAnEarlierHostGoesOn) {
  const auto reversed = [](std::string entry) {
    const std::string_view forth = R"(migrate_source="n1" migrate_target="n2")";
    return entry.replace(entry.find(forth), forth.size(), R"(migrate_source="n2" migrate_target="n1")");
  };
  const Ended first{.call = 5, .when = 800, .transition = "2:0:x"};
  const std::string n1 = online("1", history(reversed(op("migrate_from", first)) + op("migrate_to")));
  const std::string n2 = online("2", history(reversed(op("migrate_to", first)) +
                                             op("stop", {.call = 6, .when = 801, .transition = "2:0:x"})));
  for (const std::string& status : {n1 + n2, n2 + n1}) {
    const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), mobile("vm"),
                                  R"(<rsc_location id="l" rsc="vm" node="n2" score="INFINITY"/>)", status));
    EXPECT_TRUE(waits(plan, "vm_stop_0", "vm_migrate_from_0", "n2"));
    EXPECT_TRUE(has_action(plan, "vm_stop_0", "n1"));
    EXPECT_FALSE(has_action(plan, "vm_stop_0", "n2"));
  }
}

// It has left n1, and n2 was lost before it had said whether it has arrived.
TEST(Migration, WhatMigratedToALostNodeIsStartedOnlyOnceThatIsFenced) {
  for (const int status : {-1, 0}) {
    SCOPED_TRACE(status < 0 ? "under way" : "failed");
    std::string lost =
        online("2", history(op("migrate_from",
                               status < 0 ? Ended{.rc = 193, .status = -1, .call = -1} : Ended{.rc = 1})));
    lost.replace(lost.find("in_ccm=\"true\" crmd=\"online\""), 27, "in_ccm=\"false\" crmd=\"offline\"");
    for (const bool quorate : {false, true}) {
      std::string document = cib(nv("no-quorum-policy", "freeze"),
                                 dummy("vm") + R"(<primitive id="f" class="stonith" type="x"/>)", "",
                                 online("1", history(op("migrate_to"))) + lost);
      if (!quorate) document.replace(document.find("have-quorum=\"1\""), 15, "have-quorum=\"0\"");
      const Plan plan = plan_of(document);
      EXPECT_EQ(has_action(plan, "vm_start_0", "n1"), quorate);
      EXPECT_EQ(plan.fence.size(), quorate ? 1U : 0U);
      EXPECT_EQ(waits(plan, "vm_start_0", "stonith-n2-reboot", "n2"), quorate);
    }
  }
}

// The clock was set back after a migration to n2, which then died: what has long been started anew on n1 is
// nowhere else, whoever is the DC now.
TEST(Migration, AnEndedMigrationDoesNotComeBackWithTheClock) {
  for (const std::string dc : {"x", "y"}) {
    const Ended later{.call = 59, .when = 500, .transition = "20:0:" + dc};
    const Plan plan = plan_of(
        cib(nv("stonith-enabled", "false"), dummy("vm"), "",
            online("1", history(op("migrate_to", {.call = 37, .transition = "7:0:x"}) + op("start", later))) +
                online("2", history(op("stop", {.call = 21, .when = 500, .transition = "20:0:" + dc})))));
    EXPECT_FALSE(has_action(plan, "vm_stop_0", "n2")) << dc;
    EXPECT_FALSE(has_action(plan, "vm_stop_0", "n1")) << dc;
  }
}

// All that is left of the migration is the stop on n1, which has been asked for by the last view's DC.
TEST(Migration, WhatHasArrivedRunsOnWhileItIsStoppedWhereItCameFrom) {
  const Ended asked{.rc = 193, .status = -1, .call = -1};
  const std::string monitor =
      R"(<lrm_rsc_op id="vm_monitor_10000" operation_key="vm_monitor_10000" operation="monitor" call-id="5" )"
      R"(transition-key="3:4:0:x" transition-magic="0:0;3:4:0:x" rc-code="0" op-status="0" interval="10000"/>)";
  for (const std::string& before : {std::string(), monitor}) {
    const Plan plan = plan_of(cib(nv("stonith-enabled", "false"), mobile("vm"), "",
                                  online("1", history(before + op("migrate_to") + op("stop", asked))) +
                                      online("2", history(op("migrate_from", {.call = 8})))));
    EXPECT_TRUE(has_action(plan, "vm_stop_0", "n1"));
    EXPECT_FALSE(has_action(plan, "vm_stop_0", "n2"));
    for (const char* node : {"n1", "n2"}) EXPECT_FALSE(has_action(plan, "vm_start_0", node)) << node;
  }
}

// Moved live, each would arrive before the other has left.
TEST(Migration, WhatMustNotMeetDoesNotChangePlacesLive) {
  const std::string there = online("1", started("a")) + online("2", started("b"));
  const std::string prefers = "<rsc_location id=\"l\" rsc=\"a\" node=\"n2\" score=\"100\"/>";
  const std::string apart = "<rsc_colocation id=\"c\" rsc=\"a\" with-rsc=\"b\" score=\"-INFINITY\"/>";
  const std::string fencing = nv("stonith-enabled", "false");
  const Plan alone = plan_of(cib(fencing, mobile("a") + mobile("b"), prefers, there));
  EXPECT_TRUE(has_action(alone, "a_migrate_to_0", "n1"));
  const Plan both = plan_of(cib(fencing, mobile("a") + mobile("b"), prefers + apart, there));
  EXPECT_FALSE(has_action(both, "a_migrate_to_0", "n1"));
  EXPECT_TRUE(has_action(both, "a_start_0", "n2"));
  EXPECT_TRUE(has_action(both, "b_start_0", "n1"));
}

// Half-way to n2, and what it is ordered after restarts. Some agents bring it up there with the first half
// already.
TEST(Migration, HalfDoneIsGivenUpForARestartOfWhatItFollows) {
  const std::string failed =
      R"(<lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" call-id="7" )"
      R"(transition-key="3:4:0:x" transition-magic="0:1;3:4:0:x" rc-code="1" op-status="0" interval="10000"/>)";
  std::string a = started("a");
  a.insert(a.find("</lrm_resource>"), failed);
  const std::string left = history(op("migrate_to"));
  for (const bool fails : {true, false})
    for (const std::string& follows : {dummy("b"), "<group id=\"g\">" + dummy("b") + "</group>"}) {
      const std::string first = follows.starts_with("<group") ? "g" : "b";
      SCOPED_TRACE(first);
      const Plan plan = plan_of(
          cib(nv("stonith-enabled", "false"), dummy("a") + follows + mobile("vm"),
              fmt::format(R"(<rsc_location id="l" rsc="vm" node="n2" score="100"/>)"
                          R"(<rsc_location id="la" rsc="a" node="n1" score="100"/>)"
                          R"(<rsc_location id="lb" rsc="b" node="n1" score="100"/>)"
                          R"(<rsc_order id="oa" first="a" then="{0}"/>)"
                          R"(<rsc_order id="ob" first="{0}" then="vm"/>)",
                          first),
              online("1", (fails ? a : started("a")) + started("b") + left) + online("2", stopped("vm"))));
      EXPECT_EQ(has_action(plan, "vm_migrate_from_0", "n2"), !fails);
      EXPECT_EQ(has_action(plan, "vm_stop_0", "n2"), fails);
      EXPECT_EQ(has_action(plan, "b_stop_0", "n1"), fails);
      for (const char* side : {"n1", "n2"}) {
        EXPECT_EQ(waits(plan, "b_stop_0", "vm_stop_0", side), fails) << side;
        EXPECT_EQ(waits(plan, "vm_start_0", "vm_stop_0", side), fails || side == std::string("n1")) << side;
      }
    }
}

std::int64_t stamp_of(const Plan& plan, const std::string& key) {
  const auto found = std::ranges::find(plan.graph.actions, key, &Action::key);
  return found == plan.graph.actions.end() ? -1 : found->earliest_stamp;
}

// This DC's clock shows 1000. By that the stop would stay older than the migration, and be done in every
// plan.
TEST(Migration, AStopAtItsTargetEndsItThoughTheLastDcsClockWasAhead) {
  const auto plan = [](std::int64_t stopped_at) {
    return plan_of(cib(
        nv("stonith-enabled", "false") + nv("stop-all-resources", "true"), mobile("vm"), "",
        online("1", history(op("migrate_to", {.when = 9000}) + op("stop", {.call = 10, .when = 9000}))) +
            online("2", history(op("stop", {.when = static_cast<int>(stopped_at), .transition = "1:0:y"})))));
  };
  const Plan first = plan(900);
  ASSERT_TRUE(has_action(first, "vm_stop_0", "n2"));
  EXPECT_FALSE(has_action(plan(stamp_of(first, "vm_stop_0")), "vm_stop_0", "n2"));
}

// Else, were it broken off, the old stop would say that nothing has arrived.
TEST(Migration, ItIsLaterThanAnOldStopAtItsTargetThoughTheLastDcsClockWasAhead) {
  const Plan plan =
      plan_of(cib(nv("stonith-enabled", "false"), mobile("vm"),
                  R"(<rsc_location id="l" rsc="vm" node="n2" score="100"/>)",
                  online("1", started("vm")) + online("2", history(op("stop", {.when = 9000})))));
  EXPECT_EQ(stamp_of(plan, "vm_migrate_to_0"), 9001);
}

}  // namespace
}  // namespace systole::pengine
