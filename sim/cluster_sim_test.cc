// The simulator itself: one seed is one story, ring time rests without changing what happens, stories shrink.
#include <gtest/gtest.h>

#include "sim/campaign.h"
#include "sim/checks/checkers.h"
#include "sim/faults/faults.h"
#include "sim/faults/scenarios.h"
#include "sim/jobs.h"
#include "sim/shrink.h"

namespace systole::sim {
namespace {

TEST(RunSeed, TheSameSeedGivesTheSameStoryWhoeverListens) {
  SeedOptions options;
  options.drop.nodes = 3;
  std::uint64_t lines = 0;
  SeedOptions traced = options;
  traced.trace = [&](Time, std::string_view) { ++lines; };
  const SeedResult a = run_seed(5, options), b = run_seed(5, traced), c = run_seed(6, options);
  EXPECT_EQ(a.digest, b.digest);
  EXPECT_EQ(a.events, b.events);
  EXPECT_NE(a.digest, c.digest);
  EXPECT_GT(lines, 100U);
}

TEST(RunSeed, AQuietHourCostsLittle) {
  Workload quiet = draw_cluster(3, 3, {});
  World world(3);
  ClusterShape shape;
  shape.cib = quiet.cib;
  Cluster cluster(world, shape);
  world.run_for(Seconds(120));
  const std::uint64_t before = world.events();
  world.run_for(std::chrono::hours(1));
  // Monitors and rechecks only: a ring that did not rest would take 3 million events.
  EXPECT_LT(world.events() - before, 200'000U);
  EXPECT_GT(world.rested(), std::chrono::minutes(50));
}

// Its daemon may go on for a while, to give back power to a node that it had fenced.
TEST(Checkers, WhoHasLeftTheRingNeedNotHearWhoDiesAfterwards) {
  World world(1);
  ClusterShape shape;
  shape.cib = R"(<cib><configuration><crm_config><cluster_property_set id="p">)"
              R"(<nvpair id="s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>)"
              R"(<nodes/><resources/><constraints/></configuration><status/></cib>)";
  Cluster cluster(world, shape);
  const Workload workload;
  Bench bench{cluster, workload, "", {}};
  const std::unique_ptr<Checker> departures = check_departures(bench);
  cluster.observe(departures.get());
  world.run_for(Seconds(10));
  Cluster::Machine &leaves = *cluster.machines()[0], &dies = *cluster.machines()[2];
  leaves.ring->leave();
  world.run_for(Seconds(5));
  ASSERT_EQ(std::ranges::count(leaves.view.members, dies.life), 1);
  cluster.crash_host(dies);
  world.run_for(Seconds(10));
  EXPECT_TRUE(leaves.alive());
  EXPECT_EQ(bench.violation, "");
  cluster.end();
}

TEST(Campaign, AClusterThatNeverRestsIsNamedWithItsSchedulerInput) {
  const CampaignResult result = run_campaign({.seed = {.scenario = "never-rests"}, .first = 7, .count = 1});
  EXPECT_TRUE(result.failures.empty());
  ASSERT_EQ(result.restless.size(), 1U);
  EXPECT_EQ(result.restless[0].seed, 7U);
  const auto input = cib::Document::parse(result.restless[0].restless_input);
  ASSERT_TRUE(input);
  EXPECT_FALSE(pengine::schedule(*input).decisions.empty());
}

TEST(Faults, LeavingOneOutChangesNoOther) {
  const Workload whole = draw_workload(9, Profile::kMixed);
  Drop drop;
  drop.faults = {0, 2};
  const Workload less = draw_workload(9, Profile::kMixed, drop);
  ASSERT_GE(whole.faults.size(), 4U);
  EXPECT_EQ(less.faults.size(), whole.faults.size() - 2);
  EXPECT_EQ(less.faults[0].draw, whole.faults[1].draw);
  EXPECT_EQ(less.faults[1].when, whole.faults[3].when);
  EXPECT_EQ(less.cib, whole.cib);
}

// Else a story would become another one while it shrinks.
TEST(Faults, LeavingNodesOutChangesNone) {
  unsigned with_device = 0;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const Workload whole = draw_workload(seed, Profile::kMixed);
    with_device += whole.device_votes > 0 ? 1 : 0;
    for (unsigned nodes = 1; nodes < whole.nodes; ++nodes) {
      Drop drop;
      drop.nodes = nodes;
      const Workload less = draw_workload(seed, Profile::kMixed, drop);
      ASSERT_EQ(less.nodes, nodes);
      ASSERT_EQ(less.device_votes > 0, whole.device_votes > 0 && nodes > 1) << seed;
      std::vector<Fault> expected = whole.faults;
      if (nodes == 1) std::erase_if(expected, [](const Fault& f) { return fault_kind(f.kind).of_device; });
      ASSERT_TRUE(std::ranges::equal(less.faults, expected,
                                     [](const Fault& a, const Fault& b) {
                                       return a.kind == b.kind && a.when == b.when && a.draw == b.draw;
                                     }))
          << seed << " with " << nodes << " nodes";
    }
  }
  EXPECT_GT(with_device, 50U);
}

TEST(Workload, EverySeedGivesADocumentThatParses) {
  std::size_t clones = 0, groups = 0, sets = 0;
  std::map<std::string, std::size_t> rare;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const Workload w = draw_workload(seed, Profile::kMixed);
    ASSERT_TRUE(cib::Document::parse(w.cib).has_value()) << seed;
    clones += w.cib.find("<clone") != std::string::npos;
    groups += w.cib.find("<group") != std::string::npos;
    sets += w.cib.find("<resource_set") != std::string::npos;
    for (const char* what : {"<rsc_colocation id=\"cs\"", " template=", "<tag ", "<date_expression",
                             "name=\"no-quorum-policy\" value=\"demote\""})
      rare[what] += w.cib.find(what) != std::string::npos;
  }
  EXPECT_GT(clones, 50U);
  EXPECT_GT(groups, 50U);
  EXPECT_GT(sets, 5U);
  EXPECT_EQ(rare.size(), 5U);
  for (const auto& [what, count] : rare) EXPECT_GT(count, 3U) << what;
}

