#include "controller/fencing/down_hosts.h"

#include <gtest/gtest.h>

#include "controller/testing/test_cluster.h"

namespace systole::controller {
namespace {

constexpr NodeId kHost{3};
constexpr Seconds kPatience{10};

class DownHostsTest : public testing::Test {
 protected:
  DownHostsTest() { corosync_says("joined", 1); }

  void corosync_says(const char* status, int joins) {
    keys_.settings["runtime.members.3.status"].text = status;
    keys_.settings["runtime.members.3.join_count"].text = std::to_string(joins);
  }
  void fenced() {
    hosts_.on_fenced(kHost, kPatience);
    loop_.run_for(Milliseconds(10));
  }
  bool is_down() {
    std::optional<bool> answer;
    hosts_.ask(kHost, [&](bool down) { answer = down; });
    loop_.run_for(Milliseconds(10));
    EXPECT_TRUE(answer);
    return answer.value_or(false);
  }

  TestLoop loop_;
  membership::EngineKeys keys_;
  DownHosts hosts_{
      loop_, loop_, [this](auto done) {
        loop_.post([done, keys = std::make_shared<const membership::EngineKeys>(keys_)] { done(keys); });
      }};
};

TEST_F(DownHostsTest, ALostHostIsDownFromItsFencingUntilItJoinsAgain) {
  corosync_says("left", 1);
  EXPECT_FALSE(is_down());
  fenced();
  loop_.run_for(10 * kPatience);
  EXPECT_TRUE(is_down());
  corosync_says("left", 2);  // It came back without a daemon, and was lost again while nobody looked.
  EXPECT_FALSE(is_down());
  fenced();
  EXPECT_TRUE(is_down());
}

TEST_F(DownHostsTest, AFencedMemberIsDownOnceCorosyncHasLostIt) {
  fenced();
  EXPECT_FALSE(is_down());
  EXPECT_TRUE(hosts_.awaits_loss(kHost));
  loop_.run_for(kPatience / 2);
  corosync_says("left", 1);
  loop_.run_for(10 * kPatience);
  EXPECT_TRUE(is_down());
}

TEST_F(DownHostsTest, AFencingThatTheHostHasSurvivedDoesNotCountForALaterLoss) {
  fenced();
  loop_.run_for(2 * kPatience);
  EXPECT_FALSE(hosts_.awaits_loss(kHost));
  corosync_says("left", 1);
  EXPECT_FALSE(is_down());
}

TEST_F(DownHostsTest, NothingIsKnownWithoutCorosyncOrAfterALossOfQuorum) {
  corosync_says("left", 1);
  fenced();
  keys_.settings.clear();
  EXPECT_FALSE(is_down());
  hosts_.on_view({}, false);
  corosync_says("left", 1);  // A new Corosync has counted to one again.
  EXPECT_FALSE(is_down());
}

}  // namespace
}  // namespace systole::controller
