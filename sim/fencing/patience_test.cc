// Pauses and cuts on both sides of `token` plus `consensus`, with the default timers.
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

constexpr Milliseconds kSilenceLimit{8030}, kJustBelow{8000}, kJustAbove{8600};

class Patience : public ServiceCluster {
 protected:
  void pause(const std::string& name, Duration time) {
    cluster_->disturb();
    machine(name).host->pause(time);
    pass(time);
  }
  void isolate(const std::string& name) {
    for (const auto& other : cluster_->machines()) {
      if (other->name == name) continue;
      world_.cut(name, other->name);
      world_.cut(other->name, name);
    }
    cluster_->disturb();
  }
  void cut(const std::string& name, Duration time) {
    isolate(name);
    pass(time);
    world_.heal();
  }
  // The simulator would stop the ring's time at once, before the token has gone round again.
  void pass_awake(Duration time) {
    for (const Time end = world_.now() + time; world_.now() < end; pass(Milliseconds(1))) world_.wake();
  }
  void expect_untouched() {
    EXPECT_EQ(fenced_, Names{});
    EXPECT_EQ(actions_, Names{});
  }
  Duration time_until_web_starts() {
    return time_until([this] {
      return std::ranges::any_of(actions_,
                                 [](const std::string& each) { return each.starts_with("start web"); });
    });
  }
};

// The number of nodes, and the one that runs the service and falls silent.
class PatienceOf : public Patience, public testing::WithParamInterface<std::pair<unsigned, std::string>> {
 protected:
  void SetUp() override { run({.nodes = GetParam().first, .home = victim()}); }
  static const std::string& victim() { return GetParam().second; }
};

// The silences begin at different moments of the token's rest.
TEST_P(PatienceOf, AShorterPauseOrCutCostsNothing) {
  for (int round = 0; round < 10; ++round) {
    pause(victim(), kJustBelow);
    pass_awake(Milliseconds(2037));
    cut(victim(), kJustBelow);
    pass_awake(Milliseconds(2037));
  }
  expect_untouched();
  const membership::RingStatus ring = machine("n1").ring->status();
  EXPECT_EQ(ring.silence_limit, kSilenceLimit);
  EXPECT_GT(ring.longest_silence, Milliseconds(7900));
}

TEST_P(PatienceOf, ALongerCutEndsInOneFencing) {
  cut(victim(), kJustAbove);
  pass(Seconds(60));
  EXPECT_EQ(fenced_.size(), 1U);
  EXPECT_EQ(real().where("web").size(), 1U);
}

TEST_P(PatienceOf, ANodeThatStaysPausedIsFenced) {
  cluster_->disturb();
  machine(victim()).host->pause(Seconds(60));
  const Duration head_start =
      GetParam() == std::pair<unsigned, std::string>{2, "n1"} ? Seconds(5) : Seconds(0);
  const Duration took = time_until_fenced() - head_start;
  EXPECT_GT(took, kSilenceLimit);
  EXPECT_LT(took, kJustAbove);
  EXPECT_EQ(fenced_, Names{victim()});
}

INSTANTIATE_TEST_SUITE_P(EachNode, PatienceOf,
                         testing::Values(std::pair{2U, "n1"}, std::pair{2U, "n2"}, std::pair{3U, "n1"},
                                         std::pair{3U, "n3"}, std::pair{5U, "n3"}));

TEST_F(Patience, AChangeOfTheMembershipDoesNotShortenIt) {
  run({.nodes = 5});
  for (const bool paused : {true, false}) {
    stop("n5");
    if (paused) {
      cluster_->disturb();
      machine("n3").host->pause(kJustBelow);
    } else {
      isolate("n3");
    }
    pass(Milliseconds(100));
    start("n5");
    cluster_->crash_daemon(machine("n4"));
    cluster_->boot_after(machine("n4"), Seconds(1));
    pass(kJustBelow - Milliseconds(100));
    world_.heal();
    pass(Seconds(30));
    EXPECT_EQ(machine("n1").view.members.size(), 5U);
    expect_untouched();
  }
}

class ShortAbsence : public Patience, public testing::WithParamInterface<std::tuple<int, bool>> {};

TEST_P(ShortAbsence, CostsNothingBesideARestart) {
  const auto [milliseconds, paused] = GetParam();
  run({.nodes = 5});
  stop("n5");
  if (paused) {
    cluster_->disturb();
    machine("n3").host->pause(Milliseconds(milliseconds));
  } else {
    isolate("n3");
  }
  pass(Milliseconds(100));
  start("n5");
  pass(Milliseconds(milliseconds - 100));
  world_.heal();
  pass(Seconds(30));
  EXPECT_EQ(machine("n1").view.members.size(), 5U);
  expect_untouched();
}

INSTANTIATE_TEST_SUITE_P(EachLength, ShortAbsence,
                         testing::Combine(testing::Range(200, 4200, 330), testing::Bool()));

TEST_F(Patience, PausesThatOverlapCostNothing) {
  run({});
  for (const auto& [first, second] : {std::pair{"n2", "n3"}, {"n3", "n2"}, {"n1", "n3"}, {"n3", "n1"}}) {
    cluster_->disturb();
    machine(first).host->pause(Seconds(7));
    pass(Seconds(6));
    pause(second, Milliseconds(5500));
    pass_awake(Seconds(3));
    expect_untouched();
  }
}

// The answer to a heartbeat from before the pause must not count as the sign of a slow network.
TEST_F(Patience, ANodeThatWakesTooLateIsAdmittedAtOnce) {
  run({.properties = {{"stonith-enabled", "false"}}});
  pause("n3", Seconds(12));
  ASSERT_EQ(machine("n1").view.members.size(), 2U);
  EXPECT_LT(time_until([this] { return machine("n1").view.members.size() == 3; }), Milliseconds(300));
}

TEST_F(Patience, TheSettingKeepsTheWaitAtTheToken) {
  run({.wait_for_consensus = false});
  isolate("n3");
  EXPECT_LT(time_until_fenced(), Seconds(4));
}

TEST_F(Patience, ANodeThatReadsAsOffGetsNone) {
  run({});
  real().cut_power("n3", "fence_sim", "somebody");
  EXPECT_LT(time_until_web_starts(), Seconds(1));
}

TEST_F(Patience, NorDoesAMemberThatWasJustRebooted) {
  run({});
  stonith::Request request;
  request.target = "n3";
  request.action = "reboot";
  request.origin = "root";
  request.by_administrator = true;
  node("n2").fencer().fence(request, [](const stonith::Outcome& outcome) { EXPECT_TRUE(outcome.succeeded); });
  EXPECT_LT(time_until_web_starts(), Milliseconds(1200));
}

}  // namespace
}  // namespace systole::sim
