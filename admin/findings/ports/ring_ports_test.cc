#include "admin/findings/ports/ring_ports.h"

#include <gmock/gmock.h>

namespace systole::cli {
namespace {

using enum KnockAnswer;
using testing::HasSubstr;

// n1's view of its one link to the member n2.
class RingPortsTest : public testing::Test {
 protected:
  RingPortsTest() {
    info.nodes = {{.id = 1, .name = "n1", .member = true}, {.id = 2, .name = "n2", .member = true}};
    info.links = {{.peer = 2, .local = "10.0.0.1", .remote = "10.0.0.2", .up = true}};
    info.ring_state = "OPERATIONAL";
  }

  // What is said if the knocks get these answers in turn, and `meanwhile` happens in each pause.
  std::string said(std::vector<KnockAnswer> answers,
                   const std::function<void(ClusterInfo&)>& meanwhile = {}) {
    ClusterInfo later = info;
    std::size_t turn = 0;
    waited = {};
    const auto knock = [&](const std::vector<Knock>& knocks, Milliseconds) {
      return std::vector(knocks.size(), answers.at(turn++));
    };
    const auto info_after = [&](Milliseconds pause) {
      waited += pause;
      if (meanwhile && pause.count() > 0) meanwhile(later);
      return Result<ClusterInfo>(later);
    };
    std::string text;
    for (const Finding& each : ring_port_findings(info, {knock, info_after})) text += each.sentence();
    return text;
  }

  static void hear(ClusterInfo& later) { ++later.links[0].rx_link.packets; }
  static void rotate(ClusterInfo& later) { ++later.counters["tokens"]; }

  ClusterInfo info;
  Milliseconds waited{0};
};

TEST_F(RingPortsTest, AClearAnswerNeedsNoWait) {
  EXPECT_EQ(said({kOpen}), "");
  EXPECT_EQ(waited.count(), 0);
  EXPECT_EQ(said({kNotAsked}), "");
  EXPECT_THAT(said({kRejected}), HasSubstr("TCP port 5405 of n2"));
  EXPECT_EQ(waited.count(), 0);
}

TEST_F(RingPortsTest, SilenceCountsOnlyIfTheNodeIsHeardBetweenTwoKnocks) {
  EXPECT_THAT(said({kNone, kNone}, hear), HasSubstr("a firewall drops it"));
  EXPECT_THAT(said({kNone, kNone}, rotate), HasSubstr("a firewall drops it"));
  EXPECT_EQ(said({kNone, kNone}), "");
  EXPECT_EQ(said({kReset, kReset}), "");
  EXPECT_EQ(said({kNone, kOpen}, hear), "");
}

TEST_F(RingPortsTest, ATokenThatMayHaveGoneAnotherWayProvesNothing) {
  EXPECT_EQ(said({kNone, kNone}, [](ClusterInfo& later) { later.counters["tokens"] = 1; }), "");
  EXPECT_EQ(said({kNone, kNone},
                 [](ClusterInfo& later) {
                   rotate(later);
                   later.ring_sequence = 4;
                 }),
            "");
  info.links.push_back({.peer = 2, .link = 1, .up = true});
  EXPECT_EQ(said({kNone, kNone}, rotate), "");
}

TEST_F(RingPortsTest, ATokenOfANewRingProvesNothingWhileTheOldMembersAreStillListed) {
  const auto rotate_in_new_ring = [](ClusterInfo& later) {
    rotate(later);
    later.counters["views"] = 1;
  };
  EXPECT_EQ(said({kNone, kNone}, rotate_in_new_ring), "");
}

TEST_F(RingPortsTest, ALossyLinkAndAnAbsentNodeAreNotJudged) {
  info.links[0].loss = 0.2;
  EXPECT_EQ(said({kNone, kNone}, hear), "");
  info.links[0].loss = 0;
  info.nodes[1].member = false;
  EXPECT_EQ(said({kNone, kNone}, hear), "");
}

TEST_F(RingPortsTest, UdpIsCalledClosedOnlyIfTheDaemonIsHeardAndTheLinkHadTimeToComeUp) {
  info.links.push_back({.peer = 2, .link = 1});
  info.totem["interface.1.knet_ping_interval"] = 100;
  EXPECT_THAT(said({kOpen, kOpen}, hear), HasSubstr("UDP port 5406 is closed"));
  EXPECT_THAT(said({kOpen, kOpen}), HasSubstr("Unless its daemon hangs"));
  EXPECT_EQ(said({kOpen, kOpen}, [](ClusterInfo& later) { later.links[1].up = true; }), "");
  info.totem["interface.1.knet_ping_interval"] = 5000;
  EXPECT_THAT(said({kOpen, kOpen}, hear), HasSubstr("Unless its daemon hangs"));
}

}  // namespace
}  // namespace systole::cli