TEST(Workload, HealthChecksAndFaultsOfServicesAreDrawn) {
  std::map<std::string, std::size_t> drawn;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const Workload w = draw_workload(seed, Profile::kMixed);
    drawn["health-check"] += w.cib.contains("health-check");
    for (const Fault& fault : w.faults) ++drawn[fault.kind];
  }
  for (const char* what :
       {"health-check", "slow-actions", "service-crashes", "check-fails", "promotion-fails"})
    EXPECT_GT(drawn[what], 10U) << what;
}

TEST(Workload, EachKindOfConstraintIsDrawn) {
  std::map<std::string, std::size_t> kinds;
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    const Workload w = draw_workload(seed, Profile::kMixed);
    for (const char* what :
         {"symmetrical=\"false\"", "<resource_set id=\"ra-0\" sequential=\"false\" require-all=\"false\"",
          "kind=\"Mandatory\" require-all=\"false\"", "first-action=\"promote\"", "then-action=\"promote\"",
          "first-action=\"demote\"", "first-action=\"stop\"", "node-attribute=\"rack\"", "name=\"rack\"",
          "influence=\"false\"", "resource-discovery=\"never\"", "resource-discovery=\"exclusive\"",
          "rsc-pattern=\"^", "rsc-pattern=\"!", "loss-policy=\"stop\"", "loss-policy=\"freeze\"",
          "loss-policy=\"fence\"", "loss-policy=\"demote\""})
      kinds[what] += w.cib.find(what) != std::string::npos;
  }
  for (const auto& [what, count] : kinds) EXPECT_GT(count, 4U) << what;
}

