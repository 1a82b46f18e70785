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

  void corosync_says(const char* status, unsigned joins) {
    keys_.settings["runtime.members.3.status"].text = status;
    keys_.settings["runtime.members.3.join_count"].text = std::to_string(joins);
  }
  void fenced() {
    hosts_.on_fenced(life_, kPatience);
    loop_.run_for(Milliseconds(10));
  }
  void ordered() {
    hosts_.on_ordered(life_);
    loop_.run_for(Milliseconds(10));
  }
  std::optional<DownHosts::State> state() {
    std::optional<DownHosts::State> answer;
    hosts_.ask(kHost, [&](const auto& found) { answer = found; });
    loop_.run_for(Milliseconds(10));
    return answer;
  }
  bool is_over(std::uint64_t stay) { return stay < state().value().confirmed_below; }

  TestLoop loop_;
  NodeLife life_{kHost, Incarnation{7}};
  membership::EngineKeys keys_;
  DownHosts hosts_{
      loop_, loop_, [this](auto done) {
        loop_.post([done, keys = std::make_shared<const membership::EngineKeys>(keys_)] { done(keys); });
      }};
};

TEST_F(DownHostsTest, AFencingConfirmsTheStaysBeforeIt) {
  corosync_says("left", 1);
  EXPECT_FALSE(is_over(1));
  fenced();
  loop_.run_for(10 * kPatience);
  corosync_says("left", 2);  // It came back without a daemon, and was lost again while nobody looked.
  EXPECT_TRUE(is_over(1));
  EXPECT_FALSE(is_over(2));
  fenced();
  EXPECT_TRUE(is_over(2));
}

TEST_F(DownHostsTest, AFencedMemberIsDownOnceCorosyncHasLostIt) {
  fenced();
  EXPECT_FALSE(is_over(1));
  EXPECT_TRUE(state().value().awaits_loss);
  loop_.run_for(kPatience / 2);
  corosync_says("left", 1);
  loop_.run_for(10 * kPatience);
  EXPECT_TRUE(is_over(1));
}

TEST_F(DownHostsTest, AFencingThatTheHostHasSurvivedDoesNotCountForALaterLoss) {
  fenced();
  loop_.run_for(2 * kPatience);
  EXPECT_FALSE(state().value().awaits_loss);
  corosync_says("left", 1);
  EXPECT_FALSE(is_over(1));
}

TEST_F(DownHostsTest, AnOutcomeThatComesAfterTheRebootCountsOnlyForTheEarlierStay) {
  unsigned stay = 1;
  for (const char* at_the_outcome : {"joined", "left"}) {
    corosync_says("left", stay);
    ordered();
    corosync_says(at_the_outcome, ++stay);
    ordered();  // Sent again in a new view.
    fenced();
    corosync_says("left", stay);
    EXPECT_TRUE(is_over(stay - 1));
    EXPECT_FALSE(is_over(stay));
  }
}

TEST_F(DownHostsTest, AnOrderWithoutASuccessDoesNotLimitTheFencingOfALaterDaemon) {
  unsigned stay = 0;
  for (const bool by_device : {true, false}) {
    corosync_says("left", ++stay);
    ordered();
    corosync_says("left", ++stay);
    life_.incarnation = Incarnation{raw(life_.incarnation) + 1};
    if (by_device) ordered();
    fenced();
    EXPECT_TRUE(is_over(stay));
  }
}

TEST_F(DownHostsTest, MissingKeysAreNoAnswer) {
  corosync_says("left", 1);
  fenced();
  corosync_says("joined", 2);
  EXPECT_FALSE(is_over(2));
  keys_.settings.erase("runtime.members.3.status");
  EXPECT_FALSE(state());
  keys_.settings = {{"totem.version", {"u32", "2"}}};
  EXPECT_FALSE(state());
}

TEST_F(DownHostsTest, NothingIsKnownWithoutCorosyncOrFromAnEarlierOne) {
  corosync_says("left", 1);
  fenced();
  keys_.settings.clear();
  EXPECT_FALSE(state());
  ++keys_.connection;
  corosync_says("left", 1);
  EXPECT_FALSE(is_over(1));
}

}  // namespace
}  // namespace systole::controller
