// The decisions of a roll.
#include <gmock/gmock.h>

#include "admin/findings/host/drbd.h"
#include "admin/findings/readiness.h"
#include "admin/operations/roll/roll_plan.h"
#include "admin/operations/roll/roll_step.h"

namespace systole::crm::roll {
namespace {

using testing::HasSubstr;
using Grade = cli::Finding::Grade;

Facts in_phase(Phase phase) {
  const bool holds = phase != Phase::kChecking && phase != Phase::kSyncing;
  return {.record = {.id = "r", .nodes = {"n1", "n2"}, .phase = phase, .limit = 600, .holds_standby = holds},
          .may_write = true,
          .standing = holds ? Standing::kHeld : Standing::kOnline,
          .is_empty = holds};
}
cli::Finding found(cli::Finding::Kind kind) { return {Grade::kWrong, "resource", "the cause", "", kind}; }

TEST(Roll, ANodeLeavesOnlyWhileNothingObjects) {
  const Facts ready = in_phase(Phase::kAway);
  EXPECT_EQ(next_step(ready).kind, Step::Kind::kLeave);
  const std::function<void(Facts&)> obstacles[] = {
      [](Facts& f) { f.may_write = false; },
      [](Facts& f) { f.is_empty = false; },
      [](Facts& f) { f.standing = Standing::kOnline; },
      [](Facts& f) { f.record.halted = "why"; },
      [](Facts& f) { f.failure = "status 1"; },
      [](Facts& f) { f.work_done = true; },
      [](Facts& f) { f.objections = {found(cli::Finding::Kind::kBusy)}; },
      [](Facts& f) { f.objections = {found(cli::Finding::Kind::kNodeAbsent)}; },
      [](Facts& f) { f.absence = {found(cli::Finding::Kind::kNoTakeover)}; }};
  for (const auto& obstruct : obstacles) {
    Facts facts = ready;
    obstruct(facts);
    EXPECT_NE(next_step(facts).kind, Step::Kind::kLeave) << &obstruct - obstacles;
  }
}

TEST(Roll, AServiceThatIsDownEndsTheStandbyEvenOfAHaltedRoll) {
  for (const Phase phase : {Phase::kEmptying, Phase::kAway, Phase::kFailed}) {
    for (const char* halted : {"", "the command has failed"}) {
      Facts facts = in_phase(phase);
      facts.record.halted = halted;
      facts.objections = {found(cli::Finding::Kind::kNotRunning)};
      EXPECT_TRUE(next_step(facts).kind == Step::Kind::kWait || next_step(facts).record.holds_standby);
      facts.down_for = Seconds(3);
      const Step step = next_step(facts);
      EXPECT_EQ(step.kind, Step::Kind::kWrite);
      EXPECT_FALSE(step.record.holds_standby);
      EXPECT_THAT(step.record.halted, HasSubstr("the cause"));
    }
  }
}

TEST(Roll, TheNextNodeWaitsForReplicasUpToTheLimit) {
  Facts facts = in_phase(Phase::kSyncing);
  facts.work_done = true;
  EXPECT_EQ(next_step(facts).record.turn, 1U);
  facts.objections =
      cli::drbd_findings("exists peer-device name:r0 replication:SyncTarget peer-disk:UpToDate\n");
  facts.waited = Seconds(599);
  EXPECT_THAT(next_step(facts).waits_for, HasSubstr("r0 is not in sync"));
  facts.waited = Seconds(600);
  EXPECT_THAT(next_step(facts).record.halted, HasSubstr("r0 is not in sync"));
  EXPECT_EQ(next_step(facts).record.turn, 0U);
}

TEST(Roll, AMomentsObjectionDoesNotEndALongStep) {
  Facts facts = in_phase(Phase::kEmptying);
  facts.waited = Seconds(300);
  facts.objections = {found(cli::Finding::Kind::kWritesWait)};
  EXPECT_EQ(next_step(facts).kind, Step::Kind::kWait);
  facts.objected_for = Seconds(60);
  EXPECT_THAT(next_step(facts).record.halted, HasSubstr("the cause"));
}

TEST(Roll, APersonsStandbyIsNeitherTakenNorEnded) {
  Facts facts = in_phase(Phase::kChecking);
  facts.standing = Standing::kPersons;
  EXPECT_FALSE(next_step(facts).record.holds_standby);
  facts = in_phase(Phase::kAway);
  facts.standing = Standing::kPersons;
  EXPECT_FALSE(next_step(facts).record.holds_standby);
  EXPECT_EQ(next_step(facts).record.halted, "");
  facts.standing = Standing::kOnline;
  EXPECT_THAT(next_step(facts).record.halted, HasSubstr("ended the standby"));
}

// The address prefers n1, and needs the attribute that the agent sets. That is 1 on n2.
cib::Document tracked_address(const char* agent, const char* value_on_n1) {
  const auto state = [](int node, const char* value) {
    return fmt::format(
        R"(<node_state id="{0}" uname="n{0}" in_ccm="true" crmd="online" join="member" expected="member">
        <transient_attributes id="{0}"><instance_attributes id="s{0}"><nvpair id="v{0}" name="up" value="{1}"/>
        </instance_attributes></transient_attributes></node_state>)",
        node, value);
  };
  const std::string xml = fmt::format(
      R"(<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1"><configuration><crm_config>
      <cluster_property_set id="p"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set>
      </crm_config><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
      <clone id="checks"><primitive id="check" class="ocf" provider="systole" type="{}">
      <instance_attributes id="i"><nvpair id="n" name="name" value="up"/></instance_attributes></primitive></clone>
      <primitive id="ip" class="ocf" provider="systole" type="Dummy"/></resources><constraints>
      <rsc_location id="prefers" rsc="ip" node="n1" score="100"/><rsc_location id="needs" rsc="ip">
      <rule id="r" score="-500"><expression id="e" attribute="up" operation="ne" value="1"/></rule></rsc_location>
      </constraints></configuration><status>{}{}</status></cib>)",
      agent, state(1, value_on_n1), state(2, "1"));
  return cib::Document::parse(xml).value();
}

