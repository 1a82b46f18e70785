#include "lrmd/watch/passing_failures.h"

#include "lrmd/testing/test_world.h"

namespace systole::lrmd {
namespace {

class PassingFailuresTest : public ::testing::Test {
 protected:
  using Counter = PassingFailures::Counter;
  static constexpr int kFatal = 1'000'000;

  PassingFailuresTest() {
    paths.run = paths.own_agents = world.dir;
    // Every obstacle ends when the file "gone" appears.
    world.script("systole/IPaddr2", fmt::format("shift; cd {}; echo $$ >pid; echo \"$@\" >asked\n"
                                                "until rm gone 2>/dev/null; do sleep 0.01; done\n"
                                                "printf '%s\\n' \"$@\"\n",
                                                world.dir));
    start_daemon();
  }

  void start_daemon() {
    const auto set_count = [this](const Counter& counter, int count, const PassingFailures::Done& done) {
      if (std::exchange(refuses, false)) return done(fail(Errc::kUnavailable, "the cluster is just forming"));
      counts[counter] = count;
      done({});
      failures->on_change();
    };
    failures.emplace(world.ports(), Logger(), paths,
                     PassingFailures::Cluster{[this](const Counter& counter) { return counts[counter]; },
                                              set_count, [this] { return running; }});
    failures->on_change();
  }
  void fails(const Counter& counter, const std::string& obstacle = "192.0.2.1 /carrier=1") {
    failures->on_failure(counter, obstacle);
    counts[counter] = counter.task == "start" ? kFatal : counts[counter] + 1;
    failures->on_change();
  }
  bool watches_for(const std::string& milliseconds) {
    return world.wait_until([&] { return world.read("asked").ends_with("/steady=" + milliseconds + "\n"); });
  }
  bool ends_with_count(const Counter& counter, int count) {
    world.write("gone", "");
    return world.wait_until([&] { return counts[counter] == count; });
  }

  TestWorld world;
  Paths paths;
  const Counter start{"ip", "start", {}}, monitor{"ip", "monitor", Seconds(10)};
  std::map<Counter, int> counts;
  std::set<std::string> running;
  bool refuses = false;
  std::optional<PassingFailures> failures;
};

TEST_F(PassingFailuresTest, TakesBackOnlyWhatObstaclesHaveAdded) {
  fails(monitor, "");
  fails(monitor);
  fails(monitor, "");
  fails(monitor);
  fails(start);
  ASSERT_TRUE(watches_for("1000"));
  EXPECT_EQ(counts[start], kFatal);
  EXPECT_TRUE(ends_with_count(start, 0));
  EXPECT_EQ(counts[monitor], 2);
}

TEST_F(PassingFailuresTest, KeepsAStartThatHasSinceFailedForAnotherCause) {
  fails(monitor);
  fails(start);
  counts[start] = 0;  // A cleanup.
  fails(start, "");
  EXPECT_TRUE(ends_with_count(monitor, 0));
  EXPECT_EQ(counts[start], kFatal);
}

TEST_F(PassingFailuresTest, DoesNotBringBackFailuresThatWereCleanedUp) {
  fails(monitor, "");
  fails(monitor);
  counts[monitor] = 0;
  fails(monitor);
  EXPECT_TRUE(ends_with_count(monitor, 0));
}

TEST_F(PassingFailuresTest, WaitsLongerEachTimeButNotForAnAddressThatRunsNowhere) {
  running = {"ip"};
  for (const char* steady : {"1000", "30000", "60000"}) {
    fails(start);
    ASSERT_TRUE(watches_for(steady)) << world.read("asked");
    ASSERT_TRUE(ends_with_count(start, 0));
  }
  fails(start);
  ASSERT_TRUE(watches_for("120000"));
  running.clear();
  failures->on_change();
  EXPECT_TRUE(watches_for("1000"));
}

TEST_F(PassingFailuresTest, GoesOnAfterTheCountsWereMissingWhileTheNodeJoined) {
  fails(start);
  ASSERT_TRUE(watches_for("1000"));
  counts[start] = 0;
  failures->on_change();
  ASSERT_TRUE(world.wait_until([&] { return !is_alive(world.read_pid("pid")); }));
  counts[start] = kFatal;
  failures->on_change();
  EXPECT_TRUE(ends_with_count(start, 0));
}

TEST_F(PassingFailuresTest, OutlastsARestartOfTheDaemonAndARefusal) {
  fails(monitor, "");
  fails(monitor);
  fails(start);
  start_daemon();
  refuses = true;
  ASSERT_TRUE(ends_with_count(start, 0));
  EXPECT_EQ(counts[monitor], 2);
  EXPECT_TRUE(ends_with_count(monitor, 1));
  EXPECT_FALSE(std::filesystem::exists(world.dir + "/obstacles"));
}

}  // namespace
}  // namespace systole::lrmd
