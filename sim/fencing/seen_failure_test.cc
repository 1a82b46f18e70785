// A monitor fails once, and passes again while a dependent resource is still being stopped.
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

class SeenFailure : public ServiceCluster {
 protected:
  void run_with(const std::string& on_fail, const std::string& meta = "") {
    run({.resources =
             fmt::format(R"(<primitive id="db" class="ocf" provider="pacemaker" type="Dummy">{}<operations>)"
                         R"(<op id="m" name="monitor" interval="1s" on-fail="{}"/></operations></primitive>)",
                         meta, on_fail),
         .constraints = R"(<rsc_location id="d" rsc="db" node="n1" score="10"/>)"
                        R"(<rsc_order id="o" first="db" then="web"/>)"});
    real().agents.least = real().agents.most = Seconds(2);
    real().listen([this](const ClusterWorld::Event& event) {
      if (event.kind == ClusterWorld::Event::Kind::kAgentEnds && event.code == 1) real().local_faults.clear();
    });
  }
  void fail_once() {
    real().local_faults[{"n1", "db"}] = LocalFault::kStuck;
    time_until([this] { return real().local_faults.empty(); });
    // The next run is quick, and the dependent's stop is not.
    time_until([this] { return !actions_.empty(); }, Milliseconds(500));
    real().agents.least = real().agents.most = Milliseconds(10);
    pass(Seconds(30));
  }
};

TEST_F(SeenFailure, IsRecoveredOnce) {
  run_with("restart");
  fail_once();
  pass(std::chrono::minutes(20));
  EXPECT_EQ(actions_, (Names{"stop web n3", "stop db n1", "start db n1", "start web n3"}));
}

TEST_F(SeenFailure, DoesNotExpireWhileItsRecoveryWaits) {
  run_with("restart",
           R"(<meta_attributes id="t"><nvpair id="f" name="failure-timeout" value="1s"/></meta_attributes>)");
  real().agents.least = real().agents.most = Seconds(6);
  fail_once();
  EXPECT_EQ(actions_, (Names{"stop web n3", "stop db n1", "start db n1", "start web n3"}));
}

class ExpiredStop : public ServiceCluster {
 protected:
  // The stop of db fails on n1, whose fencing fails until that failure has expired.
  void expire() {
    run({.resources =
             R"(<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="a">)"
             R"(<nvpair id="t" name="failure-timeout" value="20s"/></meta_attributes><operations>)"
             R"(<op id="m" name="monitor" interval="1s"/></operations></primitive>)",
         .constraints = R"(<rsc_location id="d" rsc="db" node="n1" score="10"/>)"});
    real().devices["fence_sim"].fails = 1;
    real().local_faults[{"n1", "db"}] = LocalFault::kStuck;
    pass(Seconds(5));
    real().local_faults.clear();
    ASSERT_EQ(actions_, Names{"stop db n1"});
  }
};

TEST_F(ExpiredStop, AResourceThatHasEndedIsStartedAgain) {
  expire();
  real().die("n1", "db");
  pass(Seconds(200));
  EXPECT_EQ(real().where("db").size(), 1U);
}

TEST_F(ExpiredStop, AResourceThatStillRunsIsMonitoredAgain) {
  expire();
  pass(Seconds(200));
  ASSERT_EQ(actions_, Names{"stop db n1"});
  real().devices["fence_sim"].fails = 0;
  real().die("n1", "db");
  pass(Seconds(10));
  EXPECT_EQ(real().where("db").size(), 1U);
}

TEST_F(SeenFailure, OfAnUnmanagedResourceCostsNoRestartLater) {
  run_with("restart");
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.allow_create = true;
  op.section = "resources";
  for (const char* managed : {"false", "true"}) {
    op.xml = fmt::format(R"(<primitive id="db"><meta_attributes id="a">)"
                         R"(<nvpair id="i" name="is-managed" value="{}"/></meta_attributes></primitive>)",
                         managed);
    node("n1").cib().submit(op, [](const Result<cib::Applied>& applied) { EXPECT_TRUE(applied); });
    pass(Seconds(10));
    if (managed == std::string_view("false")) fail_once();
  }
  EXPECT_EQ(actions_, Names{});
}

TEST_F(SeenFailure, ThatBlocksEndsWithTheNextSuccess) {
  run_with("block");
  fail_once();
  node("n1").set_attribute("n1", "standby", "on", true, [](const Result<void>& set) { EXPECT_TRUE(set); });
  pass(Seconds(10));
  ASSERT_EQ(real().where("db").size(), 1U);
  EXPECT_NE(real().where("db")[0], "n1");
}

}  // namespace
}  // namespace systole::sim
