#include "lrmd/watched_processes.h"

#include <gtest/gtest.h>

#include <csignal>

namespace systole::lrmd {
namespace {

// It is the watch's one timer, and a helper whose programs end only when the test says so. It has no clock:
// to the watch, a pause of the machine is one tick.
class HelperWatch : public testing::Test, public Timers, public Processes {
 protected:
  Timers::Id after(Duration, std::function<void()> fire) override {
    tick_ = std::move(fire);
    return 1;
  }
  void cancel(Timers::Id) override { tick_ = nullptr; }
  void post(std::function<void()>) override { FAIL(); }
  Processes::Id start(ProcessSpec, std::function<void(ProcessResult)> done) override {
    ends_.push_back(std::move(done));
    return ends_.size();
  }
  void kill(Processes::Id, int) override {}

  void pass(int seconds) {
    for (; seconds > 0 && tick_; --seconds) {
      std::exchange(tick_, nullptr)();
      if (!stuck_ && pong_) std::exchange(pong_, nullptr)();
    }
  }

  std::function<void()> tick_, pong_;
  std::vector<std::function<void(ProcessResult)>> ends_;
  bool stuck_ = false;
  int given_up_ = 0;
  WatchedProcesses watched_{*this, Logger(), *this,
                            [this](std::function<void()> answered) { pong_ = std::move(answered); },
                            [this] { ++given_up_; }};
};

TEST_F(HelperWatch, AStuckHelperIsSilentUntilItAnswersAndIsKeptWhileNothingIsOverdue) {
  const auto ended = watched_.start({}, {});
  watched_.kill(ended, SIGKILL);
  ends_.at(0)({});
  watched_.kill(ended, SIGKILL);
  watched_.start({}, {});
  stuck_ = true;
  pass(5);
  EXPECT_FALSE(watched_.is_silent());
  pass(1);
  EXPECT_TRUE(watched_.is_silent());
  pass(600);
  stuck_ = false;
  pass(1);
  EXPECT_FALSE(watched_.is_silent());
  EXPECT_EQ(given_up_, 0);
}

TEST_F(HelperWatch, ItIsGivenUpOnceFifteenSecondsAfterATimeout) {
  stuck_ = true;
  const auto id = watched_.start({}, {});
  pass(20);
  watched_.kill(id, SIGKILL);
  pass(15);
  EXPECT_EQ(given_up_, 0);
  pass(1);
  EXPECT_EQ(given_up_, 1);
  pass(60);
  EXPECT_EQ(given_up_, 1);
}

TEST_F(HelperWatch, AnAgentThatCannotBeKilledIsNotHeldAgainstIt) {
  watched_.kill(watched_.start({}, {}), SIGKILL);
  pass(600);
  EXPECT_FALSE(watched_.is_silent());
  // Short silences do not add up either.
  for (int i = 0; i < 10; ++i) {
    stuck_ = !stuck_;
    pass(10);
  }
  EXPECT_EQ(given_up_, 0);
}

TEST_F(HelperWatch, ABusyHelperThatReportsResultsIsNotSilent) {
  stuck_ = true;
  for (int i = 0; i < 10; ++i) {
    watched_.start({}, {});
    pass(3);
    EXPECT_FALSE(watched_.is_silent());
    ends_.back()({});
  }
}

}  // namespace
}  // namespace systole::lrmd