TEST(Roll, ThePlanMovesNothingToANodeWhoseTrackerFindsAFault) {
  EXPECT_EQ(plan_turns(tracked_address("vrrp-track", "1"), {}, {}, {"n1"}).at(0).interruptions.size(), 2U);
  EXPECT_EQ(plan_turns(tracked_address("vrrp-track", "0"), {}, {}, {"n1"}).at(0).interruptions.size(), 0U);
}

TEST(Roll, TheNextNodeWaitsWhileANotifierListens) {
  EXPECT_EQ(plan_turns(tracked_address("vrrp-notify", "1"), {}, {}, {"n1"}).at(0).interruptions.size(), 2U);
  for (const bool listens : {true, false}) {
    cib::Document document = tracked_address("vrrp-notify", listens ? "0" : "1");
    Facts facts = in_phase(Phase::kSyncing);
    facts.work_done = true;
    facts.objections = cli::objections_of({}, document, {});
    facts.waited = facts.objected_for = Seconds(100);
    const Step step = next_step(facts);
    EXPECT_EQ(step.kind == Step::Kind::kWait, listens);
    EXPECT_EQ(step.waits_for.find("n1 is listening") != std::string::npos, listens);
  }
}

TEST(Drill, PlacesAreInDoubtOnlyWhileAPreemptDelayRuns) {
  for (const bool passed : {false, true}) {
    const auto outcome =
        pengine::what_if(tracked_address("vrrp-preempt", passed ? "1" : ""), {}, {"ip fails"});
    EXPECT_EQ(outcome.value().doubts.delay, !passed);
  }
}

}  // namespace
}  // namespace systole::crm::roll
