// Fencing through the local API of every member: tests with wrong cables, open requests and forecasts.
#include <gmock/gmock.h>

#include "base/os/asio_runtime.h"
#include "controller/api/service.h"
#include "controller/testing/cluster_fixture.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// The timers of a Service, which stop when its node's daemon ends.
class DaemonTimers : public Timers {
 public:
  DaemonTimers(TestCluster& cluster, std::string name)
      : cluster_(cluster), name_(std::move(name)), life_(cluster.node(name_).self()) {}
  Id after(Duration delay, std::function<void()> fire) override {
    return cluster_.loop.after(delay, [this, fire = std::move(fire)] {
      if (cluster_.up(name_) && cluster_.node(name_).self() == life_) fire();
    });
  }
  void cancel(Id id) override { cluster_.loop.cancel(id); }
  void post(std::function<void()> task) override { after(Duration::zero(), std::move(task)); }

 private:
  TestCluster& cluster_;
  std::string name_;
  NodeLife life_;
};

// Five nodes, so that quorum outlasts two of them. The resource r runs on n3.
class FencingRequestsTest : public ClusterTest {
 protected:
  void SetUp() override {
    start(5);
    use_the_scheduler();
    cluster->configure(
        "resources",
        R"(<primitive id="fencing" class="stonith" type="fence_test"><instance_attributes id="fi">)"
        R"(<nvpair id="fs" name="status_command" value="/bin/fence status %n"/></instance_attributes></primitive>)");
    cluster->primitive("r");
    ASSERT_TRUE(cluster->settle());
    cluster->configure("constraints", R"(<rsc_location id="home" rsc="r" node="n3" score="100"/>)");
    ASSERT_TRUE(cluster->settle());
    ASSERT_EQ(cluster->where("r"), Names{"n3"});
    cluster->ran.clear();
    for (const char* name : {"n1", "n2", "n3", "n4", "n5"}) serve(name);
  }
  void TearDown() override {
    services.clear();
    ClusterTest::TearDown();
  }

  void serve(const std::string& name) {
    Timers& own = timers.try_emplace(name, *cluster, name).first->second;
    const Ports ports{.clock = &cluster->loop, .timers = &own, .random = random.get()};
    services[name] =
        std::make_unique<Service>(ports, Logger(), cluster->node(name),
                                  [this](std::uint64_t, const ipc::Response& r) { answers[r.id()] = r; });
  }
  std::uint64_t send(const std::string& on, const ipc::FenceRequest& body) {
    ipc::Request request;
    request.set_id(++last);
    *request.mutable_fence() = body;
    services.at(on)->request(1, {"root", true}, request);
    return last;
  }
  ipc::Response ask(const std::string& on, const ipc::FenceRequest& body) {
    const std::uint64_t id = send(on, body);
    while (!answers.contains(id) && cluster->loop.step()) {
    }
    return answers.at(id);
  }
  static ipc::FenceRequest of_kind(ipc::FenceRequest::Kind kind, const std::string& target = "") {
    ipc::FenceRequest body;
    body.set_kind(kind);
    body.set_target(target);
    body.set_by_person(true);
    return body;
  }
  ipc::Response fire(const std::string& target) {
    ipc::FenceRequest body = of_kind(ipc::FenceRequest::FENCE, target);
    body.set_test(true);
    return ask("n1", body);
  }
  Names miswired(const std::string& on) {
    Names nodes;
    for (const char* node : {"n1", "n2", "n3", "n4", "n5"})
      if (cluster->node(on).fencer().is_miswired(node, "fencing")) nodes.insert(node);
    return nodes;
  }
  void expect_only_the_first_cut() {
    cluster->run_for(Seconds(120));
    EXPECT_THAT(cluster->fenced, ElementsAre("n3"));
    EXPECT_EQ(cluster->where("r"), Names{"n3"});
    EXPECT_EQ(count("n3 r stop"), 0U);
    EXPECT_EQ(cluster->state("n2", "expected", "n1"), "member") << "n2 counts as fenced";
    for (const char* on : {"n1", "n3", "n5"}) EXPECT_EQ(miswired(on), (Names{"n2", "n3"})) << on;
  }

