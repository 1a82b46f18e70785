// Recorders on whole nodes: takeover, exchange, partitions and clocks.
#include "controller/availability/recorder.h"

#include "controller/testing/cluster_fixture.h"
#include "ipc/systole.pb.h"

namespace systole::controller::availability {
namespace {

class AvailabilityRecorder : public testing::Test {
 protected:
  struct Machine {
    std::unique_ptr<HostClock> clock;
    std::unique_ptr<LifeTimers> timers;
    std::unique_ptr<Recorder> recorder;
    Record disk;
  };

  void start(const Names& silent = {}) {
    for (const char* name : {"n1", "n2", "n3"}) silent.contains(name) ? cluster.boot(name) : boot(name);
    ASSERT_TRUE(cluster.settle());
    cluster.configure(
        "resources",
        R"(<primitive id="fencing" class="stonith" type="fence_test"><instance_attributes id="fi">)"
        R"(<nvpair id="fc" name="command" value="/bin/fence %a %n"/></instance_attributes></primitive>)");
    cluster.primitive("r", Milliseconds(1000));
    pass(15);
    ASSERT_EQ(cluster.where("r"), Names{"n1"});
  }
  void boot(const std::string& name) {
    cluster.boot(name);
    Machine& machine = machines[name];
    if (!machine.clock) machine.clock = std::make_unique<HostClock>(cluster.loop);
    machine.recorder.reset();
    machine.timers = std::make_unique<LifeTimers>(cluster.loop);
    machine.recorder = std::make_unique<Recorder>(
        Ports{machine.clock.get(), machine.timers.get()}, Logger(), cluster.node(name),
        Recorder::File{[&machine](const std::string&, const std::function<void(Record)>& loaded) {
                         Record stored;
                         stored.merge(machine.disk.everything());
                         loaded(std::move(stored));
                       },
                       [&machine](const Batch& batch) { machine.disk.merge(batch); }});
    machine.recorder->start();
  }
  void crash(const std::string& name) {
    if (machines.contains(name)) machines[name].timers->end();
    cluster.crash(name);
  }
  void pass(int seconds) { cluster.run_for(Seconds(seconds)); }
  std::int64_t wall_ms() const { return to_ms(cluster.loop.wall().time_since_epoch()); }

  ipc::Availability ask(const std::string& node, std::int64_t until = 0) {
    ipc::AvailabilityRequest request;
    request.add_resources("r");
    request.set_until_ms(until);
    request.set_most_outages(100);
    return *machines.at(node).recorder->answer(request);
  }
  std::string causes_on(const std::string& node) {
    const ipc::Availability answer = ask(node);
    std::string text;
    for (const auto& outage : answer.resources(0).outages()) text.insert(0, outage.cause() + " ");
    return text;
  }
  void expect_the_same_everywhere() {
    const Batch first = machines.begin()->second.recorder->record().everything();
    for (auto& [name, machine] : machines) {
      EXPECT_EQ(machine.recorder->record().everything(), first) << name;
      EXPECT_EQ(machine.disk.everything(), first) << name;
    }
  }

