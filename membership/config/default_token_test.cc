// The timers of a corosync.conf that sets no token.
#include <gtest/gtest.h>

#include "membership/config/config.h"
#include "membership/node/ring_node.h"
#include "membership/transport/links.h"

namespace systole::membership {
namespace {

ClusterConfig with_totem(const std::string& options, bool two_links) {
  std::string text = "totem {\n" + options + "\n}\nnodelist {\n";
  for (int id = 1; id <= 5; ++id) {
    text += fmt::format("node {{\nnodeid: {0}\nring0_addr: 192.0.2.{0}\n{1}}}\n", id,
                        two_links ? fmt::format("ring1_addr: 198.51.100.{}\n", id) : "");
  }
  return parse_corosync_conf(text + "}\n").value();
}

TEST(DefaultToken, OutlastsAPauseOfThreeSecondsThatBeginsWhileTheTokenRests) {
  const RingParameters used = ring_parameters(with_totem("", false));
  EXPECT_GT(used.token, Seconds(3) + used.hold + used.token_retransmit);
}

TEST(DefaultToken, AnExplicitTokenKeepsItsMeaning) {
  for (const int token : {500, 1000, 3650}) {
    const ClusterConfig config = with_totem(fmt::format("token: {}", token), false);
    EXPECT_EQ(ring_parameters(config).token, Milliseconds(token));
    EXPECT_EQ(path_times(config, 0).interval, Milliseconds(token));
  }
}

// An older daemon reads the same file as token: 1000, and expects frames at that pace.
TEST(DefaultToken, SendsAsOftenAsAnOlderDaemonExpects) {
  for (const bool two_links : {false, true}) {
    const ClusterConfig ours = with_totem("", two_links), older = with_totem("token: 1000", two_links);
    EXPECT_EQ(path_times(ours, 0).interval, path_times(older, 0).interval);
    EXPECT_EQ(ring_parameters(ours).token_retransmit, ring_parameters(older).token_retransmit);
    EXPECT_EQ(ring_parameters(ours).hold, ring_parameters(older).hold);
    EXPECT_EQ(ring_parameters(ours).heartbeat, ring_parameters(older).heartbeat);
  }
}

}  // namespace
}  // namespace systole::membership