TEST(Workload, ClustersHaveUpTo64Nodes) {
  std::map<unsigned, unsigned> sizes;
  for (std::uint64_t seed = 1; seed <= 20'000; ++seed) ++sizes[draw_cluster(seed, 0, {}).nodes];
  EXPECT_GT(sizes.size(), 40U);
  EXPECT_EQ(sizes.begin()->first, 1U);
  EXPECT_EQ(sizes.rbegin()->first, 64U);
  const auto beyond = [&](unsigned nodes) {
    unsigned count = 0;
    for (const auto& [size, seeds] : sizes) count += size > nodes ? seeds : 0;
    return count;
  };
  EXPECT_LT(beyond(24), 60U);  // They take most of the time.
}

TEST(Jobs, EveryNumberIsAnsweredOnceAndOneThatDiesIsSaid) {
  std::map<std::uint64_t, std::string> got;
  run_jobs(
      2, 10, 7,
      [](std::uint64_t n) {
        if (n == 13) ::abort();
        return "<" + std::to_string(n) + ">";
      },
      [&](std::uint64_t n, const std::string& text) {
        EXPECT_TRUE(got.emplace(n, text).second);
        return true;
      });
  ASSERT_EQ(got.size(), 7U);
  EXPECT_EQ(got[16], "<16>");
  EXPECT_EQ(got[13], "!died: it ends with signal 6");
}

// A story that ends with an abort where one fault comes after another.
CampaignOptions dies_of(const std::string& first, const std::string& then) {
  CampaignOptions options;
  options.seed.trace = [=, seen = false](Time, std::string_view line) mutable {
    if (seen && line.starts_with("FAULT " + then + " (")) ::abort();
    seen = seen || line.starts_with("FAULT " + first + " (");
  };
  return options;
}

TEST(Shrink, LeavesWhatTheFailureNeedsAndNothingElse) {
  constexpr std::uint64_t kSeed = 36;
  const Workload whole = draw_workload(kSeed, Profile::kMixed);
  ASSERT_GE(whole.faults.size(), 10U);
  ASSERT_GT(whole.nodes, 1U);
  ASSERT_GT(whole.resource_parts, 0U);
  const std::string first = whole.faults[3].kind, then = whole.faults[7].kind;
  const CampaignOptions options = dies_of(first, then);
  unsigned told = 0;
  const Shrunk small = shrink(kSeed, options, [&](const Finding& f) {
    EXPECT_EQ(f.checker(), "X abort");
    ++told;
  });
  EXPECT_EQ(small.finding.checker(), "X abort");
  EXPECT_GT(told, 0U);
  EXPECT_GT(small.trials, told);
  const Workload left = draw_workload(kSeed, Profile::kMixed, small.drop);
  ASSERT_EQ(left.faults.size(), 2U) << to_options(small.drop);
  EXPECT_EQ(left.faults[0].kind, first);
  EXPECT_EQ(left.faults[1].kind, then);
  EXPECT_EQ(left.nodes, 1U);
  EXPECT_EQ(small.drop.resources.size(), whole.resource_parts);
  EXPECT_EQ(small.drop.constraints.size(), whole.constraint_parts);

  CampaignOptions again = options;
  again.seed.drop = small.drop;
  EXPECT_EQ(try_seed_apart(kSeed, again).checker(), "X abort");
  for (std::size_t i = 0; i < whole.fault_parts; ++i) {
    again.seed.drop = small.drop;
    if (!again.seed.drop.faults.insert(i).second) continue;
    EXPECT_EQ(try_seed_apart(kSeed, again).violation, "") << i;
  }
}

TEST(Shrink, AStoryThatDoesNotFailStaysWhole) {
  const Shrunk same = shrink(36, {}, [](const Finding&) { FAIL() << "of nothing"; });
  EXPECT_EQ(same.finding.violation, "");
  EXPECT_EQ(same.trials, 0U);
  EXPECT_EQ(to_options(same.drop), "");
}

// Three nodes that lose each other: r0 is promoted on `promoted`, r1 runs on n2 and stops only after r0 is
// demoted. What the checkers say of it, and whether r1 has been stopped.
struct Parted {
  std::string violation;
  bool stopped = false;
};
Parted part_three(const std::string& promoted, const std::string& policy = "stop") {
  World world(3);
  ClusterShape shape;
  shape.cib = fmt::format(
      R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>)"
      R"(<cluster_property_set id="p"><nvpair id="p-s" name="stonith-enabled" value="true"/>)"
      R"(<nvpair id="p-q" name="no-quorum-policy" value="{}"/>)"
      R"(<nvpair id="p-r" name="cluster-recheck-interval" value="60s"/></cluster_property_set></crm_config>)"
      R"(<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes><resources>)"
      R"(<clone id="c0"><meta_attributes id="c0-m"><nvpair id="c0-p" name="promotable" value="true"/>)"
      R"(</meta_attributes><primitive id="r0" class="ocf" provider="pacemaker" type="Stateful"/></clone>)"
      R"(<primitive id="r1" class="ocf" provider="pacemaker" type="Dummy"/>)"
      R"(<primitive id="fencing" class="stonith" type="fence_sim"/></resources><constraints>)"
      R"(<rsc_location id="l0" rsc="c0"><rule id="l0-r" role="Promoted" score="5">)"
      R"(<expression id="l0-e" attribute="#uname" operation="eq" value="{}"/></rule></rsc_location>)"
      R"(<rsc_location id="l1" rsc="r1" node="n2" score="100"/>)"
      R"(<rsc_order id="o" first="c0" first-action="demote" then="r1" then-action="stop" symmetrical="false"/>)"
      R"(</constraints></configuration><status/></cib>)",
      policy, promoted);
  Workload workload;
  workload.cib = shape.cib;
  workload.services = {{.id = "r0", .top = "c0", .most = 3, .promoted = 1}, {.id = "r1", .top = "r1"}};
  Cluster cluster(world, shape);
  Checkers checkers(cluster, workload);
  world.run_for(Seconds(300));
  EXPECT_TRUE(cluster.real().promoted(promoted, "r0") && cluster.real().active("n2", "r1"));
  for (const char* a : {"n1", "n2", "n3"})
    for (const char* b : {"n1", "n2", "n3"})
      if (a != std::string_view(b)) world.cut(a, b);
  cluster.disturb();
  world.run_for(Seconds(200));
  return {checkers.violation(), !cluster.real().active("n2", "r1")};
}