  TestCluster cluster{3};
  std::map<std::string, Machine> machines;
};

TEST_F(AvailabilityRecorder, AnotherNodeTakesOverWithoutAGapAndTheLostOneCatchesUp) {
  start();
  cluster.dies("n1", "r");
  pass(5);
  ASSERT_EQ(ask("n2").recorder(), "n1");
  cluster.fencing_takes = Seconds(4);
  const std::int64_t lost = wall_ms();
  crash("n1");
  pass(30);
  boot("n1");
  pass(5);
  expect_the_same_everywhere();
  EXPECT_EQ(ask("n1").recorder(), "n2");
  EXPECT_EQ(causes_on("n1"), "failure node-lost ");
  const auto r = ask("n1").resources(0);
  EXPECT_EQ(r.unknown_ms(), 0);
  EXPECT_NEAR(static_cast<double>(r.outages(0).begin_ms() - lost), 0, 2);
  EXPECT_GE(r.outages(0).down_ms(), 4000);
}

TEST_F(AvailabilityRecorder, ANodeThatWasFencedWhileItRanIsToldFromALostOne) {
  start();
  cluster.node("n2").fencer().fence(
      {.target = "n1", .action = "off", .cause = {FenceCause::Kind::kAdministrator}},
      [this](const stonith::Outcome&) { machines["n1"].timers->end(); });
  pass(20);
  boot("n1");
  pass(15);
  crash("n3");
  pass(20);
  ipc::AvailabilityRequest request;
  request.add_resources("r");
  request.set_most_outages(10);
  request.set_most_events(10);
  const ipc::Availability answer = *machines.at("n2").recorder->answer(request);
  const auto& outage = *answer.resources(0).outages().rbegin();
  EXPECT_EQ(outage.cause(), "node-lost");
  EXPECT_EQ(outage.fencing().cause().kind(), "administrator");
  EXPECT_EQ(outage.exit_reason(), "");
  std::map<std::string, std::string> losses;
  for (const auto& event : answer.cluster_events())
    if (event.kind() == ClusterEvent::NODE_LOST) losses[event.node()] = event.fencing().cause().kind();
  EXPECT_EQ(losses, (std::map<std::string, std::string>{{"n1", "administrator"}, {"n3", ""}}));
}

TEST_F(AvailabilityRecorder, TheTimeInWhichNoNodeRanIsUnknownAndALostDiskIsRefilled) {
  start();
  for (const char* name : {"n1", "n2", "n3"}) crash(name);
  pass(600);
  machines["n1"].disk = Record();
  for (const char* name : {"n1", "n2", "n3"}) boot(name);
  pass(15);
  expect_the_same_everywhere();
  const auto r = ask("n1").resources(0);
  EXPECT_EQ(causes_on("n1"), "found-stopped ");
  EXPECT_GE(r.unknown_ms(), 600'000);
  EXPECT_LE(r.unknown_ms(), 611'000);
  EXPECT_EQ(r.outages(0).unknown_ms(), r.unknown_ms());
  EXPECT_LE(r.up_ms(), 30'000);
}

TEST_F(AvailabilityRecorder, APartitionWithoutQuorumRecordsNothingAndLearnsTheRestLater) {
  start();
  cluster.fence_exit = 1;
  cluster.partition({{"n1", "n2"}, {"n3"}});
  pass(30);
  EXPECT_EQ(ask("n3").recorder(), "");
  EXPECT_EQ(ask("n3").resources(0).state(), ipc::Availability::UNKNOWN);
  EXPECT_EQ(ask("n3").resources(0).unknown_ms(), 30'000);
  cluster.partition({});
  pass(15);
  expect_the_same_everywhere();
  EXPECT_EQ(ask("n3").resources(0).unknown_ms(), 0);
  EXPECT_EQ(causes_on("n3"), "");
}

TEST_F(AvailabilityRecorder, AMemberThatDoesNotGreetMayBeDcAndRunTheResource) {
  start({"n1"});
  cluster.dies("n1", "r");
  pass(5);
  crash("n1");
  pass(15);
  expect_the_same_everywhere();
  EXPECT_EQ(causes_on("n3"), "failure node-lost ");
}

TEST_F(AvailabilityRecorder, StepsOfTheClockChangeNoDuration) {
  start();
  const std::int64_t before = ask("n1").resources(0).up_ms();
  for (const int hours : {-5, 24 * 365, 0}) {
    machines["n1"].clock->wrong = std::chrono::hours(hours);
    pass(20);
    const std::int64_t shown = wall_ms() + hours * 3'600'000LL;
    cluster.dies("n1", "r");
    pass(20);
    EXPECT_NEAR(static_cast<double>(ask("n2").resources(0).outages(0).begin_ms() - shown), 500, 600);
  }
  const auto r = ask("n2").resources(0);
  EXPECT_EQ(r.unplanned_outages(), 3U);
  EXPECT_EQ(r.unknown_ms(), 0);
  EXPECT_NEAR(static_cast<double>(r.up_ms() + r.unplanned_ms() - before), 120'000, 2);
}

TEST_F(AvailabilityRecorder, ANewRecorderWithAnotherClockChangesNoDuration) {
  start();
  machines["n2"].clock->wrong = machines["n3"].clock->wrong = std::chrono::hours(-3);
  crash("n1");
  pass(20);
  const auto r = ask("n3").resources(0);
  EXPECT_EQ(r.unknown_ms(), 0);
  EXPECT_LT(r.unplanned_ms(), 2000);
  EXPECT_NEAR(static_cast<double>(r.up_ms() + r.unplanned_ms()), 35'000, 500);
}

TEST_F(AvailabilityRecorder, ShuttingTheNodesDownOneByOneIsPlannedBeyondTheLossOfQuorum) {
  start();
  for (const char* name : {"n3", "n2", "n1"}) {
    cluster.node(name).shutdown();
    while (cluster.up(name)) cluster.loop.step();
    machines[name].timers->end();
    pass(3);
  }
  for (const char* name : {"n1", "n2", "n3"}) boot(name);
  pass(15);
  expect_the_same_everywhere();
  EXPECT_EQ(causes_on("n3"), "shutdown ");
  EXPECT_TRUE(ask("n3").resources(0).outages(0).planned());
}

TEST_F(AvailabilityRecorder, AStopThatCostsQuorumIsUnplannedHoweverShortItIs) {
  start();
  const auto stop = [&](const char* name) {
    cluster.node(name).shutdown();
    while (cluster.up(name)) cluster.loop.step();
    machines[name].timers->end();
  };
  stop("n3");
  for (const int seconds : {60, 1}) {
    stop("n2");
    pass(seconds);
    boot("n2");
    pass(15);
  }
  EXPECT_EQ(causes_on("n2"), "no-quorum no-quorum ");
  EXPECT_EQ(ask("n2").resources(0).planned_ms(), 0);
  EXPECT_GE(ask("n2").resources(0).unplanned_ms(), 60'000);
}

TEST(AvailabilityLastAlive, ASilentMemberWasAliveAtItsLastHeartbeat) {
  const membership::ClusterConfig config;
  const Time start{Seconds(100)};
  LastAlive alive;
  alive.on_silence({1, {{NodeId{2}, {}}}}, config.totem, start + Milliseconds(500));
  alive.on_silence({2, {{NodeId{2}, {}}, {NodeId{3}, {}}}}, config.totem, start + Seconds(1));
  alive.on_view_end(start + Seconds(4));
  alive.on_silence({3, {}}, config.totem, start + Seconds(4));
  EXPECT_EQ(alive.of(NodeId{2}, config, start + Seconds(30)), start);
  EXPECT_EQ(alive.of(NodeId{4}, config, start + Seconds(30)), start + Seconds(4));
}

}  // namespace
}  // namespace systole::controller::availability
