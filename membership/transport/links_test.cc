// The links' parts, each by itself; together they are tested in sim/ring/ring_links_test.cc.
#include <gtest/gtest.h>

#include "membership/crypto/replay_window.h"
#include "membership/transport/links.h"

namespace systole::membership {
namespace {

Bytes pattern(std::size_t size) {
  Bytes bytes(size);
  for (std::size_t i = 0; i < size; ++i) bytes[i] = static_cast<std::uint8_t>(i * 31 + i / 256);
  return bytes;
}

TEST(Parts, ComeTogetherInAnyOrderAndOnce) {
  const Bytes frame = pattern(5000);
  const auto parts = cut_into_parts(frame, 7, 1000);
  ASSERT_EQ(parts.size(), 6U);
  Assembly assembly;
  for (std::size_t i = parts.size(); i-- > 1;) {
    EXPECT_LE(parts[i].size(), 1000U);
    EXPECT_TRUE(assembly.take(*decode_part(parts[i])).empty());
    EXPECT_TRUE(assembly.take(*decode_part(parts[i])).empty());
  }
  const ByteView whole = assembly.take(*decode_part(parts[0]));
  EXPECT_EQ(Bytes(whole.begin(), whole.end()), frame);
}

TEST(Parts, MemoryIsBoundedAndOddOnesEndTheirFrame) {
  Assembly assembly;
  const Bytes piece(1000);
  for (std::uint32_t frame = 1; frame < 10000; ++frame)
    EXPECT_TRUE(assembly.take({frame, 0, 2, piece}).empty());
  EXPECT_TRUE(assembly.take({1, 1, 2, piece}).empty());     // Its first part was given up.
  EXPECT_TRUE(assembly.take({9999, 1, 3, piece}).empty());  // Says three now.
  EXPECT_TRUE(assembly.take({9999, 1, 2, piece}).empty());
  EXPECT_FALSE(assembly.take({9999, 0, 2, piece}).empty());
  EXPECT_TRUE(cut_into_parts(pattern(70000), 1, 1000).empty());
  EXPECT_FALSE(decode_part(Bytes{35, 0, 0, 0, 0, 2, 2, 1}));  // Part 2 of 2, counted from 0.
}

TEST(ReplayWindow, KnowsWhatCameAndByWhichLink) {
  ReplayWindow window(64);
  EXPECT_EQ(window.judge(0, 0), ReplayWindow::kReplay);
  window.mark(10, 1);
  EXPECT_EQ(window.judge(10, 1), ReplayWindow::kReplay);
  EXPECT_EQ(window.judge(10, 0), ReplayWindow::kOtherLink);
  EXPECT_EQ(window.judge(9, 0), ReplayWindow::kNew);
  window.mark(1000, 0);
  EXPECT_EQ(window.judge(10, 0), ReplayWindow::kReplay);
  EXPECT_EQ(window.judge(936, 0), ReplayWindow::kReplay);
  EXPECT_EQ(window.judge(937, 0), ReplayWindow::kNew);
}

class PathTest : public ::testing::Test {
 protected:
  Path path{{"10.0.0.2", 5405}, PathSize(1500, Seconds(30))};
  PathTimes times{Milliseconds(100), Milliseconds(300), 2, 16};
  Time now{Seconds(10)};
  std::uint64_t number = 0;
  Incarnation life{7};
  // The peer's beat, which heard ours of `ago` before.
  bool beat(Duration ago, std::uint16_t lost = 0) {
    const auto stamp = static_cast<std::uint64_t>((now - ago).time_since_epoch().count());
    const Beat::Echo echo{NodeId{1}, stamp, 0, lost};
    return path.beat(life,
                     {++number, static_cast<std::uint64_t>(now.time_since_epoch().count()), false, {echo}},
                     &echo, times, now);
  }
};

TEST(PathTimesTest, BeatsAreSentOftenEnoughForTheTimeoutThatIsGiven) {
  const auto times = [](std::optional<Milliseconds> interval, std::optional<Milliseconds> timeout) {
    ClusterConfig config;  // One link.
    config.totem.token = Milliseconds(3000);
    config.totem.links[0].ping_interval = interval;
    config.totem.links[0].ping_timeout = timeout;
    const PathTimes found = path_times(config, 0);
    return std::pair(found.interval / Milliseconds(1), found.timeout / Milliseconds(1));
  };
  using Pair = std::pair<std::int64_t, std::int64_t>;
  EXPECT_EQ(times({}, {}), Pair(3000, 9000));
  EXPECT_EQ(times({}, Milliseconds(1500)), Pair(500, 1500));
  EXPECT_EQ(times({}, Milliseconds(30000)), Pair(3000, 30000));
  EXPECT_EQ(times(Milliseconds(1000), Milliseconds(1500)), Pair(1000, 1500));
  EXPECT_EQ(times(Milliseconds(200), {}), Pair(200, 600));
}

TEST_F(PathTest, IsUpByProofOfBothDirectionsOnly) {
  EXPECT_FALSE(path.beat(life, {++number, 5, false, {}}, nullptr, times, now));  // It does not hear us.
  EXPECT_FALSE(path.up());
  EXPECT_TRUE(beat(Milliseconds(2)));
  EXPECT_TRUE(path.up());
  EXPECT_EQ(path.latency(), Milliseconds(2));
  now += Milliseconds(301);
  EXPECT_TRUE(path.expire(times, now));
  EXPECT_FALSE(path.up());
  EXPECT_FALSE(beat(Milliseconds(2)));  // One proof is not enough after a loss.
  now += Milliseconds(100);
  EXPECT_TRUE(beat(Milliseconds(4)));
  EXPECT_EQ(path.ups(), 2U);
  EXPECT_EQ(path.downs(), 1U);
  EXPECT_EQ(path.samples(), 3U);
  EXPECT_EQ(path.latency_min(), Milliseconds(2));
  EXPECT_EQ(path.latency_max(), Milliseconds(4));
}

TEST_F(PathTest, AFasterClockOfThePeerDoesNotKeepThePathDown) {
  const Time sent = now;
  now += Milliseconds(200);
  const auto echo = [&](Duration held) {
    return Beat::Echo{NodeId{1}, static_cast<std::uint64_t>(sent.time_since_epoch().count()),
                      static_cast<std::uint64_t>(held.count()), 0};
  };
  const Beat::Echo absurd = echo(Milliseconds(230)), fast = echo(Milliseconds(202));
  EXPECT_FALSE(path.beat(life, {++number, 5, false, {absurd}}, &absurd, times, now));
  EXPECT_TRUE(path.beat(life, {++number, 6, false, {fast}}, &fast, times, now));
  EXPECT_GT(path.latency(), Duration{});
  EXPECT_LT(path.latency(), Milliseconds(1));
}

TEST_F(PathTest, AnOldOrFutureEchoProvesNothing) {
  EXPECT_FALSE(beat(Milliseconds(400)));
  EXPECT_FALSE(beat(-Milliseconds(5)));
  const Beat::Echo before_all_time{NodeId{1}, (1ULL << 63U) + 5, 0, 0};
  EXPECT_FALSE(path.beat(life, {++number, 5, false, {before_all_time}}, &before_all_time, times, now));
  EXPECT_EQ(path.latency(), Duration{});
  EXPECT_FALSE(path.up());
}

// Its host has booted: its clock begins anew, and so do its beats' numbers.
TEST_F(PathTest, AnotherLifeOfThePeerIsAnsweredByItsOwnClock) {
  beat(Milliseconds(1));
  EXPECT_EQ(path.echo(NodeId{2}, now).stamp, static_cast<std::uint64_t>(now.time_since_epoch().count()));
  path.beat(Incarnation{8}, {1, 5, false, {}}, nullptr, times, now);
  EXPECT_EQ(path.echo(NodeId{2}, now).stamp, 5U);
  EXPECT_EQ(path.loss(), 0);
  beat(Milliseconds(1));  // A late one of its former life.
  EXPECT_EQ(path.echo(NodeId{2}, now).stamp, 5U);
}

TEST_F(PathTest, OneProofIsEnoughAfterARestartOfThePeer) {
  beat(Milliseconds(1));
  now += Seconds(1);
  ASSERT_TRUE(path.expire(times, now));
  life = Incarnation{8};
  EXPECT_TRUE(beat(Milliseconds(1)));
}

TEST_F(PathTest, ALateFirstAnswerDoesNotCountForTheLatency) {
  beat(Milliseconds(250));
  beat(Milliseconds(2));
  EXPECT_EQ(path.latency(), Milliseconds(2));
  EXPECT_EQ(path.round_trip(), Milliseconds(2));
}

TEST_F(PathTest, LossIsThatOfTheWorseDirection) {
  for (int i = 0; i < 64; ++i) {
    now += Milliseconds(100);
    if (i % 4 == 0) ++number;  // One in five does not come.
    beat(Milliseconds(1), 3);
  }
  EXPECT_NEAR(path.loss(), 0.2, 0.02);
  for (int i = 0; i < 64; ++i) {
    now += Milliseconds(100);
    beat(Milliseconds(1), 32);
  }
  EXPECT_EQ(path.loss(), 0.5);
}

// One link and Corosync's default token: the last 64 beats span four minutes.
class SlowPathTest : public PathTest {
 protected:
  SlowPathTest() { times = {Milliseconds(3650), Milliseconds(10950), 2, 16}; }
  // The first `lost` beats do not come, and the next `arriving` ones do.
  void beats(unsigned lost, unsigned arriving, Duration round_trip = Milliseconds(1)) {
    number += lost;
    now += lost * times.interval;
    path.expire(times, now);
    for (unsigned i = 0; i < arriving; ++i) {
      now += times.interval;
      beat(round_trip);
    }
  }
  unsigned told_to_peer() const { return path.echo(NodeId{2}, now).lost; }
};

TEST_F(SlowPathTest, AnOutageThatHasEndedIsNoLoss) {
  for (const unsigned lost : {3U, 5U, 63U, 64U, 1000U}) {
    beats(0, 20);
    beats(lost, 2);
    EXPECT_TRUE(path.up());
    EXPECT_EQ(path.loss(), 0) << lost;
    EXPECT_EQ(told_to_peer(), 0U) << lost;
  }
  beats(1, 1);
  EXPECT_EQ(told_to_peer(), 1U) << "a lost beat does not bring the outages back";
}

TEST_F(SlowPathTest, OutagesThatFollowEachOtherAreLoss) {
  beats(0, 20);
  for (int outages = 0; outages < 3; ++outages) beats(4, 8);
  EXPECT_EQ(told_to_peer(), 8U);
  beats(100, 1);
  EXPECT_EQ(told_to_peer(), 63U);
}

TEST_F(SlowPathTest, SteadyLossShowsThroughAnOutageAndEndsWithinAMinute) {
  for (int i = 0; i < 20; ++i) beats(1, 7);
  EXPECT_EQ(path.loss(), 0.125);
  beats(100, 1);
  EXPECT_GE(path.loss(), 0.1);
  beats(1, 11);
  EXPECT_GE(path.loss(), 0.1);
  beats(0, 1);
  EXPECT_EQ(path.loss(), 0) << "44 s after the last lost beat";
  beats(1, 1);
  EXPECT_GE(path.loss(), 0.1) << "if it goes on, the earlier loss counts again";
}

TEST_F(SlowPathTest, HighLatencyEndsWithinAMinute) {
  beats(0, 30, Seconds(3));
  beats(0, 11);
  EXPECT_GT(path.latency(), Seconds(1));
  beats(0, 1);
  EXPECT_EQ(path.latency(), Milliseconds(1));
}

// A network that carries packets up to `carries`; what the path's size is after a while.
std::uint16_t found(PathSize& size, std::uint16_t carries, Time& now, Duration span) {
  for (const Time end = now + span; now < end; now += Milliseconds(10)) {
    while (const auto probe = size.probe(now, Milliseconds(1))) {
      if (*probe > carries) break;
      size.answered(*probe, now);
    }
  }
  return size.size();
}

TEST(PathSize, ClimbsToWhatPassesAndFallsWhenLessDoes) {
  Time now{Seconds(1)};
  PathSize size(PathSize::kMost, Seconds(30));
  EXPECT_EQ(size.size(), 1280);
  size.ask(now);
  EXPECT_EQ(found(size, 1500, now, Seconds(1)), 1500);
  EXPECT_EQ(found(size, 9000, now, Seconds(31)), 9000);
  size.doubt(now);
  EXPECT_EQ(found(size, 1400, now, Seconds(1)), 1400);
  size.doubt(now);
  EXPECT_EQ(found(size, 600, now, Seconds(2)), 576);
  EXPECT_EQ(found(size, 100, now, Seconds(100)), 576);  // Never less.
}

TEST(PathSize, AnotherConfigurationCountsAtOnce) {
  Time now{Seconds(1)};
  PathSize size(PathSize::kMost, Seconds(30));
  size.ask(now);
  ASSERT_EQ(found(size, 1500, now, Seconds(1)), 1500);
  size.configure(1300, Seconds(30), now);
  EXPECT_EQ(size.size(), 1300);
  EXPECT_EQ(found(size, 1500, now, Seconds(60)), 1300);
  size.configure(PathSize::kMost, Seconds(30), now);
  EXPECT_EQ(size.size(), 1300);
  EXPECT_EQ(found(size, 1500, now, Seconds(1)), 1500);
}

TEST(PathSize, ConfigurationIsTheMost) {
  Time now{Seconds(1)};
  PathSize size(1492, Seconds(30));
  size.ask(now);
  EXPECT_EQ(found(size, 9000, now, Seconds(40)), 1492);
}

ClusterConfig two_links(const std::string& interface) {
  return parse_corosync_conf(
             "totem {\ntransport: udp\ninterface {\nlinknumber: 1\n" + interface +
             "}\n}\nnodelist {\nnode {\nnodeid: 1\nring0_addr: 10.0.0.1\nring1_addr: 10.1.0.1\n}\n"
             "node {\nnodeid: 2\nring0_addr: 10.0.0.2\nring1_addr: 10.1.0.2\n}\n}\n")
      .value();
}

TEST(Bindings, ByAddressOrByNetwork) {
  const std::vector<Interface> host{
      {"127.0.0.1", 8}, {"10.0.0.1", 24}, {"10.1.0.77", 16}, {"fe80::1%eth0", 64}};
  auto by_address = two_links("");
  ASSERT_TRUE(resolve_bindings(by_address, NodeId{1}, host));
  EXPECT_EQ(by_address.local_address(NodeId{1}, 0), "10.0.0.1");
  EXPECT_EQ(by_address.local.at(0).broadcast, "10.0.0.255");
  EXPECT_EQ(by_address.local_address(NodeId{1}, 1), "10.1.0.1");  // It may come.
  EXPECT_EQ(by_address.local.at(1).address, "");
  ASSERT_EQ(by_address.warnings.size(), 1U);
  EXPECT_NE(by_address.warnings[0].find("does not have the address 10.1.0.1"), std::string::npos);
  auto by_network = two_links("bindnetaddr: 10.1.0.0\n");
  (void)resolve_bindings(by_network, NodeId{1}, host);
  EXPECT_EQ(by_network.local_address(NodeId{1}, 1), "10.1.0.77");
  EXPECT_EQ(by_network.local.at(1).broadcast, "10.1.255.255");
  auto nowhere = two_links("bindnetaddr: 192.168.7.0\n");
  (void)resolve_bindings(nowhere, NodeId{1}, host);
  EXPECT_EQ(nowhere.local_address(NodeId{1}, 1), "10.1.0.1");
  ASSERT_EQ(nowhere.warnings.size(), 1U);
  EXPECT_NE(nowhere.warnings[0].find("10.1.0.77/16"), std::string::npos);
}

// Left over in old files; the others send to the nodelist's address.
TEST(Bindings, AnAddressOfTheNodelistWinsOverBindnetaddr) {
  const std::vector<Interface> host{
      {"127.0.0.1", 8}, {"10.0.0.1", 24}, {"10.1.0.1", 16}, {"192.168.7.5", 24}};
  for (const char* network : {"127.0.0.1", "192.168.7.0"}) {
    auto config = two_links(fmt::format("bindnetaddr: {}\n", network));
    ASSERT_TRUE(resolve_bindings(config, NodeId{1}, host));
    EXPECT_EQ(config.local_address(NodeId{1}, 1), "10.1.0.1") << network;
    ASSERT_EQ(config.warnings.size(), 1U);
    EXPECT_NE(config.warnings[0].find("remove bindnetaddr"), std::string::npos);
  }
  auto late = two_links("bindnetaddr: 127.0.0.1\n");
  ASSERT_TRUE(resolve_bindings(late, NodeId{1}, {{"127.0.0.1", 8}, {"10.0.0.1", 24}}));
  EXPECT_EQ(late.local_address(NodeId{1}, 1), "10.1.0.1") << "it may come";
}

TEST(Bindings, ALinkLocalAddressNeedsItsInterface) {
  const std::vector<Interface> host{{"fe80::1%eth0", 64}, {"10.1.0.1", 24}};
  auto config = two_links("");
  config.nodes[0].addresses[0] = "fe80::1";
  const auto refused = resolve_bindings(config, NodeId{1}, host);
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().message.find("fe80::1%eth0"), std::string::npos);
  config.nodes[0].addresses[0] = "fe80::1%eth0";
  EXPECT_TRUE(resolve_bindings(config, NodeId{1}, host));
  EXPECT_TRUE(config.warnings.empty());
}

TEST(Bindings, ANameThatStandsForThisHostAloneIsToldOf) {
  const std::vector<Interface> host{{"127.0.0.1", 8}, {"10.0.0.1", 24}, {"10.1.0.1", 24}};
  auto config = two_links("");
  (void)resolve_bindings(config, NodeId{1}, host);
  EXPECT_TRUE(config.warnings.empty());
  config.nodes[0].addresses[0] = "127.0.1.1";
  (void)resolve_bindings(config, NodeId{1}, host);
  ASSERT_EQ(config.warnings.size(), 1U);
  EXPECT_NE(config.warnings[0].find("10.0.0.1 resolves to 127.0.1.1 on this host"), std::string::npos);
  EXPECT_NE(config.warnings[0].find("/etc/hosts"), std::string::npos);
  config.nodes[1].addresses[0] = "127.0.1.2";  // A cluster of one host.
  config.warnings.clear();
  (void)resolve_bindings(config, NodeId{1}, host);
  EXPECT_TRUE(config.warnings.empty());
}

TEST(Bindings, GroupsByAddressByClusterNameOrByBroadcast) {
  EXPECT_EQ(two_links("mcastaddr: 239.1.2.3\n").group_address(1), "239.1.2.3");
  auto named = two_links("");
  named.totem.cluster_name = "a";
  const std::string a = named.group_address(0);
  EXPECT_EQ(a.substr(0, 8), "239.192.");
  EXPECT_NE(named.group_address(1), a);
  named.totem.cluster_name = "b";
  EXPECT_NE(named.group_address(0), a);
  EXPECT_EQ(two_links("broadcast: yes\n").transport_of(1), Transport::kBroadcast);
}

}  // namespace
}  // namespace systole::membership
