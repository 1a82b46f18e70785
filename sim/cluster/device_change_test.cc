// Whole clusters whose arbitrator is added, replaced or removed while they run.
#include <gmock/gmock.h>

#include "sim/cluster/cluster.h"

namespace systole::sim {
namespace {

using Device = RingFiles::Device;
using Machine = Cluster::Machine;
using testing::HasSubstr;

constexpr const char* kDocument =
    R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>)"
    R"(<cluster_property_set id="p"><nvpair id="s" name="stonith-enabled" value="false"/></cluster_property_set>)"
    R"(</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>)";
constexpr std::pair<Device, Device> kChanges[] = {
    {Device::kNone, Device::kFirst}, {Device::kFirst, Device::kSecond}, {Device::kFirst, Device::kNone}};

// A cluster with the first arbitrator. With lms, one node and the arbitrator are a quorum.
class Site : public Cluster::Observer {
 public:
  Site(std::uint64_t seed, unsigned nodes) : world(seed) {
    ClusterShape shape;
    shape.nodes = nodes;
    shape.cib = kDocument;
    shape.wait_for_consensus = false;
    shape.device_changes = true;
    shape.device_votes = nodes - 1;
    shape.device.algorithm = membership::DeviceOptions::Algorithm::kLms;
    shape.device.host = "arbitrator";
    shape.device.timeout = Seconds(3);
    shape.device.connect_timeout = Seconds(2);
    cluster.emplace(world, shape);
    cluster->observe(this);
    EXPECT_TRUE(run_until([&] { return counts_by(Device::kFirst); }));
    losses = 0;
  }

  Machine& node(std::size_t i) { return *cluster->machines()[i]; }
  void write(Machine& m, Device device) {
    ASSERT_TRUE(m.ring_files->copy_conf({Seconds(1), 1, cluster->machines().size(), device}));
  }
  void write(Device device) {
    for (const auto& m : cluster->machines()) write(*m, device);
  }
  void begin_reload() {
    answer.reset();
    cluster->disturb();
    node(0).node->reload_ring(
        [this](const auto& outcome) { answer = outcome ? "" : outcome.error().message; });
  }
  std::string reload() {
    begin_reload();
    run_until([&] { return answer.has_value(); });
    return answer.value_or("no answer");
  }
  void change_to(Device device) {
    write(device);
    ASSERT_EQ(reload(), "");
    ASSERT_TRUE(run_until([&] { return counts_by(device); }));
  }
  void cut(const std::string& one, const std::string& other) {
    world.cut(one, other);
    world.cut(other, one);
    cluster->disturb();
  }
  void isolate(const Machine& m) {
    for (const auto& other : cluster->machines())
      if (other.get() != &m) cut(m.name, other->name);
  }
  void restart(Machine& m) {
    cluster->crash_host(m);
    cluster->boot(m);
  }

  // All nodes are members, and count as a cluster that has started with this device.
  bool counts_by(Device device) {
    const auto nodes = static_cast<unsigned>(cluster->machines().size());
    const unsigned all = device == Device::kNone ? nodes : 2 * nodes - 1;
    return std::ranges::all_of(cluster->machines(), [&](const auto& m) {
      if (!m->member() || m->view.members.size() != nodes) return false;
      const membership::RingStatus ring = m->ring->status();
      const bool hears = std::ranges::count_if(ring.device, [](const auto& of) { return of.second.casts; }) ==
                         (device == Device::kNone ? 0 : nodes);
      return m->quorum.quorate && m->quorum.votes == all && m->quorum.expected_votes == all &&
             m->quorum.two_node == (all == 2) && hears && ring.device_problem.empty() &&
             (m->device_ring->config().quorum.device.host == kSecondArbitrator) ==
                 (device == Device::kSecond);
    });
  }
  bool run_until(const std::function<bool()>& done, Duration limit = Seconds(40)) {
    for (const Time end = world.now() + limit; !done() && world.now() < end;) {
      world.run_for(Milliseconds(20));
      compare();
    }
    return done();
  }
  void run_for(Duration time) {
    run_until([] { return false; }, time);
  }

  World world;
  std::optional<Cluster> cluster;
  std::optional<std::string> answer;
  std::string rivals;   // The first two nodes that had quorum in partitions without a common node.
  unsigned losses = 0;  // How often a node was told that it has no quorum.