  // The device of the running test has the order, and takes five seconds.
  void begin_slow_test(const std::string& target) {
    cluster->fencing_takes = Seconds(5);
    ipc::FenceRequest body = of_kind(ipc::FenceRequest::FENCE, target);
    body.set_test(true);
    send("n1", body);
    while (cluster->fenced.empty()) ASSERT_TRUE(cluster->loop.step());
  }

  // Before the news of the success is delivered. Returns whether each outcome that n4 alerts is a success.
  std::vector<bool> outcomes_if_the_target_rejoins_early() {
    const auto told = std::make_shared<std::vector<bool>>();
    cluster->node("n4").on_fencing([told](const stonith::Outcome& o) { told->push_back(o.succeeded); });
    cluster->crash("n2");
    while (cluster->fenced.empty() && cluster->loop.step()) {
    }
    cluster->run_for(cluster->fencing_takes);
    cluster->boot("n2");
    cluster->run_for(Seconds(1));
    for (const char* on : {"n1", "n4"}) {
      const ipc::Response history = ask(on, of_kind(ipc::FenceRequest::HISTORY));
      EXPECT_TRUE(history.fencing_size() == 1 && history.fencing(0).succeeded()) << history.DebugString();
    }
    return *told;
  }

  std::unique_ptr<Random> random = system_random();
  std::map<std::string, DaemonTimers> timers;
  std::map<std::string, std::unique_ptr<Service>> services;
  std::map<std::uint64_t, ipc::Response> answers;
  std::uint64_t last = 0;
};

TEST_F(FencingRequestsTest, ATestCountsOnceItsTargetHasLeft) {
  cluster->fence_lies = true;  // The ring notices the loss only after the outcome.
  EXPECT_EQ(fire("n3").error(), 0);
  cluster->run_for(Seconds(1));  // On the reserve of its power supply.
  cluster->crash("n3");
  cluster->run_for(Seconds(60));
  EXPECT_THAT(cluster->fenced, ElementsAre("n3"));
  EXPECT_EQ(cluster->where("r").size(), 1U);
  EXPECT_THAT(miswired("n1"), IsEmpty());
}

TEST_F(FencingRequestsTest, SwappedOutletsCutOnceIfTheLossIsNoticedBeforeTheOutcome) {
  cluster->wired = {{"n2", "n3"}, {"n3", "n2"}};
  fire("n3");
  expect_only_the_first_cut();
}

TEST_F(FencingRequestsTest, SwappedOutletsCutOnceIfTheLossIsNoticedAfterTheOutcome) {
  cluster->fence_lies = true;
  fire("n3");
  cluster->run_for(Seconds(1));
  cluster->fence_lies = false;
  cluster->wired = {{"n2", "n3"}, {"n3", "n2"}};
  cluster->crash("n2");
  expect_only_the_first_cut();
}

TEST_F(FencingRequestsTest, ACleanupLetsTheDevicesBeUsedAgain) {
  cluster->wired = {{"n2", "n3"}, {"n3", "n2"}};
  fire("n3");
  cluster->run_for(Seconds(10));
  EXPECT_THAT(fire("n3").message(), HasSubstr("found miswired"));
  cluster->wired.clear();
  EXPECT_EQ(ask("n4", of_kind(ipc::FenceRequest::CLEAN_HISTORY)).error(), 0);
  cluster->run_for(Seconds(120));
  EXPECT_THAT(cluster->fenced, ElementsAre("n3", "n2"));
  EXPECT_EQ(cluster->state("n2", "expected", "n1"), "down");
}

TEST_F(FencingRequestsTest, ALossLongAfterAFailedTestIsFencedAsUsual) {
  cluster->fence_exit = 1;
  EXPECT_NE(fire("n3").error(), 0);
  cluster->fence_exit = 0;
  cluster->run_for(Seconds(10));
  cluster->crash("n2");
  cluster->run_for(Seconds(10));
  EXPECT_EQ(cluster->state("n2", "expected", "n1"), "down");
}

