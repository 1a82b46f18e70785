// What a roll takes for proof, and what it does without one.
#include "admin/operations/roll/roll_proof.h"

#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "admin/operations/roll/roll_step.h"

namespace systole::crm::roll {
namespace {

using testing::ElementsAre, testing::IsEmpty;

struct Entry {
  const char *id, *operation;
  int call, stamp, interval = 0, code = 0, took = 5;
  bool degraded = false;
};

// Both nodes are members. The histories are those of the resource `web`.
class History {
 public:
  History(const std::vector<Entry>& on_n1, const std::vector<Entry>& on_n2, const char* operations = "")
      : document_(cib::Document::parse(
                      fmt::format(
                          R"(<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
          <configuration><crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
          <primitive id="web" class="ocf" provider="systole" type="Dummy"><operations>{}</operations></primitive>
          </resources><constraints/></configuration><status>{}{}</status></cib>)",
                          operations, state(1, on_n1), state(2, on_n2)))
                      .value()),
        status_(pengine::cluster_status(document_, {})) {}

  std::vector<Proof> proofs(std::optional<Seconds> wait = {}, const char* member = "n1") const {
    return proofs_on(document_, status_, {member}, wait);
  }
  Proof proof(std::optional<Seconds> wait = {}) const { return proofs(wait).at(0); }
  Proof proof_ignoring(cli::Finding::Kind kind) const {
    return proofs_on(document_, status_, {"n1"}, {}, {.ignored = {kind}}).at(0);
  }
  std::vector<Failure> failures() const { return failures_of(document_, status_); }
  std::vector<std::string> twice(std::int64_t since) const {
    return found_twice(document_, status_, "n2", since);
  }

 private:
  static std::string state(int node, const std::vector<Entry>& entries) {
    std::string xml;
    for (const Entry& each : entries) {
      const bool probes = each.interval == 0 && std::string_view(each.operation) == "monitor";
      xml += fmt::format(
          R"(<lrm_rsc_op id="web_{}" operation="{}" operation_key="web_{}_{}" call-id="{}" last-rc-change="{}"
          interval="{}" rc-code="{}" op-status="0" exec-time="{}" transition-key="1:1:{}:u" degraded="{}"/>)",
          each.id, each.operation, each.operation, each.interval, each.call, each.stamp, each.interval,
          each.code, each.took, probes ? 7 : 0, each.degraded);
    }
    return fmt::format(
        R"(<node_state id="{0}" uname="n{0}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="{0}">
        <lrm_resources><lrm_resource id="web" class="ocf" provider="systole" type="Dummy">{1}</lrm_resource>
        </lrm_resources></lrm></node_state>)",
        node, xml);
  }

  cib::Document document_;
  pengine::ClusterStatus status_;
};

constexpr Entry kStart{"last_0", "start", 5, 1000}, kAbsent{"last_0", "monitor", 1, 900, 0, 7};
constexpr Entry monitor_at(int stamp, int interval = 10'000) {
  return {"monitor_10000", "monitor", 6, stamp, interval};
}

TEST(RollProof, OnlyAMonitorThatBeganAfterAFullIntervalCounts) {
  for (const int stamp : {1000, 1010}) {
    const Proof proof = History({kStart, monitor_at(stamp)}, {kAbsent}).proof();
    EXPECT_FALSE(proof.is_given);
    EXPECT_EQ(proof.due, 1011);
    EXPECT_THAT(proof.stale_monitors, ElementsAre("web_monitor_10000"));
  }
  EXPECT_TRUE(History({kStart, monitor_at(1011)}, {kAbsent}).proof().is_given);
  EXPECT_THAT(History({kStart, monitor_at(1000)}, {kAbsent}).proofs({}, "n2"), IsEmpty());
}