 private:
  void on_view(Machine& m, const membership::View&) override { on_quorum(m); }
  void on_quorum(Machine& m) override {
    losses += m.quorum.quorate ? 0 : 1;
    compare();
  }
  void compare() {
    for (const auto& a : cluster->machines()) {
      for (const auto& b : cluster->machines()) {
        if (!a->member() || !b->member() || !a->quorum.quorate || !b->quorum.quorate) continue;
        const auto& members = a->view.members;
        const bool apart = std::ranges::find_first_of(members, b->view.members, {}, &NodeLife::node,
                                                      &NodeLife::node) == members.end();
        if (apart && !(a->quorum.two_node && b->quorum.two_node) && rivals.empty())
          rivals = a->name + " and " + b->name;
      }
    }
  }
};

TEST(DeviceChange, QuorumNeverFlickersAndTheNewArbitratorDecidesTheNextSplit) {
  for (const unsigned nodes : {2U, 3U, 4U}) {
    Site site(nodes, nodes);
    for (const Device device : {Device::kSecond, Device::kNone, Device::kFirst, Device::kSecond}) {
      site.change_to(device);
      ASSERT_FALSE(HasFatalFailure()) << nodes;
    }
    EXPECT_EQ(site.losses, 0U) << nodes;
    for (std::size_t i = 1; i < nodes; ++i) site.cluster->crash_host(site.node(i));
    site.cut("n1", "arbitrator");
    site.run_for(Seconds(15));
    EXPECT_EQ(site.node(0).view.members.size(), 1U);
    EXPECT_EQ(site.losses, 0U) << nodes;
  }
}

TEST(DeviceChange, IsRefusedWhileOneMemberDoesNotReachTheNewArbitrator) {
  Site site(1, 2);
  site.cut("n2", kSecondArbitrator);
  site.write(Device::kSecond);
  EXPECT_THAT(site.reload(), HasSubstr("n2: Could not reach the quorum device at arbitrator2"));
  EXPECT_TRUE(site.counts_by(Device::kFirst));
}

TEST(DeviceChange, ReplacesAndRemovesAnArbitratorThatIsGone) {
  for (const Device device : {Device::kSecond, Device::kNone}) {
    Site site(1, 2);
    for (const char* node : {"n1", "n2"}) site.cut(node, "arbitrator");
    ASSERT_TRUE(site.run_until([&] { return !site.node(0).quorum.device_casts; }));
    site.change_to(device);
    EXPECT_EQ(site.losses, 0U);
  }
}

TEST(DeviceChange, IsRefusedWhileANodeIsAbsent) {
  Site site(1, 3);
  site.cluster->crash_host(site.node(2));
  ASSERT_TRUE(site.run_until([&] { return site.node(0).view.members.size() == 2; }));
  for (const std::size_t i : {0U, 1U}) site.write(site.node(i), Device::kNone);
  EXPECT_THAT(site.reload(), HasSubstr("while n3 is not a member"));
}

TEST(DeviceChange, IsStillMadeByStoppingAllNodes) {
  for (const auto& [from, to] : kChanges) {
    Site site(1, 2);
    site.change_to(from);
    site.write(to);
    for (const auto& m : site.cluster->machines()) site.cluster->crash_host(*m);
    for (const auto& m : site.cluster->machines()) site.cluster->boot(*m);
    EXPECT_TRUE(site.run_until([&] { return site.counts_by(to); }));
  }
}

// The second case shows that the record is what prevents it, and that Site notices two quorums.
TEST(DeviceChange, ANodeThatStartsWithTheNewFileBeforeTheReloadGetsNoQuorumByIt) {
  for (const bool record_is_lost : {false, true}) {
    Site site(1, 2);
    site.write(Device::kSecond);
    site.isolate(site.node(1));
    if (record_is_lost) {
      ASSERT_TRUE(site.node(1).host->files().remove("/var/lib/systole/quorum-device-2"));
    }
    site.restart(site.node(1));
    site.run_for(Seconds(20));
    EXPECT_TRUE(site.node(0).quorum.quorate);
    EXPECT_EQ(site.rivals, record_is_lost ? "n1 and n2" : "");
    if (record_is_lost) continue;
    EXPECT_THAT(site.node(1).ring->status().device_problem, HasSubstr("start n1"));
    site.world.heal();
    site.cluster->disturb();
    ASSERT_TRUE(site.run_until([&] { return site.node(1).quorum.quorate; }));
    site.run_for(Seconds(1));
    EXPECT_THAT(site.node(1).ring->status().device_problem, HasSubstr("crm cluster reload"));
    site.change_to(Device::kSecond);
  }
}

// A node that was upgraded from 0.3.0 after its file was edited has no record, and goes by that file.
TEST(DeviceChange, NodesThatCountByDifferentDevicesNoticeItAndCountNeither) {
  for (const auto& [from, to] : kChanges) {
    Site site(1, 2);
    site.change_to(from);
    site.write(to);
    ASSERT_TRUE(site.node(1).host->files().remove("/var/lib/systole/quorum-device-2"));
    site.restart(site.node(1));
    site.run_for(Seconds(15));
    ASSERT_EQ(site.node(0).view.members.size(), 2U);
    EXPECT_TRUE(site.node(0).quorum.quorate);
    EXPECT_THAT(site.node(0).ring->status().device_problem + site.node(1).ring->status().device_problem,
                HasSubstr("crm cluster reload"));
    site.rivals.clear();  // Nothing can prevent two quorums before the nodes have met.
    site.isolate(site.node(1));
    site.run_for(Seconds(20));
    EXPECT_EQ(site.rivals, "");
    site.world.heal();
    site.cluster->disturb();
    site.run_for(Seconds(20));
    site.change_to(to);
  }
}

TEST(DeviceChange, AReusedHostWithTheRecordOfAnotherDeviceTakesTheClustersOne) {
  Site site(1, 3);
  const std::string_view record = "systole-quorum-device 1\ncluster {}\ndevice elsewhere:5403\nvotes 1\n";
  for (const std::string& name : {site.cluster->config().totem.cluster_name, std::string("other")}) {
    const std::string text = fmt::format(fmt::runtime(record), name);
    ASSERT_TRUE(
        site.node(2).host->files().write_atomic("/var/lib/systole/quorum-device-3", as_bytes(text), 0640));
    site.restart(site.node(2));
    EXPECT_TRUE(site.run_until([&] {
      EXPECT_THAT(site.node(0).ring->status().device_problem, testing::Not(HasSubstr("counts no vote")));
      return site.counts_by(Device::kFirst);
    }));
  }
}

TEST(DeviceChange, WaitsForANodeThatCannotStoreIt) {
  Site site(1, 2);
  site.write(Device::kSecond);
  site.node(1).host->files().read_only = true;
  ASSERT_EQ(site.reload(), "");
  site.run_for(Seconds(3));
  EXPECT_FALSE(site.node(0).quorum.device_casts);
  EXPECT_THAT(site.node(0).ring->status().device_problem, HasSubstr("n2 has not stored"));
  site.node(1).host->files().read_only = false;
  site.cluster->disturb();
  EXPECT_TRUE(site.run_until([&] { return site.counts_by(Device::kSecond); }));
  EXPECT_EQ(site.losses, 0U);
}

// One node is cut off from the others after each number of its events since the reload began, until the
// change is complete by then. Then nodes restart at random, with the old file or the new one.
class InterruptedDeviceChange : public testing::TestWithParam<unsigned> {
 protected:
  // False: the node had completed the change before it was interrupted.
  bool interrupt(Device from, Device to, std::uint64_t events) {
    const unsigned nodes = GetParam();
    const std::uint64_t seed = 1000 * nodes + events;
    SeededRandom random(seed);
    Site site(seed, nodes);
    if (from != Device::kFirst) site.change_to(from);
    site.write(to);
    Machine& victim = site.node(random.below(nodes));
    std::optional<bool> early;
    victim.host->after_events(events, [&] {
      const bool reloaded = site.answer.has_value();
      const bool open = !victim.ring->status().device_problem.empty();
      early = !reloaded || open;
      in_between_ += open ? 1 : 0;
      site.isolate(victim);
      // A crash at once loses what the node was about to store.
      if (random.chance(0.3)) site.world.after({}, [&] { site.restart(victim); });
    });
    site.begin_reload();
    EXPECT_TRUE(site.run_until([&] { return early.has_value(); }));
    for (int round = 0; round < 2; ++round) {
      site.run_for(Seconds(8));
      for (const auto& m : site.cluster->machines()) {
        if (!random.chance(0.5)) continue;
        site.write(*m, random.chance(0.5) ? from : to);
        site.restart(*m);
      }
    }
    site.run_for(Seconds(8));

    site.world.heal();
    site.cluster->disturb();
    const Device last = random.chance(0.7) ? to : from;
    site.write(last);
    const auto all_met = [&](const auto& m) { return m->view.members.size() == nodes && m->quorum.quorate; };
    EXPECT_TRUE(
        site.run_until([&] { return std::ranges::all_of(site.cluster->machines(), all_met); }, Seconds(90)));
    site.run_for(Seconds(3));
    site.change_to(last);
    EXPECT_EQ(site.rivals, "");
    return early.value_or(false);
  }
  unsigned in_between_ = 0;
};

TEST_P(InterruptedDeviceChange, NeverGivesTwoPartitionsQuorumAndIsCompletedByTheNextReload) {
  for (const auto& [from, to] : kChanges) {
    in_between_ = 0;
    unsigned late = 0;
    for (std::uint64_t events = 1; late < 8; ++events) {
      SCOPED_TRACE(fmt::format("device {} to {}, after {} events", int(from), int(to), events));
      late = interrupt(from, to, events) ? 0 : late + 1;
      ASSERT_FALSE(HasFailure());
    }
    EXPECT_GE(in_between_, 3U);
  }
}

INSTANTIATE_TEST_SUITE_P(Nodes, InterruptedDeviceChange, testing::Values(2, 3));

}  // namespace
}  // namespace systole::sim