TEST_F(FencingRequestsTest, NodesThatAreLostTogetherWithoutATestAreFencedAsUsual) {
  cluster->fence_lies = true;
  ask("n1", of_kind(ipc::FenceRequest::FENCE, "n4"));
  cluster->crash("n4");
  cluster->crash("n2");
  cluster->run_for(Seconds(10));
  EXPECT_EQ(cluster->state("n2", "expected", "n1"), "down");
  EXPECT_THAT(miswired("n1"), IsEmpty());
}

TEST_F(FencingRequestsTest, WithoutATestTheWrongNodeIsStillCutOnlyOnce) {
  cluster->fence_lies = true;
  ask("n1", of_kind(ipc::FenceRequest::FENCE, "n4"));
  cluster->crash("n2");
  cluster->run_for(Seconds(120));
  EXPECT_THAT(cluster->fenced, ElementsAre("n4"));
  EXPECT_EQ(miswired("n1"), (Names{"n2", "n4"}));
}

TEST_F(FencingRequestsTest, NoFailureIsToldAfterTheSuccessThatItHasCrossed) {
  EXPECT_THAT(outcomes_if_the_target_rejoins_early(), ElementsAre(true));
}

TEST_F(FencingRequestsTest, NoFailureIsToldAfterTheSuccessOfAnotherExecutor) {
  cluster->configure("constraints", R"(<rsc_location id="ban" rsc="fencing" node="n1" score="-INFINITY"/>)");
  ASSERT_TRUE(cluster->settle());
  EXPECT_THAT(outcomes_if_the_target_rejoins_early(), ElementsAre(true));
}

