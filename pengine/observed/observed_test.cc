// The rules of docs/design/scheduler.md, "Observed state".
#include "pengine/observed/cases.h"

namespace systole::pengine::engine {
namespace {

class Observing : public ClusterCase {
 protected:
  Observing() { resources_ = primitive("a", monitor()); }
  static std::string monitor(const std::string& more = "") {
    return op(R"(name="monitor" interval="10" )" + more);
  }
  void fail_monitor(const std::string& name = "a") {
    ran(name, "n1", "monitor", {.rc = 7, .interval = 10'000});
  }
  void count_failure() {
    attributes_["n1"] = {{"fail-count-a#monitor_10000", "2"}, {"last-failure-a#monitor_10000", "900"}};
  }
  void migrate(const char* half, Result how) {
    how.more = R"(migrate_source="n1" migrate_target="n2")";
    ran("a", half == std::string("migrate_to") ? "n1" : "n2", half, how);
  }
};

TEST_F(Observing, WhoIsExpectedAndMissingIsUnclean) {
  const struct {
    const char* membership;
    bool online, unclean, pending;
  } rows[] = {{kUp, true, false, false},
              {kLost, false, true, false},
              {kGone, false, false, false},
              {"", false, true, false},
              {R"(in_ccm="true" crmd="offline" join="down" expected="member")", true, true, false},
              {R"(in_ccm="true" crmd="online" join="banned" expected="down")", true, true, false},
              {R"(in_ccm="990" crmd="0" join="down" expected="down")", true, false, true},
              {R"(in_ccm="900" crmd="0" join="down" expected="down")", true, true, false}};
  properties_ = {{"node-pending-timeout", "60"}};
  for (const auto& row : rows) {
    membership_["n2"] = row.membership;
    read();
    const NodeState& n2 = node_state("n2");
    EXPECT_EQ(std::tuple(n2.online, n2.unclean, n2.pending), std::tuple(row.online, row.unclean, row.pending))
        << row.membership;
  }
}

TEST_F(Observing, TheFirstStateThatFitsANodeGivesItsVerdict) {
  const struct {
    const char *membership, *attribute, *with_fencing, *without_fencing;
  } rows[] = {
      {kLost, "shutdown", "unclean: it was lost while it shut down, and a may be active there", "offline"},
      {kGone, "shutdown", "offline", "offline"},
      {kUp, "shutdown", "online", "online"},
      {kGone, "terminate", "offline", "offline"},
      {kUp, "terminate", "unclean: its attribute terminate is set", "online"},
      {R"(in_ccm="true" crmd="online" join="banned" expected="member")", "",
       "unclean: it was refused when it tried to join", "offline"},
      {kLost, "", "unclean: it left the cluster unexpectedly", "offline"},
      {R"(in_ccm="true" crmd="offline" join="down" expected="member")", "",
       "unclean: its cluster daemon ended unexpectedly", "unclean: its cluster daemon ended unexpectedly"},
      {R"(in_ccm="true" crmd="online" expected="member")", "", "unclean: it is unknown whether it has joined",
       "offline"},
      {R"(in_ccm="true" crmd="online" join="pending" expected="member")", "", "pending", "offline"},
      {R"(in_ccm="true" crmd="online" join="member" expected="down")", "", "pending", "online"}};
  const auto verdict = [this](const char* fencing) -> std::string {
    properties_ = {{"stonith-enabled", fencing}};
    read();
    const NodeState& n2 = node_state("n2");
    if (n2.unclean) return "unclean: " + n2.fence_reason;
    if (n2.pending) return "pending";
    return n2.online ? "online" : "offline";
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(fmt::format("{} {}", row.membership, row.attribute));
    membership_["n2"] = row.membership;
    attributes_["n2"] = {{row.attribute, "1"}};
    EXPECT_EQ(verdict("true"), row.with_fencing);
    EXPECT_EQ(verdict("false"), row.without_fencing);
  }
}

TEST_F(Observing, ANodeThatHasLeftWithABlockedResourceIsUnclean) {
  attributes_["n1"] = {{"shutdown", "950"}};
  for (const std::string task : {"stop", "monitor"}) {
    resources_ = primitive("a", op(fmt::format(R"(name="{}" interval="0" on-fail="block")", task)));
    history_.clear();
    ran("a", "n1", task.c_str(), {.rc = 1});
    membership_["n1"] = kUp;
    read();
    EXPECT_FALSE(node_state("n1").unclean) << task;
    membership_["n1"] = kGone;
    read();
    EXPECT_EQ(node_state("n1").fence_reason, "a may still be active there") << task;
  }
}

TEST_F(Observing, WhatIsActiveOnAnOfflineNodeHasItFencedOrIsForgotten) {
  membership_["n2"] = kGone;
  ran("a", "n2", "start");
  read();
  EXPECT_EQ(node_state("n2").fence_reason, "a may still be active there");
  properties_ = {{"stonith-enabled", "false"}};
  read();
  EXPECT_FALSE(node_state("n2").unclean);
  EXPECT_EQ(active("a"), "");
}

TEST_F(Observing, WhatIsUnderWayCountsAsActive) {
  for (const char* task : {"start", "stop"}) {
    history_.clear();
    ran("a", "n1", task, {.rc = 193, .status = -1});
    read();
    ASSERT_EQ(active("a"), "n1");
    EXPECT_EQ(state("a").active[0].pending, task_from(task));
    EXPECT_FALSE(state("a").known.contains(node("n2")));
  }
}

TEST_F(Observing, WhatWasUnderWayInAnEarlierTransitionIsOver) {
  ran("a", "n1", "start", {.rc = 193, .status = -1, .time = 0, .transition = 1});
  ran("a", "n1", "stop", {.time = 0, .transition = 2});
  read();
  EXPECT_EQ(active("a"), "");
}

TEST_F(Observing, TheExitCodeSaysHowFarAFailureReaches) {
  const struct {
    const char* task;
    int rc;
    bool failed;
    const char* banned;
  } rows[] = {{"start", 1, true, ""},    {"start", 5, true, "n1"},  {"start", 6, true, "all"},
              {"start", 190, false, ""}, {"monitor", 0, false, ""}, {"monitor", 5, false, "n1"},
              {"monitor", 4, true, "n1"}};
  for (const auto& row : rows) {
    SCOPED_TRACE(fmt::format("{} {}", row.task, row.rc));
    history_.clear();
    ran("a", "n1", row.task, {.rc = row.rc});
    const Configuration& config = read();
    const std::vector<Ban>& bans = state("a").bans;
    EXPECT_EQ(state("a").failed, row.failed);
    EXPECT_EQ(bans.empty() ? "" : bans[0].node ? config[bans[0].node].name : "all", row.banned);
  }
}

TEST_F(Observing, ARestartEndsAFailureUnlessThePolicyIsGraver) {
  fail_monitor();
  ran("a", "n1", "start");
  for (const std::string policy : {"restart", "block", "stop", "standby", "fence"}) {
    resources_ = primitive("a", monitor("on-fail=\"" + policy + "\""));
    read();
    EXPECT_EQ(state("a").failed, policy != "restart" && policy != "block") << policy;
    EXPECT_EQ(state("a").ceiling == Role::kStopped, policy == "stop");
    EXPECT_EQ(node_state("n1").standby_on_fail, policy == "standby");
    EXPECT_EQ(node_state("n1").unclean, policy == "fence");
  }
}

TEST_F(Observing, OnFailStopHoldsForAllInstancesOfAnAnonymousClone) {
  resources_ = clone(primitive("a", monitor(R"(on-fail="stop")")), {{"clone-max", "2"}});
  fail_monitor();
  ran("a", "n1", "stop");
  ran("a", "n2", "start");
  read();
  EXPECT_EQ(state("a:0").ceiling, Role::kStopped);
  EXPECT_EQ(state("a:1").ceiling, Role::kStopped);
}

TEST_F(Observing, OnlyTheSameMonitorEndsItsFailure) {
  fail_monitor();
  ran("a", "n1", "monitor", {.interval = 20'000});
  read();
  EXPECT_TRUE(state("a").failed);
  ran("a", "n1", "monitor", {.interval = 10'000});
  read();
  EXPECT_FALSE(state("a").failed);
}

TEST_F(Observing, AFailedPromotionIsNotRepeatedNorAFailedDemotion) {
  resources_ = clone(primitive("a"), {{"promotable", "true"}});
  ran("a", "n1", "promote", {.rc = 1});
  ran("a", "n2", "demote", {.rc = 1});
  read();
  EXPECT_EQ(std::pair(state("a:0").role, state("a:0").ceiling),
            std::pair(Role::kPromoted, Role::kUnpromoted));
  EXPECT_EQ(std::pair(state("a:1").role, state("a:1").recovery),
            std::pair(Role::kUnpromoted, Recovery::kRestart));
}

TEST_F(Observing, AFailedStopOnALostNodeIsLeftToFencing) {
  resources_ = primitive("a", op(R"(name="stop" interval="0" on-fail="block")"));
  ran("a", "n1", "stop", {.rc = 1});
  read();
  EXPECT_EQ(state("a").block, Block::kFailure);
  membership_["n1"] = kLost;
  read();
  EXPECT_EQ(state("a").block, Block::kNone);
  EXPECT_EQ(active("a"), "n1");
  EXPECT_EQ(cluster_.observed.failures.size(), 1U);
}

TEST_F(Observing, WhatIsUnmanagedHasNotFailedByBeingStopped) {
  resources_ = primitive("a", meta({{"is-managed", "false"}}));
  ran("a", "n1", "stop", {.rc = 7});
  read();
  EXPECT_FALSE(node_state("n1").unclean);
  EXPECT_EQ(active("a"), "");
}

TEST_F(Observing, ALocationOfWhatIsInACloneIsOnlyAWarning) {
  resources_ = clone(primitive("a"));
  constraints_ = R"(<rsc_location id="l" rsc="a" node="n1" score="1"/>)";
  read();
  ASSERT_EQ(cluster_.config.problems.size(), 1U) << problems();
  EXPECT_EQ(cluster_.config.problems.front().severity, Problem::Severity::kWarning);
}

TEST_F(Observing, FailuresExpireUnlessTheyBlock) {
  ran("a", "n1", "start");
  fail_monitor();
  count_failure();
  resources_ = primitive("a", meta({{"failure-timeout", "200"}}) + monitor());
  read();
  EXPECT_EQ(state("a").fail_count(node("n1")), 2);
  EXPECT_EQ(cluster_.observed.recheck_by, WallTime(Seconds(1101)));
  for (const bool block : {false, true}) {
    resources_ =
        primitive("a", meta({{"failure-timeout", "50"}}) + monitor(block ? R"(on-fail="block")" : ""));
    read();
    EXPECT_EQ(state("a").failed, block);
    EXPECT_EQ(cluster_.observed.cleanups.empty(), block);
  }
}

TEST_F(Observing, TheCountOfAFailureThatBlocksOutlastsALaterStop) {
  resources_ = primitive("a", meta({{"failure-timeout", "50"}}) + monitor(R"(on-fail="block")"));
  fail_monitor();
  ran("a", "n1", "stop");
  count_failure();
  read();
  EXPECT_EQ(state("a").fail_count(node("n1")), 2);
  EXPECT_TRUE(cluster_.observed.cleanups.empty());
}

TEST_F(Observing, NewParametersClearOnlyWhatCountsAgainstANodeThatStays) {
  resources_ = primitive("a", set("instance_attributes", {{"x", "1"}}) + monitor());
  const struct {
    int rc, interval;
    const char* attribute;
    bool cleared;
  } rows[] = {{1, 10'000, "fail-count-a#monitor_10000", true},
              {1, 10'000, "other", false},
              {6, 0, "other", true},
              {0, 0, "other", false},
              {6, 0, "shutdown", false}};
  for (const auto& row : rows) {
    history_.clear();
    ran("a", "n1", "monitor", {.rc = row.rc, .interval = row.interval, .expected = row.interval > 0 ? 0 : 7});
    std::string& entry = history_["n1"]["a"];
    entry.insert(entry.find(R"(" operation)"), "_last_failure_0");
    attributes_["n1"] = {{row.attribute, "1"}};
    read();
    EXPECT_EQ(cluster_.observed.cleanups.size(), row.cleared ? 1U : 0U) << row.rc << " " << row.attribute;
  }
}

TEST_F(Observing, AnAnonymousCloneIsCleanedUpAlsoWhereItHasNoInstance) {
  resources_ = clone(primitive("a", meta({{"failure-timeout", "50"}})), {{"clone-max", "1"}});
  ran("a", "n1", "start");
  ran("a", "n2", "stop");
  attributes_["n2"] = {{"fail-count-a#start_0", "1"}, {"last-failure-a#start_0", "900"}};
  read();
  ASSERT_EQ(cluster_.observed.cleanups.size(), 1U);
  EXPECT_EQ(cluster_.observed.cleanups[0].node, node("n2"));
}

TEST_F(Observing, AMaskedPasswordIsNoChangeIfTheOtherParametersAreTheSame) {
  const std::string secure =
      fmt::format(R"(op-secure-params=" passwd " op-secure-digest="{}")", digest({{"ip", "a"}}));
  ran("a", "n1", "start", {.more = secure});
  ran("a", "n1", "monitor", {.interval = 10'000, .more = secure});
  const struct {
    const char *ip, *password;
    bool changed;
  } rows[] = {{"a", "****", false}, {"b", "****", true}, {"a", "real", true}};
  for (const auto& row : rows) {
    resources_ =
        primitive("a", set("instance_attributes", {{"ip", row.ip}, {"passwd", row.password}}) + monitor());
    read();
    EXPECT_EQ(state("a").active.at(0).change != Change::kNone, row.changed) << row.ip << row.password;
    EXPECT_EQ(state("a").recurring.at(0).changed, row.changed) << row.ip << row.password;
  }
}

TEST_F(Observing, NewParametersRestartOrReloadAndClearFailures) {
  resources_ = primitive("a", set("instance_attributes", {{"x", "1"}}));
  count_failure();
  for (const std::string needs_restart : {"x", "y"}) {
    history_.clear();
    ran("a", "n1", "start",
        {.more = "op-force-restart=\" " + needs_restart + " \" op-restart-digest=\"" + digest({}) + "\""});
    read();
    EXPECT_EQ(state("a").active.at(0).change, needs_restart == "x" ? Change::kRestart : Change::kReload);
    EXPECT_EQ(cluster_.observed.cleanups.at(0).kind, Cleanup::Kind::kFailures);
  }
}

TEST_F(Observing, EntriesFromBeforeAFailureWithThePresentParametersDoNotClearIt) {
  attributes_["n1"] = {{"fail-count-a#start_0", "1"}, {"last-failure-a#start_0", "900"}};
  // The old monitor has other parameters, or is no longer configured.
  for (const std::string& operations : {monitor(), std::string()}) {
    resources_ = clone(primitive("a", set("instance_attributes", {{"x", "1"}}) + operations),
                       {{"promotable", "true"}});
    for (const std::string task : {"start", "promote", "demote", "stop"}) {
      for (const bool present : {true, false}) {
        properties_ = {{"stonith-enabled", "false"}};
        history_.clear();
        ran("a", "n1", "migrate_from");
        ran("a", "n1", "monitor", {.rc = 8, .interval = 10'000, .expected = 8});
        history_["n1"]["a"] += fmt::format(
            R"(<lrm_rsc_op id="a_last_failure_0" operation="{}" call-id="999" rc-code="1" op-status="0" )"
            R"(interval="0" transition-key="1:2:0:dc" op-digest="{}"/>)",
            task, present ? digest({{"x", "1"}}) : digest({}));
        read();
        EXPECT_EQ(cluster_.observed.cleanups.empty(), present) << task << operations;
      }
    }
  }
}

TEST_F(Observing, AFormerPrimaryIsPromotedAfterAFailedReloadButNotAfterAFailedStart) {
  resources_ = clone(primitive("a", monitor()), {{"promotable", "true"}});
  for (const bool reload : {false, true}) {
    history_.clear();
    ran("a", "n1", "monitor", {.rc = 8, .interval = 10'000, .expected = 8});
    ran("a", "n1", "start", {.rc = 1, .more = reload ? R"(failed-reload="true")" : ""});
    read();
    EXPECT_EQ(state("a:0").active.at(0).role, reload ? Role::kPromoted : Role::kUnpromoted);
  }
}

TEST_F(Observing, TheReloadOfAPromotedInstanceOutdatesItsMigration) {
  resources_ = clone(primitive("a", set("instance_attributes", {{"x", "1"}})), {{"promotable", "true"}});
  AttributeMap configured;
  configured["x"] = "1";
  ran("a", "n1", "migrate_from");
  ran("a", "n1", "promote", {.more = "op-started-digest=\"" + digest(configured) + "\""});
  read();
  EXPECT_EQ(state("a:0").active.at(0).change, Change::kNone);
}

TEST_F(Observing, AChangeOfRoleDoesNotHideNewParameters) {
  resources_ = clone(primitive("a", set("instance_attributes", {{"x", "1"}})), {{"promotable", "true"}});
  AttributeMap configured;
  configured["x"] = "1";
  const std::tuple<const char*, std::string, Change> cases[] = {
      {"demote", digest({}), Change::kRestart},
      {"promote", digest({}), Change::kRestart},
      {"demote", digest(configured), Change::kNone},
      {"promote", digest(configured), Change::kNone},
      {"demote", "", Change::kNone}};
  for (const auto& [task, started, change] : cases) {
    history_.clear();
    ran("a", "n1", task, {.more = "op-started-digest=\"" + started + "\""});
    read();
    EXPECT_EQ(state("a:0").active.at(0).change, change) << task << " " << started;
  }
}

TEST_F(Observing, AnotherAgentOrTimeoutIsAChangeToo) {
  ran("a", "n1", "start");
  ran("a", "n1", "monitor", {.interval = 10'000});
  resources_ = primitive("a", monitor(R"(timeout="21")"));
  read();
  EXPECT_EQ(state("a").active.at(0).change, Change::kNone);
  EXPECT_TRUE(state("a").recurring.at(0).changed);
  resources_ = primitive("a", "", R"(class="ocf" provider="pacemaker" type="Other")");
  read();
  EXPECT_EQ(state("a").active.at(0).change, Change::kRestart);
  EXPECT_TRUE(state("a").recurring.at(0).removed);
  EXPECT_EQ(cluster_.observed.cleanups.at(0).kind, Cleanup::Kind::kHistory);
}

TEST_F(Observing, AMigrationIsOnBothNodesUntilItArrives) {
  ran("a", "n2", "stop");
  migrate("migrate_to", {.transition = 2});
  read();
  EXPECT_EQ(active("a"), "n2 n1");
  EXPECT_TRUE(state("a").migration);
  migrate("migrate_from", {.time = 800, .transition = 2});
  read();
  EXPECT_EQ(active("a"), "n2");
  EXPECT_EQ(state("a").left_behind, std::vector{node("n1")});
}

TEST_F(Observing, WhatHasLeftForANodeThatIsGoneIsRecovered) {
  ran("a", "n1", "start");
  migrate("migrate_to", {.transition = 2});
  membership_["n2"] = kGone;
  read();
  EXPECT_EQ(active("a"), "n1");
  EXPECT_EQ(state("a").recovery, Recovery::kRestart);
}

TEST_F(Observing, AFailedMigrationMayHaveArrivedUnlessTheTargetWasStoppedSince) {
  ran("a", "n2", "stop", {.time = 950});
  migrate("migrate_to", {.rc = 1, .transition = 2});
  read();
  EXPECT_EQ(active("a"), "n2 n1");
  EXPECT_FALSE(state("a").migration);
  ran("a", "n2", "stop", {.time = 100, .transition = 3});
  read();
  EXPECT_EQ(active("a"), "n1");
}

TEST_F(Observing, AnonymousInstancesAreTakenInOrderAndShareWhatIsKnown) {
  resources_ = clone(primitive("a"), {{"clone-max", "1"}});
  ran("a", "n1", "monitor", {.rc = 5});
  ran("a:7", "n2", "start");
  ran("a", "n3", "start");
  ran("gone", "n3", "start");
  const Configuration& config = read();
  EXPECT_EQ(active("a:0") + active("a:1"), "n2n3");
  EXPECT_EQ(state("a:0").history_id, "a:7");
  EXPECT_TRUE(config[id("a:1")].removed && config[id("gone")].removed);
  EXPECT_TRUE(state("a:1").known.contains(node("n1")));
  EXPECT_EQ(state("a:1").bans.size(), 1U);
}

TEST_F(Observing, ARemoteNodeIsAsGoodAsItsConnection) {
  resources_ += primitive("far", monitor(), kRemote);
  membership_["far"] = R"(remote_node="true")";
  ran("a", "far", "start");
  read();
  EXPECT_TRUE(node_state("far").out_of_touch && !node_state("far").unclean);
  ran("far", "n1", "start");
  read();
  EXPECT_TRUE(node_state("far").online);
  fail_monitor("far");
  read();
  EXPECT_EQ(node_state("far").fence_reason, "its connection failed");
}

TEST_F(Observing, AGuestIsRecoveredWithItsContainer) {
  resources_ = primitive("vm", meta({{"remote-node", "far"}}));
  ran("vm", "n1", "start");
  ran("far", "n1", "start", {.rc = 1});
  read();
  EXPECT_TRUE(node_state("far").unclean);
  EXPECT_EQ(state("vm").recovery, Recovery::kRestart);
}

TEST_F(Observing, MaintenanceDuplicatesAndLostTicketsHoldAResource) {
  ran("a", "n1", "start");
  attributes_["n1"] = {{"maintenance", "true"}};
  read();
  EXPECT_FALSE(state("a").managed);
  attributes_.clear();
  constraints_ = R"(<rsc_ticket id="t" rsc="a" ticket="T" loss-policy="freeze"/>)";
  read();
  EXPECT_EQ(state("a").block, Block::kTicket);
  constraints_ = R"(<rsc_ticket id="t" rsc="a" ticket="T" loss-policy="fence"/>)";
  read();
  EXPECT_EQ(node_state("n1").cause.kind, FenceCause::Kind::kTicketLost);
  resources_ = primitive("a", meta({{"multiple-active", "block"}}));
  ran("a", "n2", "start");
  read();
  EXPECT_EQ(state("a").block, Block::kMultipleActive);
}

}  // namespace
}  // namespace systole::pengine::engine
