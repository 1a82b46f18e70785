// PassingFailures after a failed health check, on a clock that the test moves.
#include <gmock/gmock.h>

#include "lrmd/health_check.h"
#include "lrmd/testing/test_world.h"
#include "lrmd/watch/passing_failures.h"

namespace systole::lrmd {
namespace {

class MovedClock : public Clock, public Timers {
 public:
  Time now() const override { return now_; }
  WallTime wall() const override { return {}; }
  Id after(Duration delay, std::function<void()> fire) override {
    due_.emplace(std::pair(now_ + delay, ++last_), std::move(fire));
    return last_;
  }
  void cancel(Id id) override {
    std::erase_if(due_, [&](const auto& each) { return each.first.second == id; });
  }
  void post(std::function<void()> task) override { after({}, std::move(task)); }
  void run_all() {
    for (const Time end = now_ + Seconds(86400); !due_.empty() && now_ < end;) {
      const auto next = due_.extract(due_.begin());
      now_ = next.key().first;
      next.mapped()();
    }
  }

 private:
  Time now_{};
  Id last_ = 0;
  std::map<std::pair<Time, Id>, std::function<void()>> due_;
};

class RetryPausesTest : public testing::Test {
 protected:
  RetryPausesTest() {
    Paths paths;
    paths.run = world.dir;
    const auto set_count = [this](const auto&, int value, const PassingFailures::Done& done) {
      count = value;
      cleared = clock.now();
      done({});
    };
    failures.emplace(
        Ports{.clock = &clock, .timers = &clock, .files = world.files.get()}, Logger(), paths,
        PassingFailures::Cluster{[this](const auto&) { return count; }, set_count, [this] { return running; },
                                 [this](const auto&) { return retry; }, Seconds(3600)});
  }
  void fail_start(std::string_view obstacle = kFailedCheck) {
    failures->on_failure({"app", "start", {}}, std::string(obstacle));
    count = 1'000'000;
  }
  // The seconds from each stop until the ban has ended.
  std::vector<std::int64_t> pauses(std::size_t tries) {
    std::vector<std::int64_t> seconds(tries);
    for (std::int64_t& each : seconds) {
      const Time stopped = clock.now();
      fail_start();
      failures->on_stopped("app");
      clock.run_all();
      each = count == 0 ? (cleared - stopped) / Seconds(1) : -1;
    }
    return seconds;
  }

  TestWorld world;
  MovedClock clock;
  int count = 0;
  Time cleared;
  std::set<std::string> running;
  Retry retry = Retry::kSoon;
  std::optional<PassingFailures> failures;
};

TEST_F(RetryPausesTest, GrowToAMinuteOrLongerIfOtherResourcesWouldMove) {
  EXPECT_THAT(pauses(6), testing::ElementsAre(5, 10, 20, 40, 60, 60));
  retry = Retry::kLater;
  EXPECT_THAT(pauses(5), testing::ElementsAre(60, 120, 240, 480, 480));
  running = {"app"};
  EXPECT_THAT(pauses(2), testing::ElementsAre(1920, 3600));
}

TEST_F(RetryPausesTest, AWorkingServiceIsNeverMovedForATryButTheBanEndsAtOnceWhenItIsDown) {
  running = {"app"};
  retry = Retry::kNotNow;
  EXPECT_THAT(pauses(1), testing::ElementsAre(-1));
  const Time down = clock.now();
  running.clear();
  retry = Retry::kSoon;
  failures->on_change();
  clock.run_all();
  EXPECT_EQ(count, 0);
  EXPECT_LT(cleared - down, Seconds(1));
}

TEST_F(RetryPausesTest, TheBanStaysUntilTheStopAndAfterAnotherCause) {
  fail_start();
  clock.run_all();
  EXPECT_NE(count, 0);
  fail_start("");
  failures->on_stopped("app");
  clock.run_all();
  EXPECT_NE(count, 0);
}

}  // namespace
}  // namespace systole::lrmd