TEST_F(FencingRequestsTest, EveryMemberListsAWaitingRequestForClientsThatAskForIt) {
  ipc::FenceRequest delayed = of_kind(ipc::FenceRequest::FENCE, "n4");
  delayed.set_delay_ms(20'000);
  send("n2", delayed);
  cluster->run_for(Seconds(5));
  ipc::FenceRequest history = of_kind(ipc::FenceRequest::HISTORY);
  EXPECT_EQ(ask("n2", history).fencing_size(), 0);
  history.set_with_open(true);
  for (const char* on : {"n1", "n2", "n5"}) {
    const ipc::Response response = ask(on, history);
    ASSERT_EQ(response.fencing_size(), 1) << on;
    EXPECT_EQ(response.fencing(0).completed(), 0);
    EXPECT_EQ(response.fencing(0).wait(), ipc::FenceWait::CONFIGURED_DELAY) << on;
    EXPECT_NEAR(static_cast<double>(response.fencing(0).time_left_ms()), 15'000, 100) << on;
  }
}

TEST_F(FencingRequestsTest, AForecastAsksNoDeviceAndNamesNone) {
  const ipc::FenceCheck check = ask("n2", of_kind(ipc::FenceRequest::FORECAST)).fence_check();
  EXPECT_EQ(check.usual_detection_ms(), 2200U);
  ASSERT_EQ(check.targets_size(), 5);
  EXPECT_FALSE(check.targets(2).forecast().executor().empty());
  EXPECT_FALSE(check.targets(2).forecast().measured());
  EXPECT_EQ(check.targets(2).levels_size(), 0);
}

TEST_F(FencingRequestsTest, TheDcDoesNotGetTheFalseSuccessOfATestThatItHasJoined) {
  cluster->fence_lies = true;
  begin_slow_test("n3");
  cluster->fails_next("n3", "r", "stop", 1);
  cluster->configure("constraints", R"(<rsc_location id="away" rsc="r" node="n3" score="-INFINITY"/>)");
  cluster->run_for(Seconds(60));
  EXPECT_EQ(count("n3 r stop"), 1U);
  EXPECT_EQ(cluster->where("r"), Names{"n3"});
  EXPECT_THAT(cluster->fenced, ElementsAre("n3"));
  EXPECT_EQ(miswired("n1"), Names{"n3"});

  cluster->fence_lies = false;
  ask("n1", of_kind(ipc::FenceRequest::CLEAN_HISTORY));
  cluster->run_for(Seconds(120));
  EXPECT_THAT(cluster->fenced, ElementsAre("n3", "n3")) << "the DC has stopped trying";
  EXPECT_EQ(cluster->where("r").size(), 1U);
}

TEST_F(FencingRequestsTest, ARequestThatJoinsATestFailsIfTheTargetStays) {
  cluster->fence_lies = true;
  begin_slow_test("n4");
  EXPECT_THAT(ask("n2", of_kind(ipc::FenceRequest::FENCE, "n4")).message(), HasSubstr("did not confirm"));
}

TEST_F(FencingRequestsTest, ARequestThatJoinsATestSucceedsOnceTheTargetHasLeft) {
  cluster->fence_lies = true;
  begin_slow_test("n4");
  const std::uint64_t id = send("n2", of_kind(ipc::FenceRequest::FENCE, "n4"));
  cluster->run_for(Seconds(6));
  EXPECT_FALSE(answers.contains(id));
  cluster->crash("n4");
  cluster->run_for(Seconds(3));
  EXPECT_EQ(answers.at(id).error(), 0);
}

TEST_F(FencingRequestsTest, NodesThatATestCutsOffDoNotBlameTheDevices) {
  cluster->fence_lies = true;
  begin_slow_test("n4");
  cluster->partition({{"n1", "n2", "n3"}, {"n4", "n5"}});
  cluster->run_for(Seconds(3));
  for (const char* on : {"n4", "n5"}) EXPECT_THAT(miswired(on), IsEmpty()) << on;
}

TEST_F(FencingRequestsTest, ALossDuringTheTestOfADeviceThatProvesNothingIsNoMiswiring) {
  cluster->configure(
      "resources",
      R"(<primitive id="fencing" class="stonith" type="fence_test"><instance_attributes id="fi">)"
      R"(<nvpair id="fr" name="pcmk_status_action" value="monitor"/></instance_attributes></primitive>)");
  ASSERT_TRUE(cluster->settle());
  begin_slow_test("n4");
  cluster->crash("n2");
  cluster->run_for(Seconds(30));
  EXPECT_THAT(miswired("n1"), IsEmpty());
}

TEST_F(FencingRequestsTest, ACleanShutdownDuringATestIsNoMiswiring) {
  begin_slow_test("n4");
  cluster->node("n5").shutdown();
  cluster->run_for(Seconds(3));
  EXPECT_EQ(cluster->node("n1").view().members.size(), 4U);
  cluster->run_for(Seconds(30));
  EXPECT_THAT(miswired("n1"), IsEmpty());
}

TEST_F(FencingRequestsTest, ATargetJudgesItsTestIfNoThirdMemberCan) {
  cluster->fence_lies = true;
  for (const char* name : {"n2", "n4", "n5"}) cluster->node(name).shutdown();
  cluster->run_for(Seconds(10));
  ASSERT_EQ(cluster->node("n3").view().members.size(), 2U);
  begin_slow_test("n3");
  cluster->crash("n1");
  cluster->run_for(Seconds(3));
  EXPECT_EQ(miswired("n3"), (Names{"n1", "n3"}));
}

TEST_F(FencingRequestsTest, ATargetJudgesItsTestIfItGetsTheOrderOnlyWhileTheViewEnds) {
  cluster->fence_lies = true;
  for (const char* name : {"n2", "n4", "n5"}) cluster->node(name).shutdown();
  cluster->run_for(Seconds(10));
  cluster->delay_safe_messages("n1");
  begin_slow_test("n3");
  cluster->crash("n1");
  cluster->run_for(Seconds(3));
  EXPECT_EQ(miswired("n3"), (Names{"n1", "n3"}));
}

TEST_F(FencingRequestsTest, WitnessesJudgeATestIfTheyGetTheOrderOnlyWhileTheViewEnds) {
  cluster->fence_lies = true;
  cluster->delay_safe_messages("n1");
  begin_slow_test("n3");
  cluster->crash("n1");
  cluster->run_for(Seconds(60));
  EXPECT_EQ(miswired("n2"), (Names{"n1", "n3"}));
  EXPECT_EQ(std::ranges::count(cluster->fenced, "n1"), 0);
}

TEST_F(FencingRequestsTest, ALossThatHoldsUpTheOrderIsNoMiswiring) {
  cluster->delay_safe_messages("n2");
  ipc::FenceRequest test = of_kind(ipc::FenceRequest::FENCE, "n4");
  test.set_test(true);
  send("n1", test);
  cluster->run_for(Seconds(1));
  ASSERT_THAT(cluster->fenced, IsEmpty());
  cluster->crash("n2");
  cluster->run_for(Seconds(60));
  EXPECT_THAT(cluster->fenced, testing::UnorderedElementsAre("n2", "n4"));
  for (const char* on : {"n1", "n3"}) EXPECT_THAT(miswired(on), IsEmpty()) << on;
}

TEST_F(FencingRequestsTest, AnOrderThatOneLossHeldUpIsBlamedForTheNext) {
  cluster->fence_lies = true;
  cluster->fencing_takes = Seconds(5);
  ipc::FenceRequest test = of_kind(ipc::FenceRequest::FENCE, "n4");
  test.set_test(true);
  send("n1", test);
  // The order reaches the device as n2 leaves. It cuts n5, whose loss holds up the repeated order in turn.
  for (const char* lost : {"n2", "n5"}) {
    cluster->delay_safe_messages(lost);
    cluster->run_for(Seconds(1));
    cluster->crash(lost);
  }
  ASSERT_THAT(cluster->fenced, ElementsAre("n4"));
  cluster->run_for(Seconds(60));
  EXPECT_THAT(cluster->fenced, ElementsAre("n4", "n2"));
  for (const char* on : {"n1", "n3"}) EXPECT_EQ(miswired(on), (Names{"n4", "n5"})) << on;
}

TEST_F(FencingRequestsTest, ALossBeforeADeviceHasTheOrderIsNoMiswiring) {
  ipc::FenceRequest delayed = of_kind(ipc::FenceRequest::FENCE, "n4");
  delayed.set_test(true);
  delayed.set_delay_ms(20'000);
  send("n1", delayed);
  cluster->run_for(Seconds(5));
  cluster->crash("n2");
  cluster->run_for(Seconds(60));
  EXPECT_THAT(cluster->fenced, ElementsAre("n2", "n4"));
  EXPECT_THAT(miswired("n1"), IsEmpty());
}

TEST_F(FencingRequestsTest, AForecastCountsOnlyOnMembersAndOnTheirQuorum) {
  const auto of_n3 = [this] {
    return ask("n2", of_kind(ipc::FenceRequest::FORECAST)).fence_check().targets(2);
  };
  cluster->crash("n1");
  cluster->run_for(Seconds(10));
  EXPECT_EQ(of_n3().forecast().executor(), "n2");
  cluster->crash("n5");
  cluster->run_for(Seconds(10));
  EXPECT_FALSE(of_n3().has_forecast());
}

TEST_F(FencingRequestsTest, WithoutATestATargetIsBlamedOnlyIfItOutlastsItsPowerReserve) {
  cluster->fence_lies = true;
  ask("n1", of_kind(ipc::FenceRequest::FENCE, "n4"));
  cluster->run_for(Seconds(1));
  cluster->crash("n4");
  cluster->run_for(Seconds(10));
  ask("n1", of_kind(ipc::FenceRequest::FENCE, "n5"));
  cluster->run_for(Seconds(60));
  EXPECT_THAT(cluster->fenced, ElementsAre("n4", "n5"));
  EXPECT_EQ(miswired("n1"), Names{"n5"});
}

}  // namespace
}  // namespace systole::controller
