// Heuristics that fail once, hang, are slower than their interval, and how many of them must pass.
#include "qdevice/heuristics.h"

#include <gmock/gmock.h>

#include "qdevice/testing/test_loop.h"

namespace systole::qdevice {
namespace {

using Ms = Milliseconds;

class HeuristicsTest : public ::testing::Test {
 protected:
  HeuristicsTest() {
    options_.timeout = Ms(5000);
    options_.interval = Ms(30000);
    options_.commands = {{"a", {"/a"}}};
  }
  void start(bool regularly = true) {
    runner_.emplace(loop_, loop_, options_);
    runner_->start(regularly, [this] { changes_.push_back(runner_->result()); });
  }
  static constexpr Duration kHangs = Seconds(100000);
  using All = std::vector<Heuristics>;

  TestLoop loop_;
  membership::DeviceOptions::Heuristics options_;
  std::optional<HeuristicsRunner> runner_;
  All changes_;
};

TEST_F(HeuristicsTest, OneFailureIsNoVerdict) {
  start();
  loop_.run(Seconds(29));
  EXPECT_EQ(changes_, All{Heuristics::kPassed});
  loop_.plans["/a"].code = 1;
  loop_.run(Ms(1200));  // It has run once more.
  loop_.plans["/a"].code = 0;
  loop_.run(Seconds(100));
  EXPECT_EQ(changes_, All{Heuristics::kPassed});
  loop_.plans["/a"].code = 1;
  loop_.run(Seconds(33));
  EXPECT_EQ(changes_, (All{Heuristics::kPassed, Heuristics::kFailed}));
  EXPECT_EQ(runner_->summary(), "fail: a (exit code 1)");
  loop_.plans["/a"].code = 0;
  loop_.run(Seconds(3));  // Not a whole interval.
  EXPECT_EQ(runner_->result(), Heuristics::kPassed);
}

TEST_F(HeuristicsTest, WhatHangsFailsAlsoWithAShorterInterval) {
  options_.interval = Ms(3000);
  start();
  loop_.run(Seconds(1));
  loop_.plans["/a"].takes = kHangs;
  loop_.run(Seconds(3 + 3 * 6));
  EXPECT_EQ(changes_, (All{Heuristics::kPassed, Heuristics::kFailed}));
}

TEST_F(HeuristicsTest, WhatTakesLongerThanTheIntervalPasses) {
  options_.interval = Ms(1000);
  loop_.plans["/a"].takes = Ms(4000);
  start();
  loop_.run(Seconds(60));
  EXPECT_EQ(changes_, All{Heuristics::kPassed});
  EXPECT_GE(loop_.started["/a"], 11);
}

TEST_F(HeuristicsTest, TheirScoresAreSummed) {
  options_.commands = {{"a", {"/a"}}, {"b", {"/b"}}, {"c", {"/c"}}};
  options_.scores = {{"a", 2}};
  options_.min_score = 2;
  loop_.plans["/a"].code = 1;
  loop_.plans["/b"].takes = Ms(3000);
  start();
  loop_.run(Seconds(2));
  EXPECT_EQ(runner_->result(), Heuristics::kNone) << "b may pass";
  loop_.run(Seconds(2));
  EXPECT_EQ(runner_->result(), Heuristics::kPassed);
  EXPECT_EQ(runner_->summary(), "pass, though not all: a (exit code 1)");
  loop_.plans["/c"].code = 1;
  loop_.run(Seconds(40));
  EXPECT_EQ(runner_->result(), Heuristics::kFailed);
  EXPECT_EQ(runner_->summary(), "fail: a (exit code 1), c (exit code 1)");
}

TEST_F(HeuristicsTest, TheSummarySaysWhyEachFails) {
  options_.commands = {{"a", {"/a"}}, {"b", {"/b"}}, {"c", {"/c"}}};
  loop_.plans["/a"].end = ProcessResult::End::kFailedToStart;
  loop_.plans["/a"].code = ENOENT;
  loop_.plans["/b"].code = 2;
  loop_.plans["/b"].errors = "\nb: no route\x1b\nusage: b HOST\n";
  loop_.plans["/c"].takes = kHangs;
  start();
  loop_.run(Seconds(17));
  EXPECT_EQ(runner_->summary(),
            "fail: a (/a: No such file or directory), b (exit code 2: b: no route?), c (did not end within "
            "5000 ms)");
}

TEST_F(HeuristicsTest, ARefreshWaitsForWhatBeganSince) {
  start(false);
  loop_.run(Seconds(60));
  EXPECT_EQ(loop_.started["/a"], 0);
  int fresh = 0;
  loop_.plans["/a"].takes = Ms(2000);
  runner_->refresh([&] { ++fresh; });
  loop_.run(Ms(1000));
  runner_->refresh([&] { fresh += 10; });
  loop_.run(Ms(1500));
  EXPECT_EQ(fresh, 0) << "what has ended by now began before";
  loop_.run(Seconds(100));
  EXPECT_EQ(fresh, 10);
  EXPECT_EQ(loop_.started["/a"], 2);
}

TEST_F(HeuristicsTest, BusyAgentsDoNotHoldThemUp) {
  start();
  loop_.run(Seconds(60));
  EXPECT_FALSE(loop_.waits);
}

TEST_F(HeuristicsTest, WhatCannotBeKilledFailsAndIsNotRunBesideItself) {
  loop_.plans["/a"] = {Seconds(100), 0, true};
  start();
  loop_.run(Seconds(3 * 5 + 1));
  EXPECT_EQ(changes_, All{Heuristics::kFailed});
  loop_.plans["/a"] = {};
  loop_.run(Seconds(80));
  EXPECT_EQ(loop_.started["/a"], 1);
  loop_.run(Seconds(10));
  EXPECT_EQ(loop_.started["/a"], 2);
  EXPECT_EQ(runner_->result(), Heuristics::kPassed);
}

TEST_F(HeuristicsTest, NothingIsCalledAfterTheEnd) {
  start();
  loop_.run(Ms(10));
  runner_.reset();
  loop_.run(Seconds(100));
  EXPECT_EQ(changes_, All{});
  EXPECT_EQ(loop_.started["/a"], 1);
}

}  // namespace
}  // namespace systole::qdevice
