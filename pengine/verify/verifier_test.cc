// The rules of "The verifier" in docs/design/scheduler.md. Each test takes a right graph and spoils it.
#include "pengine/verify/verifier.h"

#include <gmock/gmock.h>
#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include "pengine/analysis/gather_reasons.h"
#include "pengine/dependencies/scenario.h"
#include "pengine/graph/verified_plan.h"
#include "pengine/testing/draft.h"
#include "pengine/verify/witness.h"

namespace systole::pengine::engine::verifier {
namespace {

using scenario::Names, scenario::Pairs, scenario::Scenario;
using ::testing::Contains, ::testing::HasSubstr;

// "promoted: promote db n2"
Names names_of(const Draft& draft, const std::vector<Offence>& offences) {
  static constexpr std::array kKinds{"active", "promoted", "unfenced", "order", "colocation", "unmanaged"};
  Names names;
  for (const Offence& offence : offences)
    names.insert(fmt::format("{}: {}", kKinds.at(static_cast<std::size_t>(offence.violation.kind)),
                             Draft::name(draft.graph.actions[offence.action.index()])));
  return names;
}
Names unsafe(const Draft& draft) { return names_of(draft, check_safety(draft.cluster, draft.graph)); }
Names broken(const Draft& draft) { return names_of(draft, check_constraints(draft.cluster, draft.graph)); }

Draft right(Scenario& s) {
  Draft draft(s.xml());
  EXPECT_EQ(unsafe(draft), Names{});
  EXPECT_EQ(broken(draft), Names{});
  return draft;
}

// It runs on n1, and has to move to n2.
Scenario moving(const Pairs& meta = {}) {
  Scenario s;
  return s.add(s.primitive("a", meta)).runs("a", "1").only_on("a", "2");
}

// Promoted on n1.
Scenario database(Pairs meta = {}) {
  Scenario s;
  meta["promotable"] = "true";
  const char* monitors =
      R"(<operations><op id="m" name="monitor" interval="9s" role="Promoted"/></operations>)";
  s.add(Scenario::collection("clone", "c", s.primitive("db", {}, monitors), meta));
  return s.runs("db", "123").record("db", '1', "promote");
}

TEST(Safety, AStartWaitsForTheStopElsewhere) {
  Scenario s = moving();
  EXPECT_EQ(unsafe(right(s).rewire("start a n2")), Names{"active: start a n2"});
  EXPECT_EQ(unsafe(right(s).drop("stop a n1")), Names{"active: start a n2"});
  EXPECT_EQ(unsafe(right(s).add("start", "a", "n3", {"stop a n1"})), Names{"active: start a n3"});
}

TEST(Safety, APromotionWaitsForTheDemotionThatItReplaces) {
  Scenario s = database().promote_on("c", '2');
  EXPECT_EQ(unsafe(right(s).rewire("promote db n2")), Names{"promoted: promote db n2"});
  EXPECT_EQ(unsafe(right(s).rewire("promote db n2", {"demote db n1"})), Names{});
}

// The promoted role is to move to n2. But a failed stop keeps an address up, which keeps n1 promoted.
Scenario stuck_primary() {
  Scenario s = database().promote_on("c", '2');
  s.add(s.primitive("ip")).runs("ip", "1").blocks("ip", '1');
  return s.order("c", "ip", R"(first-action="promote" then-action="start")");
}

TEST(Safety, NothingIsPromotedWhileTheFirstPrimaryCannotBeDemoted) {
  Scenario s = stuck_primary();
  const Draft draft = right(s).add("promote", "db:1", "n2");
  const std::vector<Offence> offences = check_safety(draft.cluster, draft.graph);
  ASSERT_EQ(offences.size(), 1U);
  EXPECT_EQ(offences[0].violation.text,
            "The promotion of db:1 on n2 is wrong: db:0 may be promoted on n1 at the same time, and "
            "promoted-max is 1");
  EXPECT_EQ(offences[0].violation.other_node, "n1");
}

TEST(Safety, EachPromotionNeedsADemotionOfItsOwn) {
  Scenario s = database({{"promoted-max", "2"}}).record("db", '2', "promote");
  s.promote_on("c", '3').attribute('2', "master-db", "5");
  EXPECT_EQ(unsafe(right(s).add("promote", "db:0", "n1", {"demote db n1"})).size(), 1U);
  // The first has to leave the one demotion that the second can use.
  Draft both = right(s).add("demote", "db:1", "n2");
  both.add("promote", "db:0", "n1", {"demote db n1", "demote db n2"});
  EXPECT_EQ(unsafe(both), Names{});
}

TEST(Safety, ClonesKeepTheirLimits) {
  Scenario s;
  s.add(Scenario::collection("clone", "c", s.primitive("x"), {{"clone-max", "2"}}));
  s.runs("x", "12").only_on("c", "23");
  EXPECT_EQ(unsafe(right(s).rewire("start x n3")), Names{"active: start x n3"});
  EXPECT_EQ(unsafe(right(s).drop("start x n3").add("start", "x:0", "n2", {"stop x n1"})),
            Names{"active: start x n2"});
}

TEST(Safety, EachMemberOfAClonedGroupIsCounted) {
  Scenario s;
  const std::string group = Scenario::collection("group", "g", s.primitive("x") + s.primitive("y"));
  s.add(Scenario::collection("clone", "c", group, {{"clone-max", "1"}})).only_on("c", "2");
  s.runs("x", "1").runs("y", "1");
  EXPECT_EQ(unsafe(right(s).rewire("start x n2", {"stop y n1"})), Names{"active: start x n2"});
}

TEST(Safety, ABundleKeepsItsReplicasPerHost) {
  Scenario s;
  s.add(R"(<bundle id="b"><podman image="i" replicas="2"/></bundle>)").only_on("b", "1");
  Draft draft = right(s);
  const bool first_starts = std::ranges::count(draft.graph.actions, "start b-podman-0 n1", Draft::name) > 0;
  EXPECT_EQ(unsafe(draft.add("start", first_starts ? "b-podman-1" : "b-podman-0", "n1")).size(), 1U);
}

TEST(Safety, ALiveMigrationIsOneInstance) {
  Scenario s = moving({{"allow-migrate", "true"}});
  EXPECT_EQ(unsafe(right(s).drop("migrate_to a n1")), Names{"active: migrate_from a n2"});
  EXPECT_EQ(unsafe(right(s).add("start", "a", "n3", {"stop a n1"})), Names{"active: start a n3"});
}

TEST(Safety, WhatIsPendingCounts) {
  Scenario s;
  s.add(s.primitive("a")).record("a", '1', "start", 193);
  EXPECT_EQ(unsafe(right(s).add("start", "a", "n2")), Names{"active: start a n2"});
  Scenario stopping = moving().record("a", '1', "stop", 193);
  EXPECT_EQ(unsafe(right(stopping).drop("stop a n1")), Names{"active: start a n2"});
}

TEST(Safety, OnlyFencingEndsWhatIsOnALostNode) {
  Scenario s = moving().fencing().lose('1');
  EXPECT_EQ(unsafe(right(s).rewire("stonith n1").drop("stonith n1")), Names{"unfenced: start a n2"});
  EXPECT_EQ(unsafe(right(s).rewire("start a n2")), Names{"unfenced: start a n2"});
  Scenario free = moving({{"requires", "quorum"}}).fencing().lose('1');
  EXPECT_EQ(unsafe(right(free).rewire("start a n2")), Names{});
  Scenario unfenced = moving().lose('1');
  EXPECT_EQ(unsafe(right(unfenced).rewire("start a n2")), Names{});
}

TEST(Safety, ALostNodeMayHoldMoreThanItsHistorySays) {
  Scenario s = database().promote_on("c", '2').fencing().lose('3');
  EXPECT_EQ(unsafe(right(s).rewire("promote db n2", {"demote db n1"})), Names{"unfenced: promote db n2"});
  Scenario unprobed = moving().fencing().lose('3').unprobed("a", "3");
  EXPECT_EQ(unsafe(right(unprobed).rewire("start a n2", {"stop a n1"})), Names{"unfenced: start a n2"});
}

TEST(Safety, WhatIsInAGuestEndsWithItsContainer) {
  Scenario s;
  s.add(s.primitive("vm", {{"remote-node", "g"}})).add(s.primitive("a")).only_on("vm", "1");
  s.runs("vm", "1").fails("vm", '1').runs("g", "1").fencing();
  s.constrain(R"(<rsc_location id="l" rsc="a" node="n2" score="INFINITY"/>)");
  std::string xml = s.xml();
  xml.insert(xml.find("</status>"),
             R"(<node_state id="g" uname="g" remote_node="true"><lrm id="g"><lrm_resources>
                <lrm_resource id="a" class="ocf" provider="x" type="y"><lrm_rsc_op id="a0" operation="start"
                 operation_key="a_start_0" interval="0" call-id="1" rc-code="0" op-status="0"
                 transition-key="1:1:0:x"/></lrm_resource></lrm_resources></lrm></node_state>)");
  EXPECT_EQ(unsafe(Draft(xml)), Names{});
  EXPECT_EQ(unsafe(Draft(xml).rewire("start a n2", {"stop vm n1"})), Names{});
  EXPECT_EQ(unsafe(Draft(xml).rewire("stonith g")), Names{"unfenced: start a n2"});
}

TEST(Safety, AWrongStateIsRepairedButNotRestored) {
  Scenario twice = moving().runs("a", "3");
  EXPECT_EQ(unsafe(right(twice).rewire("start a n2", {"stop a n1"})), Names{"active: start a n2"});
  Scenario two = database().record("db", '2', "promote").promote_on("c", '3');
  EXPECT_EQ(unsafe(right(two).rewire("promote db n3", {"demote db n1"})), Names{"promoted: promote db n3"});
}

TEST(Safety, ASurplusInstanceThatIsBlockedKeepsNoOtherFromRecovering) {
  Scenario s;
  s.add(Scenario::collection("clone", "c", s.primitive("x"), {{"clone-max", "2"}}));
  Draft draft = right(s.runs("x", "123").blocks("x", '3'));
  draft.graph = {};
  EXPECT_EQ(unsafe(draft.add("stop", "x:0", "n1").add("start", "x:0", "n1", {"stop x n1"})), Names{});
}

// a on n1 has failed, and b on n2 follows it.
Scenario ordered() {
  Scenario s;
  s.add(s.primitive("a")).add(s.primitive("b")).only_on("a", "1").only_on("b", "2");
  return s.runs("a", "1").runs("b", "2").fails("a", '1').order("a", "b");
}

TEST(Constraints, AnOrderHoldsBothWays) {
  Scenario s = ordered();
  EXPECT_EQ(broken(right(s).rewire("start b n2", {"stop b n2"})), Names{"order: start b n2"});
  EXPECT_EQ(broken(right(s).rewire("stop a n1")), Names{"order: stop a n1"});
  EXPECT_EQ(broken(right(s).drop("start a n1")), Names{"order: start b n2"});
  EXPECT_EQ(broken(right(s).drop("stop b n2").drop("start b n2")), Names{"order: stop a n1"});
}

TEST(Constraints, OrdersInALoopAreNotJudged) {
  Scenario s = ordered().order("b", "a");
  EXPECT_EQ(broken(right(s).rewire("stop a n1")), Names{});
}

TEST(Constraints, AnInterleavedInstanceMindsItsOwnNode) {
  Scenario s;
  s.add(Scenario::collection("clone", "c", s.primitive("x")));
  s.add(Scenario::collection("clone", "d", s.primitive("y"), {{"interleave", "true"}})).order("c", "d");
  EXPECT_EQ(broken(right(s).rewire("start y n1", {"start x n1"})), Names{});
  EXPECT_EQ(broken(right(s).rewire("start y n1", {"start x n2"})), Names{"order: start y n1"});
}

// Pacemaker 2.1.5 starts `y` on n2 as well.
TEST(Constraints, WithoutSymmetryItWaitsOnlyForAPartnerThatComesUp) {
  Scenario s;
  s.add(Scenario::collection("clone", "c", s.primitive("x"), {{"clone-max", "2"}}))
      .runs("x", "2")
      .only_on("c", "1");
  s.add(Scenario::collection("clone", "d", s.primitive("y"), {{"interleave", "true"}}));
  s.order("c", "d", R"(kind="Mandatory" symmetrical="false")");
  EXPECT_TRUE(s.plan().has("start y n2"));
  EXPECT_EQ(broken(right(s).rewire("start y n1")), Names{"order: start y n1"});
}

TEST(Constraints, CloneMinAsksForANumber) {
  Scenario s;
  s.add(Scenario::collection("clone", "c", s.primitive("x"), {{"clone-min", "2"}}));
  s.add(s.primitive("b")).only_on("b", "1").order("c", "b");
  EXPECT_EQ(broken(right(s).rewire("start b n1", {"start x n1", "start x n3"})), Names{});
  EXPECT_EQ(broken(right(s).rewire("start b n1", {"start x n1"})), Names{"order: start b n1"});
}

TEST(Constraints, AGroupIsOrderedAndColocated) {
  Scenario s;
  s.add(Scenario::collection("group", "g", s.primitive("a") + s.primitive("b"))).only_on("g", "1");
  EXPECT_EQ(broken(right(s).rewire("start b n1")), Names{"order: start b n1"});
  EXPECT_EQ(broken(right(s).drop("start b n1").add("start", "b", "n2", {"start a n1"})),
            Names{"colocation: start b n2"});
}

TEST(Constraints, APrimaryDoesNotLeaveItsDependentBehind) {
  Scenario s = moving();
  s.add(s.primitive("b")).runs("b", "1").colocate("b", "a", "INFINITY");
  EXPECT_EQ(broken(right(s).drop("stop b n1").drop("start b n2")), Names{"colocation: stop a n1"});
}

TEST(Constraints, APrimaryNeedNotStayForADependentThatCannotBeStopped) {
  Scenario s = moving();
  s.add(Scenario::collection("group", "g", s.primitive("b") + s.primitive("c")))
      .colocate("b", "a", "INFINITY");
  Draft draft(s.runs("b", "1").runs("c", "1").blocks("c", '1').xml());
  draft.graph = {};
  EXPECT_EQ(broken(draft.add("stop", "a", "n1")), Names{});
}

TEST(Constraints, WhatMustBeApartNeverMeets) {
  Scenario s = moving();
  s.add(s.primitive("b")).only_on("b", "1").colocate("b", "a", "-INFINITY");
  EXPECT_EQ(broken(right(s).rewire("start b n1")), Names{"colocation: start b n1"});
}

TEST(Constraints, NothingUnmanagedIsTouched) {
  Scenario s = moving({{"is-managed", "false"}});
  EXPECT_EQ(broken(right(s).add("stop", "a", "n1")), Names{"unmanaged: stop a n1"});
  Scenario resting = moving().attribute('2', "maintenance", "true");
  EXPECT_EQ(broken(right(resting).add("start", "a", "n2")), Names{"unmanaged: start a n2"});
}

// A cluster whose placement a test spoils before the rest is planned. The dependency stage would notice, so
// it is told of wider limits.
struct Misplaced {
  explicit Misplaced(Scenario s)
      : cluster(read_cluster(*cib::Document::parse(s.xml()), {})),
        placement(place(cluster, {.reasons = true})),
        lenient(cluster) {
    for (Definition& definition : lenient.config.definitions) {
      Arrangement& limits = definition.arrangement;
      limits.max = limits.node_max = limits.promoted_max = limits.promoted_node_max = 9;
    }
  }

