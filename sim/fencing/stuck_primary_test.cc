// A primary fails its demotion and its stop. The world, and not the CIB, is asked how many primaries there
// are.
#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

class StuckPrimary : public ServiceCluster {
 protected:
  // The primary is on n3, and n2 is next in line.
  void run_database(bool fencing, const std::string& inside = "", Setup setup = {}) {
    setup.properties["stonith-enabled"] = fencing ? "true" : "false";
    setup.resources +=
        R"(<clone id="dbs"><meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/>)"
        R"(</meta_attributes><primitive id="db" class="ocf" provider="pacemaker" type="Stateful">)" +
        inside + "</primitive></clone>";
    run(setup);
    real().listen([this](const ClusterWorld::Event&) { EXPECT_LE(primaries().size(), 1U); });
    score("n3", "20");
    score("n2", "10");
    ASSERT_EQ(primaries(), Names{"n3"});
    actions_.clear();
  }
  void score(const std::string& of, const std::string& value) {
    node(of).set_attribute(of, "master-db", value, false,
                           [](const Result<void>& done) { EXPECT_TRUE(done); });
    pass(Seconds(5));
  }
  void fail_to_move(LocalFault fault = LocalFault::kHoldsRole) {
    real().local_faults[{"n3", "db"}] = fault;
    score("n2", "1000");
    pass(Seconds(30));
  }
  void clean_up() {
    node("n1").cleanup("db", "", [](const Result<void>& done) { EXPECT_TRUE(done); });
    pass(Seconds(30));
  }
  void expect_move_after_repair() {
    EXPECT_EQ(primaries(), Names{"n3"});
    real().local_faults.clear();
    clean_up();
    EXPECT_EQ(primaries(), Names{"n2"});
  }
  Names primaries() { return real().where_promoted("db"); }
};

TEST_F(StuckPrimary, WithoutFencingItHasNoSuccessorUntilItIsRepaired) {
  run_database(false);
  fail_to_move();
  EXPECT_EQ(actions_, (Names{"demote db n3", "stop db n3"}));
  clean_up();
  expect_move_after_repair();
}

TEST_F(StuckPrimary, AProbeThatFailsTooShowsNothing) {
  run_database(false);
  fail_to_move(LocalFault::kBroken);
  clean_up();
  expect_move_after_repair();
}

TEST_F(StuckPrimary, NorDoesTheExpiryOfItsFailures) {
  run_database(
      false,
      R"(<meta_attributes id="d"><nvpair id="t" name="failure-timeout" value="10s"/></meta_attributes>)");
  fail_to_move();
  pass(Seconds(120));
  EXPECT_GT(std::ranges::count(actions_, "stop db n3"), 1);
  expect_move_after_repair();
}

TEST_F(StuckPrimary, ANewDcKnowsOfIt) {
  run_database(false);
  fail_to_move();
  stop("n1");
  start("n1");
  pass(Seconds(30));
  expect_move_after_repair();
}

TEST_F(StuckPrimary, ItIsNotFencedIfItsStopIsToBlock) {
  run_database(true, R"(<operations><op id="s" name="stop" interval="0" on-fail="block"/></operations>)");
  fail_to_move();
  EXPECT_EQ(fenced_, Names{});
  expect_move_after_repair();
}

TEST_F(StuckPrimary, ItHasASuccessorOnceItIsFenced) {
  run_database(true);
  fail_to_move();
  EXPECT_EQ(fenced_, Names{"n3"});
  EXPECT_EQ(primaries(), Names{"n2"});
}

TEST_F(StuckPrimary, WithoutFencingItHasASuccessorOnceItsNodeIsLost) {
  run_database(false);
  fail_to_move();
  machine("n3").awaited = true;
  cluster_->crash_host(machine("n3"));
  pass(Seconds(30));
  EXPECT_EQ(primaries(), Names{"n2"});
}

TEST_F(StuckPrimary, AnInstanceThatWasDemotedBeforeItsStopFailedHasASuccessor) {
  run_database(false);
  real().local_faults[{"n3", "db"}] = LocalFault::kCannotStop;
  node("n3").set_attribute("n3", "standby", "on", true, [](const Result<void>& done) { EXPECT_TRUE(done); });
  pass(Seconds(30));
  EXPECT_TRUE(real().active("n3", "db"));
  EXPECT_EQ(primaries(), Names{"n2"});
}

}  // namespace
}  // namespace systole::sim