TEST(NoQuorumPolicy, WhatStopsAfterADemotionStopsWhetherThatIsAtHandOrOutOfReach) {
  for (const char* promoted : {"n1", "n2"}) {
    const Parted parted = part_three(promoted);
    EXPECT_EQ(parted.violation, "") << promoted;
    EXPECT_TRUE(parted.stopped) << promoted;
  }
}

// The checkers take the policy to be "stop".
TEST(NoQuorumPolicy, WhatRunsOnAgainstItIsFound) {
  const Parted frozen = part_three("n1", "freeze");
  EXPECT_FALSE(frozen.stopped);
  EXPECT_EQ(frozen.violation, "N no-quorum-policy: n1 has been without quorum for two minutes and runs r0");
}

TEST(Scenarios, EachTellsItsStoryWithoutAViolation) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  constexpr bool kSlow = true;  // Fifteen times as slow there: the smallest cluster only.
#else
  constexpr bool kSlow = false;
#endif
  for (const ScenarioKind& kind : scenario_kinds()) {
    if (kSlow && kind.name != std::string_view("death-match")) continue;
    SeedOptions options;
    options.scenario = kind.name;
    const SeedResult r = run_seed(1, options);
    EXPECT_EQ(r.violation, "") << kind.name;
  }
}

}  // namespace
}  // namespace systole::sim