  Assignment& operator[](const char* id) { return placement.resources[cluster.config.find_resource(id)]; }

  Course course() const {
    Course out;
    out.placement = placement;
    out.transition = plan_transition(lenient, placement);
    return out;
  }
  void plan() {
    const Witness usual = std::exchange(witness, nullptr);
    made = verify_course(cluster, course(), {.verify_constraints = true});
    witness = usual;
  }
  Names actions() const {
    Names names;
    for (const Action& action : made.plan.graph.actions)
      if (action.kind != Action::Kind::kPseudo) names.insert(Draft::name(action));
    return names;
  }
  // "Promote db:1 Promoted: plan verification"; only what is blocked has its reason.
  Names summary() const {
    Names lines;
    for (const Decision& d : made.plan.decisions)
      lines.insert(fmt::format("{} {} {}: {}", d.action, d.resource, d.next_role, d.blocked ? d.reason : ""));
    return lines;
  }

  Cluster cluster;
  Placement placement;
  Cluster lenient;
  VerifiedPlan made;
};

TEST(Withholding, StopsAPromotionThatOverlooksABlockedDemotion) {
  Misplaced wrong(stuck_primary());
  wrong["db:0"].role = Role::kUnpromoted;
  wrong["db:1"].role = Role::kPromoted;
  wrong.plan();
  EXPECT_EQ(wrong.actions(), Names{"monitor db n1"});
  EXPECT_THAT(wrong.summary(), Contains("Promote db:1 Promoted: plan verification"));
  ASSERT_EQ(wrong.made.plan.violations.size(), 1U);
  EXPECT_EQ(wrong.made.plan.violations.front().kind, Violation::Kind::kTooManyPromoted);
}

TEST(Withholding, TakesOutAPromotionWithItsMonitorAndNotificationsAndNothingElse) {
  Scenario s = database({{"notify", "true"}}).promote_on("c", '1');
  Misplaced wrong(s.add(s.primitive("other")).only_on("other", "3"));
  wrong["db:1"].role = Role::kPromoted;
  wrong.plan();
  EXPECT_EQ(wrong.actions(), (Names{"monitor db n1", "start other n3"}));
  EXPECT_EQ(wrong.summary(), (Names{"Promote db:1 Promoted: plan verification", "Start other : "}));
  ASSERT_EQ(wrong.made.plan.violations.size(), 1U);
  const Violation& violation = wrong.made.plan.violations.front();
  EXPECT_TRUE(violation.withheld);
  EXPECT_THAT(violation.dependents, Contains("db_monitor_9000"));
  EXPECT_THAT(violation.text, HasSubstr("The promotion of db:1 on n2 is withheld, with 4 actions"));
  const Reasons reasons =
      gather_reasons({wrong.cluster, wrong.placement, wrong.made.transition}, wrong.made.sources);
  EXPECT_EQ(reasons.actions.size(), wrong.made.plan.graph.actions.size());
  ASSERT_EQ(reasons.blocked.size(), 1U);
  EXPECT_EQ(reasons.blocked.front().reason, "the plan verifier has withheld it as unsafe");
}

TEST(Withholding, LeavesTheRecoveryThatComesBeforeAPromotion) {
  Misplaced wrong(database().promote_on("c", '1').fails("db", '2'));
  wrong["db:1"].role = Role::kPromoted;
  wrong.plan();
  EXPECT_EQ(wrong.actions(), (Names{"monitor db n1", "stop db n2", "start db n2"}));
  EXPECT_EQ(wrong.summary(), (Names{"Recover db:1 : ", "Promote db:1 Promoted: plan verification"}));
}

TEST(Withholding, LetsTheOtherInstancesOfACloneStart) {
  Scenario s;
  Misplaced wrong(s.add(Scenario::collection("clone", "c", s.primitive("x"))).runs("x", "1"));
  const std::string other = wrong.cluster.config[wrong["x:2"].node].name;
  wrong["x:1"].node = wrong["x:0"].node;
  wrong.plan();
  EXPECT_EQ(wrong.actions(), Names{"start x " + other});
  EXPECT_EQ(wrong.summary(), (Names{"Start x:1 : plan verification", "Start x:2 : "}));
}

TEST(Withholding, KeepsWhatWouldMigrateWhereItIsWithWhatItReliesOn) {
  Scenario s;
  s.add(Scenario::collection("clone", "c", s.primitive("vm", {{"allow-migrate", "true"}}),
                             {{"clone-max", "2"}}));
  s.add(Scenario::collection("clone", "d", s.primitive("disk"))).order("d", "c");
  Misplaced wrong(s.runs("vm", "12").runs("disk", "123").attribute('1', "standby", "true"));
  wrong["vm:0"].node = wrong["vm:1"].node;
  wrong.plan();
  EXPECT_EQ(wrong.actions(), Names{});
  EXPECT_THAT(wrong.summary(), Contains("Migrate vm:0 : plan verification"));
}

TEST(Witness, FailsTheTestThatPlansAViolation) {
  Misplaced wrong(database().promote_on("c", '1'));
  wrong["db:1"].role = Role::kPromoted;
  EXPECT_NONFATAL_FAILURE(verify_course(wrong.cluster, wrong.course(), {}), "The promotion of db:1 on n2");
}

}  // namespace
}  // namespace systole::pengine::engine::verifier
