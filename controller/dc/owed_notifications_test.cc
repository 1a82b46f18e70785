// Notifications through changes of the membership and of the DC, with the real scheduler.
#include <gmock/gmock.h>

#include <iterator>
#include <sstream>

#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

using ::testing::IsEmpty;

// The promotable clone of db runs on n1 to n3, and n1 is its primary. `ip` follows the primary. n4 and n5
// have no instance.
class OwedNotifications : public ClusterTest {
 protected:
  struct Call {
    std::string node, what;  // "promote", "post-promote", "start ip"
    TestCluster::Environment environment;
    std::string list(const std::string& name) const {
      return environment.at("OCF_RESKEY_CRM_meta_notify_" + name);
    }
  };

  void SetUp() override {
    start(5);
    use_the_scheduler();
    cluster->cloned = {"db"};
    cluster->called = [this](const std::string& node, const std::string& resource, std::string what,
                             TestCluster::Environment variables) {
      if (what == "notify")
        what = variables["OCF_RESKEY_CRM_meta_notify_type"] + "-" +
               variables["OCF_RESKEY_CRM_meta_notify_operation"];
      calls.push_back({node, resource == "db" ? what : what + " " + resource, std::move(variables)});
    };
    cluster->configure("configuration", R"(<configuration><resources>
        <clone id="dbs"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/>
            <nvpair id="m2" name="notify" value="true"/></meta_attributes>
          <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone>
        <primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints>
        <rsc_location id="l1" rsc="dbs" role="Promoted" node="n1" score="30"/>
        <rsc_location id="l2" rsc="dbs" role="Promoted" node="n2" score="20"/>
        <rsc_location id="l3" rsc="dbs" role="Promoted" node="n3" score="10"/>
        <rsc_location id="l4" rsc="dbs" node="n4" score="-INFINITY"/>
        <rsc_location id="l5" rsc="dbs" node="n5" score="-INFINITY"/>
        <rsc_colocation id="c" rsc="ip" with-rsc="dbs" with-rsc-role="Promoted" score="INFINITY"/>
        <rsc_order id="o" first="dbs" first-action="promote" then="ip" then-action="start"/>
      </constraints></configuration>)");
    ASSERT_TRUE(cluster->settle());
    ASSERT_EQ(called("promote"), Heard{"n1"});
    calls.clear();
  }