TEST(RollProof, ADegradedMonitorIsNoProofAndIsNotReplaced) {
  for (const int stamp : {1005, 1011}) {
    Entry monitor = monitor_at(stamp);
    monitor.degraded = true;
    const History history({kStart, monitor}, {kAbsent});
    EXPECT_FALSE(history.proof().is_given);
    EXPECT_THAT(history.proof().stale_monitors, IsEmpty());
    EXPECT_EQ(history.proof_ignoring(cli::Finding::Kind::kDegraded).is_given, stamp == 1011);
  }
}

TEST(RollProof, AFailedMonitorIsNoProofEvenIfTheClusterIgnoresIt) {
  const History history({kStart, {"monitor_10000", "monitor", 6, 1011, 10'000, 1}}, {kAbsent},
                        R"(<op id="m" name="monitor" interval="10s" on-fail="ignore"/>)");
  EXPECT_FALSE(history.proof().is_given);
  EXPECT_TRUE(history.proof_ignoring(cli::Finding::Kind::kBadUpdate).is_given);
}

TEST(RollProof, TheWaitBeginsWhenTheStartHasEnded) {
  EXPECT_EQ(History({{"last_0", "start", 5, 1000, 0, 0, 30'000}, monitor_at(1030)}, {}).proof().due, 1041);
}

TEST(RollProof, ALongIntervalIsCutShortAndAnOptionReplacesIt) {
  const History history({kStart, monitor_at(1000, 3'600'000)}, {kAbsent});
  EXPECT_EQ(history.proof().wait, kLongestProof);
  EXPECT_EQ(history.proof(Seconds(300)).due, 1301);
  EXPECT_THAT(history.proofs(Seconds(0)), IsEmpty());
}

TEST(RollProof, NothingIsAskedOfAResourceWithoutAMonitorThatCouldRunNow) {
  const char* nightly = R"(<op id="m" name="monitor" interval="10s" interval-origin="02:00"/>)";
  for (const Proof& proof :
       {History({kStart}, {}).proof(), History({kStart, monitor_at(1000)}, {}, nightly).proof()}) {
    EXPECT_FALSE(proof.is_monitored);
    EXPECT_TRUE(proof.is_given);
  }
}

TEST(RollProof, AMonitorThatWaitsForItsStartDelayHasNotRun) {
  const Proof proof = History({kStart, {"monitor_10000", "monitor", 6, 1000, 10'000, 0, 0}}, {},
                              R"(<op id="m" name="monitor" interval="10s" start-delay="10min"/>)")
                          .proof();
  EXPECT_FALSE(proof.is_given);
  EXPECT_THAT(proof.stale_monitors, IsEmpty());  // To demand it again would restart the delay.
}

TEST(RollProof, ARestartInPlaceIsAFailureAndBeginsTheWaitAgain) {
  const auto restarted = [](int call, int stamp) {
    return History({{"last_failure_0", "monitor", call, stamp, 10'000, 7},
                    {"last_0", "start", call + 2, stamp + 1},
                    {"monitor_10000", "monitor", call + 3, stamp + 1, 10'000}},
                   {kAbsent});
  };
  EXPECT_EQ(restarted(6, 1010).proof().due, 1022);
  const Failure first = restarted(6, 1010).failures().at(0);
  EXPECT_EQ(first.member, "n1");
  EXPECT_THAT(first.text, testing::StartsWith("monitor of web on n1 failed"));
  EXPECT_NE(first.key, restarted(9, 1021).failures().at(0).key);
}

TEST(RollProof, AProbeThatFindsASecondCopyIsRememberedAfterItsStop) {
  const std::vector<Entry> stray{{"last_failure_0", "monitor", 1, 2000}, {"last_0", "stop", 2, 2001}};
  EXPECT_THAT(History({kStart}, stray).twice(1990), ElementsAre("web"));
  EXPECT_THAT(History({kStart}, stray).twice(2010), IsEmpty());
  EXPECT_THAT(History({kAbsent}, stray).twice(1990), IsEmpty());
  EXPECT_THAT(History({kStart}, {kAbsent}).twice(0), IsEmpty());
}

Facts ready_in(Phase phase, bool work_done) {
  const bool holds = phase != Phase::kChecking && phase != Phase::kSyncing;
  return {
      .record =
          {.id = "r", .nodes = {"n1", "n2"}, .turn = 1, .phase = phase, .limit = 600, .holds_standby = holds},
      .may_write = true,
      .standing = holds ? Standing::kHeld : Standing::kOnline,
      .is_empty = holds,
      .work_done = work_done};
}

TEST(RollProof, NothingLeavesOrEndsWithoutItAndTroubleGivesAGoodNodeBack) {
  const struct {
    Phase phase;
    bool work_done;
    Step::Kind unproven;
    Phase halts_in;
    bool keeps_standby;
  } cases[] = {{Phase::kChecking, false, Step::Kind::kProve, Phase::kChecking, false},
               {Phase::kEmptying, false, Step::Kind::kProve, Phase::kChecking, false},
               {Phase::kAway, false, Step::Kind::kProve, Phase::kChecking, false},
               {Phase::kAway, true, Step::Kind::kWrite, Phase::kAway, true},
               {Phase::kFailed, false, Step::Kind::kWrite, Phase::kFailed, true},
               {Phase::kSyncing, true, Step::Kind::kProve, Phase::kSyncing, false}};
  for (const auto& each : cases) {
    SCOPED_TRACE(&each - cases);
    Facts facts = ready_in(each.phase, each.work_done);
    facts.unproven = "too young";
    EXPECT_EQ(next_step(facts).kind, each.unproven);
    facts.trouble = "it has failed";
    const Record halted = next_step(facts).record;
    EXPECT_EQ(std::tuple(halted.halted, halted.phase, halted.holds_standby),
              std::tuple("it has failed", each.halts_in, each.keeps_standby));
  }
}

TEST(RollProof, OneThatNeverComesEndsTheStandby) {
  Facts facts = ready_in(Phase::kEmptying, false);
  facts.unproven = "too young";
  facts.waited = Seconds(600) + kLongestProof;
  EXPECT_EQ(next_step(facts).record.halted, "too young");
  EXPECT_FALSE(next_step(facts).record.holds_standby);
}

TEST(RollProof, AnExcusedServiceMustRunAgainUnlessAPersonKeepsTheNodeInStandby) {
  Facts facts = ready_in(Phase::kSyncing, true);
  facts.missing = {
      {cli::Finding::Grade::kWrong, "resource", "dns is down", "", cli::Finding::Kind::kNotRunning}};
  EXPECT_EQ(next_step(facts).waits_for, "dns is down");
  facts.objected_for = Seconds(60);
  EXPECT_EQ(next_step(facts).record.halted, "dns is down");
  facts.standing = Standing::kPersons;
  EXPECT_EQ(next_step(facts).kind, Step::Kind::kFinish);
}

TEST(RollProof, ACorrectedCommandAlsoReachesTheUpdatedNodes) {
  const auto after = [](Phase phase, bool holds) {
    const Correction next = corrected({.id = "r",
                                       .nodes = {"a", "b", "c"},
                                       .turn = 1,
                                       .phase = phase,
                                       .halted = "why",
                                       .holds_standby = holds},
                                      7);
    EXPECT_EQ(std::tuple(next.record.halted, next.record.phase, next.record.holds_standby),
              std::tuple("", Phase::kChecking, holds));
    return fmt::format("{} from {}, {} to repair", fmt::join(next.record.nodes, ""), next.record.node(),
                       next.repairs);
  };
  EXPECT_EQ(after(Phase::kFailed, true), "abc from b, 0 to repair");
  EXPECT_EQ(after(Phase::kChecking, false), "abc from a, 1 to repair");
  EXPECT_EQ(after(Phase::kAway, true), "bac from b, 2 to repair");
  EXPECT_EQ(after(Phase::kSyncing, false), "bac from b, 2 to repair");
}

}  // namespace
}  // namespace systole::crm::roll
