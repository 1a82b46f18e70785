#include "base/os/loop_watch.h"

#include <gtest/gtest.h>

#include <map>

namespace systole {
namespace {

// A loop that runs when the test says so.
class Loop : public Timers {
 public:
  Id after(Duration delay, std::function<void()> fire) override {
    due_[{now_ + delay, ++last_}] = std::move(fire);
    return last_;
  }
  void cancel(Id id) override {
    std::erase_if(due_, [id](const auto& one) { return one.first.second == id; });
  }
  void post(std::function<void()> task) override { after({}, std::move(task)); }
  void run_for(Duration span) {
    now_ += span;
    while (!due_.empty() && due_.begin()->first.first <= now_) {
      const auto fire = std::move(due_.begin()->second);
      due_.erase(due_.begin());
      fire();
    }
  }

 private:
  Duration now_{};
  Id last_ = 0;
  std::map<std::pair<Duration, Id>, std::function<void()>> due_;
};

class LoopWatchTest : public ::testing::Test {
 protected:
  void run(Seconds seconds, bool watched_too) {
    for (Seconds s{0}; s < seconds; ++s) {
      if (watched_too) watched_.run_for(Seconds(1));
      own_.run_for(Seconds(1));
    }
  }
  unsigned warnings_ = 0;
  std::vector<std::string> given_up_;
  Loop own_, watched_;
  LoopWatch watch_{own_, watched_,
                   Logger([this](Level, std::string_view, std::string_view) { ++warnings_; }, "watch"),
                   [this](const std::string& why) { given_up_.push_back(why); }};
};

TEST_F(LoopWatchTest, ALoopThatAnswersIsLeftAlone) {
  watch_.start();
  run(Seconds(100), true);
  EXPECT_EQ(warnings_, 0U);
  EXPECT_TRUE(given_up_.empty());
}

TEST_F(LoopWatchTest, ALoopThatHangsIsToldOfAndThenGivenUpOnce) {
  watch_.start();
  run(Seconds(10), true);
  run(LoopWatch::kWarnAfter + Seconds(1), false);
  EXPECT_EQ(warnings_, 1U);
  run(LoopWatch::kGiveUpAfter - LoopWatch::kWarnAfter - Seconds(2), false);
  EXPECT_TRUE(given_up_.empty());
  run(Seconds(100), false);
  EXPECT_EQ(given_up_, std::vector<std::string>{"the main loop has not responded for 15 s"});
}

TEST_F(LoopWatchTest, AWatchThatOnlyReportsAnnouncesNoEnd) {
  std::vector<std::string> lines;
  Seconds silence{0};
  const Logger log([&](Level, std::string_view, std::string_view line) { lines.emplace_back(line); },
                   "watch");
  LoopWatch watch(own_, watched_, log, nullptr, {"the loop", "it waits"}, [&](Seconds s) { silence = s; });
  watch.start();
  run(Seconds(100), false);
  EXPECT_EQ(silence, Seconds(100));
  EXPECT_EQ(lines, std::vector<std::string>{"the loop has not responded for 3 s: it waits"});
}

TEST_F(LoopWatchTest, ALoopThatGoesOnInTimeBeginsAnew) {
  watch_.start();
  for (int i = 0; i < 5; ++i) {
    run(LoopWatch::kGiveUpAfter - Seconds(2), false);
    run(Seconds(2), true);
  }
  EXPECT_EQ(warnings_, 10U);  // That it hangs, and that it goes on.
  EXPECT_TRUE(given_up_.empty());
}

// Both loops stood still: nobody has hung.
TEST_F(LoopWatchTest, AProcessThatWasStoppedIsNotBlamed) {
  watch_.start();
  run(Seconds(10), true);
  own_.run_for(Seconds(3600));
  run(Seconds(10), true);
  EXPECT_TRUE(given_up_.empty());
}

}  // namespace
}  // namespace systole