  using Heard = std::multiset<std::string>;
  Heard called(const std::string& what) const {
    Heard nodes;
    for (const Call& call : calls)
      if (call.what == what) nodes.insert(call.node);
    return nodes;
  }
  std::size_t position(const std::string& what) const {
    return static_cast<std::size_t>(std::ranges::find(calls, what, &Call::what) - calls.begin());
  }
  const Call& first(const std::string& what) const { return calls.at(position(what)); }
  // The nodes of a list, whose order is that of the instances' numbers.
  Heard nodes_in(const std::string& what, const std::string& list) const {
    std::istringstream words(first(what).list(list + "_uname"));
    return {std::istream_iterator<std::string>(words), {}};
  }
  void run_until(const std::string& what) {
    for (int i = 0; i < 60'000 && called(what).empty(); ++i) cluster->run_for(Milliseconds(1));
    ASSERT_THAT(called(what), testing::Not(IsEmpty())) << what;
  }
  void slow(const std::string& action) { cluster->takes["db " + action] = Seconds(8); }
  void score(const char* id, const char* value) {
    cluster->configure("constraints", fmt::format(R"(<rsc_location id="{}" score="{}"/>)", id, value));
  }
  void ban_n3() {
    cluster->configure("constraints", R"(<rsc_location id="ban" rsc="dbs" node="n3" score="-INFINITY"/>)");
  }
  void settle() {
    ASSERT_TRUE(cluster->settle());
    EXPECT_EQ(cluster->query("n4", "/cib/status/owed_notifications"), "");
    EXPECT_EQ(cluster->query("n4", "/cib/status/holdups"), "");
  }
  // n2 is promoted once. Each of `listeners` hears of it once afterwards, and before the address starts.
  void expect_promotion_announced(const Heard& listeners) {
    settle();
    EXPECT_EQ(called("promote"), Heard{"n2"});
    EXPECT_EQ(called("pre-promote").count("n2"), 1U);
    ASSERT_EQ(called("post-promote"), listeners);
    EXPECT_EQ(nodes_in("post-promote", "promote"), Heard{"n2"});
    EXPECT_EQ(nodes_in("post-promote", "promoted").count("n2"), 0U);
    EXPECT_EQ(nodes_in("post-promote", "unpromoted").count("n2"), 1U);
    EXPECT_EQ(called("start ip"), Heard{"n2"});
    EXPECT_LT(position("post-promote"), position("start ip"));
  }

  std::vector<Call> calls;
};

TEST_F(OwedNotifications, AnUndisturbedSwitchoverHasEachRoundOnce) {
  score("l2", "1000");
  expect_promotion_announced({"n1", "n2", "n3"});
  EXPECT_EQ(called("post-demote"), (Heard{"n1", "n2", "n3"}));
  EXPECT_FALSE(first("post-promote").environment.contains("OCF_RESKEY_CRM_meta_notify_late"));
}

TEST_F(OwedNotifications, ThePrimarysNodeShutsDown) {
  slow("promote");
  cluster->node("n1").shutdown();
  run_until("promote");
  expect_promotion_announced({"n2", "n3"});
  EXPECT_FALSE(cluster->up("n1"));
}

TEST_F(OwedNotifications, TheFencedPrimaryBootsAndBecomesDc) {
  slow("promote");
  cluster->crash("n1");
  run_until("promote");
  cluster->boot("n1");
  settle();
  EXPECT_EQ(called("promote").count("n2"), 1U);
  const auto told = [&](const char* node) {
    return std::ranges::count_if(calls, [&](const Call& call) {
      return call.node == node && call.what == "post-promote" && call.list("promote_uname") == "n2";
    });
  };
  // n1 is preferred, and takes the role back afterwards.
  EXPECT_EQ(told("n2"), 1);
  EXPECT_EQ(told("n3"), 1);
}

TEST_F(OwedNotifications, ANodeWithoutAnInstanceJoins) {
  cluster->node("n5").shutdown();
  cluster->run_for(Seconds(1));
  slow("promote");
  score("l2", "1000");
  run_until("promote");
  cluster->boot("n5");
  expect_promotion_announced({"n1", "n2", "n3"});
}

TEST_F(OwedNotifications, ANodeWithoutAnInstanceIsLost) {
  slow("promote");
  score("l2", "1000");
  run_until("promote");
  cluster->crash("n5");
  expect_promotion_announced({"n1", "n2", "n3"});
}

TEST_F(OwedNotifications, TheDcDies) {
  slow("promote");
  score("l2", "1000");
  run_until("promote");
  cluster->crash("n1");
  expect_promotion_announced({"n2", "n3"});
}

TEST_F(OwedNotifications, AFencingThatFailsDoesNotHoldThemBack) {
  slow("promote");
  score("l2", "1000");
  run_until("promote");
  cluster->fence_exit = 1;
  cluster->crash("n5");
  cluster->run_for(Seconds(12));
  EXPECT_EQ(called("post-promote"), (Heard{"n1", "n2", "n3"}));
  EXPECT_EQ(first("post-promote").list("late"), "true");
  cluster->fence_exit = 0;
  run_until("start ip");
  expect_promotion_announced({"n1", "n2", "n3"});
}

TEST_F(OwedNotifications, TheyAreDeliveredAfterMaintenance) {
  const auto maintenance = [&](const char* value) {
    cluster->configure(
        "crm_config",
        fmt::format(R"(<cluster_property_set id="cib-bootstrap-options">)"
                    R"(<nvpair id="mm" name="maintenance-mode" value="{}"/></cluster_property_set>)",
                    value));
  };
  cluster->node("n5").shutdown();
  cluster->run_for(Seconds(1));
  slow("promote");
  score("l2", "1000");
  run_until("promote");
  maintenance("true");
  cluster->boot("n5");
  cluster->run_for(Seconds(30));
  EXPECT_THAT(called("post-promote"), IsEmpty());
  maintenance("false");
  expect_promotion_announced({"n1", "n2", "n3"});
}

TEST_F(OwedNotifications, AReplicaThatIsRefreshedMeanwhileIsToldAfterItsProbe) {
  slow("promote");
  score("l2", "1000");
  run_until("promote");
  cluster->crash("n3");  // The next transition waits for n2 to hear of that.
  cluster->run_for(Seconds(4));
  cluster->node("n4").cleanup("db", "n1", [](const Result<void>&) {});
  settle();
  EXPECT_EQ(called("post-promote").count("n1"), 1U);
}

TEST_F(OwedNotifications, TheyDoNotHoldBackFencing) {
  score("l2", "1000");
  run_until("promote");
  slow("notify");
  cluster->crash("n5");
  cluster->run_for(Seconds(1));
  EXPECT_THAT(cluster->fenced, testing::ElementsAre("n5"));
}

TEST_F(OwedNotifications, APromotionThatFailsIsNotAnnounced) {
  slow("promote");
  cluster->fails_next("n2", "db", "promote", 1);
  score("l2", "1000");
  run_until("promote");
  cluster->crash("n5");
  run_until("post-stop");
  EXPECT_THAT(called("post-promote"), IsEmpty());
}

TEST_F(OwedNotifications, APromotionOnANodeThatIsLostIsNotAnnounced) {
  slow("promote");
  score("l2", "1000");
  run_until("promote");
  cluster->crash("n2");
  settle();
  EXPECT_EQ(called("post-promote"), (Heard{"n1", "n3"}));
  EXPECT_EQ(nodes_in("post-promote", "promote"), Heard{"n1"});
}

TEST_F(OwedNotifications, AfterADemotion) {
  slow("demote");
  score("l2", "1000");
  run_until("demote");
  cluster->fencing_takes = Seconds(10);
  cluster->crash("n5");
  expect_promotion_announced({"n1", "n2", "n3"});
  EXPECT_EQ(called("pre-demote"), (Heard{"n1", "n2", "n3"}));
  ASSERT_EQ(called("post-demote"), (Heard{"n1", "n2", "n3"}));
  EXPECT_EQ(nodes_in("post-demote", "demote"), Heard{"n1"});
  EXPECT_EQ(nodes_in("post-demote", "promoted"), Heard{"n1"});
  EXPECT_LT(position("post-demote"), position("pre-promote"));
}

TEST_F(OwedNotifications, AfterAStop) {
  ban_n3();
  run_until("stop");
  cluster->run_for(cluster->agent_takes - Milliseconds(1));
  cluster->crash("n5");
  settle();
  ASSERT_EQ(called("post-stop"), (Heard{"n1", "n2"}));
  EXPECT_EQ(nodes_in("post-stop", "stop"), Heard{"n3"});
  EXPECT_EQ(nodes_in("post-stop", "active"), (Heard{"n1", "n2", "n3"}));
  EXPECT_EQ(first("post-stop").list("late"), "true");
}

TEST_F(OwedNotifications, AfterAStart) {
  ban_n3();
  settle();
  slow("start");
  score("ban", "0");
  run_until("start");
  cluster->fencing_takes = Seconds(10);
  cluster->crash("n5");
  settle();
  EXPECT_EQ(called("pre-start"), (Heard{"n1", "n2"}));
  ASSERT_EQ(called("post-start"), (Heard{"n1", "n2", "n3"}));
  EXPECT_EQ(nodes_in("post-start", "start"), Heard{"n3"});
  EXPECT_EQ(nodes_in("post-start", "active"), (Heard{"n1", "n2"}));
}

TEST_F(OwedNotifications, AfterFencingWhenTheNodeIsBackAlready) {
  cluster->takes["db notify"] = Seconds(2);
  cluster->crash("n1");
  run_until("post-demote");
  cluster->boot("n1");
  settle();
  ASSERT_EQ(called("post-stop"), (Heard{"n2", "n3"}));
  EXPECT_EQ(nodes_in("post-stop", "stop"), Heard{"n1"});
  EXPECT_LT(position("post-stop"), position("pre-start"));
}

// The history has a start and a promotion, but not those of the restart.
TEST_F(OwedNotifications, ARestartThatNeverBeganIsNotAnnounced) {
  const auto parameter = [&](const char* value) {
    cluster->configure("resources",
                       fmt::format(R"(<primitive id="db"><instance_attributes id="i">)"
                                   R"(<nvpair id="i1" name="a" {}/></instance_attributes></primitive>)",
                                   value));
  };
  parameter(R"(value="1")");
  settle();
  calls.clear();
  cluster->takes["db notify"] = Seconds(2);
  parameter(R"(value="2")");
  run_until("pre-demote");
  parameter(R"(value="1")");
  cluster->crash("n5");
  settle();
  for (const Call& call : calls) EXPECT_FALSE(call.what.starts_with("post-")) << call.what;
}

TEST_F(OwedNotifications, ANotificationThatFailsStopsNothing) {
  cluster->fails_next("n3", "db", "notify", 1);
  score("l2", "1000");
  expect_promotion_announced({"n1", "n2", "n3"});
  EXPECT_EQ(called("pre-demote"), (Heard{"n1", "n2", "n3"}));
}

// The instant of the change: every few milliseconds of a switchover, for the loss of the DC and of another
// node.
class OwedNotificationsAtAnyTime : public OwedNotifications,
                                   public testing::WithParamInterface<std::tuple<const char*, int>> {};

TEST_P(OwedNotificationsAtAnyTime, TheLastPromotionIsAnnouncedToAllInstances) {
  const auto [lost, delay] = GetParam();
  score("l2", "1000");
  cluster->run_for(Milliseconds(delay));
  cluster->crash(lost);
  settle();
  ASSERT_EQ(called("promote").count("n2"), 1U);
  const std::span<const Call> after = std::span(calls).subspan(position("promote"));
  for (const char* node : {"n2", "n3"})
    EXPECT_TRUE(std::ranges::any_of(after, [&](const Call& c) {
      return c.node == node && c.what == "post-promote";
    })) << node;
  EXPECT_EQ(std::ranges::count(after, "pre-promote", &Call::what), 0);
  EXPECT_GT(position("post-promote"), position("promote"));
  EXPECT_LT(position("post-promote"), position("start ip"));
}

INSTANTIATE_TEST_SUITE_P(Switchover, OwedNotificationsAtAnyTime,
                         testing::Combine(testing::Values("n1", "n5"), testing::Range(0, 170, 7)));

}  // namespace
}  // namespace systole::controller
