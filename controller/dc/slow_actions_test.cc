// A recovery waits only for the slow actions that it is connected with.
#include "pengine/analysis/explain.h"
#include "pengine/analysis/service_review.h"

#include "controller/testing/service_fixture.h"

namespace systole::controller {
namespace {

class SlowActions : public ServiceTest {
 protected:
  void load_database() {
    load_and_settle(clone("db", service("db", {}, true), {{"promotable", "true"}, {"notify", "true"}}) +
                        service("ip") + service("web"),
                    primary_in_order("dbs") + with("ip", "dbs", "Promoted") + after("ip", "dbs", "promote") +
                        prefers("web", "n3"));
  }
};

TEST_F(SlowActions, AnUnrelatedRecoveryDoesNotWaitAndTheSlowActionRunsOnce) {
  load_and_settle(service("web") + service("slow"), prefers("web", "n1") + prefers("slow", "n2"));
  cluster->takes = {{"slow start", Seconds(40)}, {"slow stop", Seconds(15)}};
  cluster->dies("n2", "slow");
  for (const char* action : {"slow stop", "slow start"}) {
    until(action);
    cluster->run_for(Seconds(2));
    cluster->dies("n1", "web");
    EXPECT_LT(until("n1 web start"), Milliseconds(1200)) << action;
    EXPECT_FALSE(cluster->settle(Seconds(2)));
  }
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(calls_of("slow stop"), 1U);
  EXPECT_EQ(calls_of("slow start"), 1U);
  EXPECT_EQ(cluster->query("n3", "/cib/status/slow_actions"), "");
}

TEST_F(SlowActions, WhatIsConnectedWaitsAndIsToldWhatFor) {
  load_and_settle(service("base") + service("top"),
                  prefers("base", "n1") + prefers("top", "n1") + after("top", "base"));
  cluster->takes["top stop"] = Seconds(15);
  cluster->dies("n1", "base");
  until("top stop");
  load("", prefers("base", "n2", "100"));
  cluster->run_for(Seconds(6));
  const cib::Document& document = cluster->node("n3").cib().document();
  const LocalTime now = cluster->node("n3").local_now();
  const pengine::ServiceReview review = pengine::review_services(document, now);
  const auto outage = std::ranges::find(review.outages, "base", &pengine::Outage::id);
  ASSERT_TRUE(outage != review.outages.end() && outage->behind);
  EXPECT_EQ(outage->behind->task + " " + outage->behind->resource + " " + outage->behind->node,
            "stop top n1");
  EXPECT_EQ(pengine::explain(document, now, "base", {.max_trials = 0})->slow.size(), 1U);
  ASSERT_TRUE(cluster->settle());
  EXPECT_GE(times("base stop").at(0) - times("top stop").at(0), Seconds(15));
  EXPECT_EQ(cluster->where("base"), Nodes{"n2"});
}

TEST_F(SlowActions, ASlowNotificationHoldsUpOnlyItsCloneAndIsNotRepeated) {
  load_database();
  load("", prefers("dbs", "n2", "100", "Promoted"));
  until("db promote");
  cluster->takes["db notify"] = Seconds(15);
  until("db notify");
  const std::size_t notified = calls_of("db notify");
  for (int i = 0; i < 2; ++i) {
    cluster->run_for(Seconds(2));
    cluster->dies("n3", "web");
    EXPECT_LT(until("web start"), Milliseconds(1200));
  }
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(calls_of("db notify"), notified);
  EXPECT_GE(times("n2 ip start").at(0) - times("db notify").back(), Seconds(15));
}

TEST_F(SlowActions, ASlowPromotionIsStillAnnounced) {
  load_database();
  cluster->takes["db promote"] = Seconds(15);
  load("", prefers("dbs", "n2", "100", "Promoted"));
  until("db promote");
  const std::size_t notified = calls_of("db notify");
  cluster->dies("n3", "web");
  EXPECT_LT(until("web start"), Milliseconds(1200));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(calls_of("db promote"), 1U);
  EXPECT_EQ(calls_of("db notify"), notified + 3);
  EXPECT_GT(times("n2 ip start").at(0), times("db notify").back());
}

TEST_F(SlowActions, InstancesThatStayAfterAllAreToldOfTheOneThatHasStopped) {
  load_and_settle(clone("db", service("db"), {{"notify", "true"}, {"ordered", "true"}}));
  cluster->takes["db stop"] = Seconds(5);
  load(clone("db", "", {{"target-role", "Stopped"}}));
  until("db stop");
  std::vector<std::string> told;
  cluster->called = [&](const std::string&, const std::string&, const std::string& action,
                        TestCluster::Environment with) {
    if (action == "notify")
      told.push_back(with["OCF_RESKEY_CRM_meta_notify_type"] + "-" +
                     with["OCF_RESKEY_CRM_meta_notify_operation"]);
  };
  load(clone("db", "", {{"target-role", "Started"}}));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(std::ranges::count(told, "post-stop"), 2);
  cluster->called = nullptr;
}

TEST_F(SlowActions, NoSlowActionDelaysAFencingNotEvenAConnectedOne) {
  load_and_settle(service("web") + service("slow"), prefers("web", "n3") + prefers("slow", "n2"));
  cluster->takes["slow start"] = Seconds(40);
  cluster->dies("n2", "slow");
  until("slow start");
  cluster->failing = {"n3 web stop"};
  cluster->dies("n3", "web");
  cluster->run_for(Seconds(3));
  EXPECT_THAT(cluster->fenced, testing::Contains("n3"));
  EXPECT_EQ(cluster->where("web").size(), 1U);
}

TEST_F(SlowActions, ADeletedResourceIsInDoubtAndAllWaitsForIt) {
  load_and_settle(service("web") + service("slow"), prefers("web", "n1"));
  cluster->takes["slow stop"] = Seconds(15);
  cluster->change({.kind = cib::Op::Kind::kDeleteAll, .xpath = "//primitive[@id='slow']"});
  cluster->run_for(Seconds(1));
  cluster->dies("n1", "web");
  EXPECT_GT(until("web start"), Seconds(13));
}

TEST_F(SlowActions, ARenamedResourceDoesNotStartWhileItsFormerSelfWaitsForItsStop) {
  load_and_settle(service("old") + service("slow"));
  cluster->takes["slow start"] = Seconds(20);
  cluster->dies(*cluster->where("slow").begin(), "slow");
  until("slow start");
  cluster->change({.kind = cib::Op::Kind::kDeleteAll, .xpath = "//primitive[@id='old']"});
  load(service("new"));
  ASSERT_TRUE(cluster->settle());
  EXPECT_LE(times("old stop").at(0), times("new start").at(0));
}

TEST_F(SlowActions, ALeftActionKeepsItsSlot) {
  cluster->configure(
      "crm_config",
      R"(<cluster_property_set id="limit"><nvpair id="limit-1" name="batch-limit" value="1"/></cluster_property_set>)");
  load_and_settle(service("web") + service("slow"), prefers("web", "n1") + prefers("slow", "n2"));
  cluster->takes["slow start"] = Seconds(20);
  cluster->dies("n2", "slow");
  until("slow start");
  cluster->dies("n1", "web");
  EXPECT_GT(until("web stop"), Seconds(19));
}

TEST_F(SlowActions, StartsThatWaitForTheirChecksTakeNoSlots) {
  cluster->configure(
      "crm_config",
      R"(<cluster_property_set id="limit"><nvpair id="limit-1" name="batch-limit" value="2"/></cluster_property_set>)");
  std::string resources;
  for (int i = 0; i < 8; ++i) {
    resources += checked(fmt::format("app{}", i));
    for (const char* node : {"n1", "n2", "n3"})
      cluster->failing.insert(fmt::format("{} {}", node, check_of(fmt::format("app{}", i))));
  }
  load(resources + service("mail"));
  EXPECT_LT(until("mail start"), Seconds(2));
}

}  // namespace
}  // namespace systole::controller
