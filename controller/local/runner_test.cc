// What a node makes of the actions that it is ordered: their turns, answers and records.
#include "controller/actions.h"
#include "controller/records/node_states.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

TEST_F(ClusterTest, ANotificationIsNotAnsweredByAnotherOneUnderWay) {
  start();
  cluster->agent_takes = Milliseconds(500);
  const auto notify = [&](const char* operation) {
    wire::Action action;
    action.set_task("notify");
    (*action.mutable_meta())["CRM_meta_notify_operation"] = operation;
    order(2, std::move(action));
  };
  notify("start");
  cluster->run_for(Milliseconds(100));
  notify("demote");
  cluster->run_for(Seconds(2));
  EXPECT_EQ(count("n2 r notify"), 2U);
}

// As when quorum comes and goes while an agent is slow.
TEST_F(ClusterTest, WhatWaitsToComeUpDoesNotOnceTheOppositeIsOrdered) {
  using Tasks = std::vector<std::string>;
  const std::pair<Tasks, Tasks> cases[] = {
      {{"promote", "demote", "promote", "demote"}, {"promote", "demote"}},
      {{"promote", "demote", "promote", "demote", "promote"}, {"promote", "demote", "promote"}},
      {{"notify", "start", "promote", "stop"}, {"notify", "stop"}},
      {{"start", "stop"}, {"start", "stop"}},
  };
  for (const auto& [ordered, expected] : cases) {
    start();
    cluster->agent_takes = Milliseconds(500);
    for (const std::string& task : ordered) {
      wire::Action action;
      action.set_task(task);
      order(2, std::move(action));
    }
    cluster->run_for(Seconds(5));
    Tasks ran;
    for (const std::string& line : cluster->ran)
      if (line.starts_with("n2 r ")) ran.push_back(line.substr(5));
    EXPECT_EQ(ran, expected);
  }
}

TEST_F(ClusterTest, ResultsAroundAMigrationAreStampedInTheirOrderAndOtherFailuresByTheClock) {
  constexpr std::int64_t kAhead = 1'900'000'000;
  const std::tuple<std::string, int, bool> cases[] = {
      {"stop", 0, true}, {"migrate_to", 1, true}, {"start", 1, false}};
  for (const auto& [task, rc, ahead] : cases) {
    start();
    if (rc != 0) cluster->fails_next("n2", "r", task, rc);
    const pengine::Action planned{
        .kind = pengine::Action::Kind::kResource, .task = task, .node = "n2", .earliest_stamp = kAhead};
    order(2, to_wire(planned, NodeId{2}, {}, 0));
    cluster->run_for(Seconds(1));
    const std::string stamp =
        cluster->query("n1", "//lrm_rsc_op[@operation_key='r_" + task + "_0']/@last-rc-change");
    ASSERT_NE(stamp, "") << task;
    EXPECT_EQ(std::stoll(stamp) == kAhead, ahead) << task;
  }
}

TEST_F(ClusterTest, ANodeVouchesForAFailedProbeOnlyIfTheResourceCannotBeActive) {
  const std::tuple<std::string, int, std::string> cases[] = {
      {"stop", 0, "true"}, {"monitor", 1, "true"}, {"stop", 1, ""}, {"start", 1, ""}, {"monitor", 8, ""}};
  for (const auto& [before, rc, vouched] : cases) {
    start();
    for (const auto& [task, code] : {std::pair(before, rc), std::pair(std::string("monitor"), 4)}) {
      cluster->fails_next("n2", "r", task, code);
      wire::Action action;
      action.set_task(task);
      order(2, std::move(action));
      const std::string result = fmt::format("//lrm_rsc_op[@id='r_last_0'][@rc-code='{}']/@id", code);
      for (int ms = 0; ms < 1000 && cluster->query("n2", result).empty(); ++ms)
        cluster->run_for(Milliseconds(1));
      ASSERT_NE(cluster->query("n2", result), "") << task;
    }
    EXPECT_EQ(cluster->query("n2", "//lrm_rsc_op[@id='r_last_0']/@unused-since-boot"), vouched)
        << before << rc;
  }
}

TEST_F(ClusterTest, ANodeDoesNotVouchForWhatWasLeftToTheAdministratorSinceItBooted) {
  const auto vouches = [&] {
    cluster->fails_next("n2", "r", "monitor", 1);
    wire::Action probe;
    probe.set_task("monitor");
    order(2, std::move(probe));
    const std::string entry = "//node_state[@uname='n2']//lrm_rsc_op[@id='r_last_0'][@rc-code='1']/@";
    for (int ms = 0; ms < 1000 && cluster->query("n2", entry + "id").empty(); ++ms)
      cluster->run_for(Milliseconds(1));
    EXPECT_NE(cluster->query("n2", entry + "id"), "");
    return cluster->query("n2", entry + "unused-since-boot") == "true";
  };
  const auto set = [&](const char* name, const char* value) {
    cluster->node("n2").set_attribute("n2", name, value, true, [](const Result<void>&) {});
    ASSERT_TRUE(cluster->settle());
  };
  for (const bool maintenance : {false, true}) {
    start();
    cluster->primitive("r", Seconds(10));
    ASSERT_TRUE(cluster->settle());
    ASSERT_EQ(cluster->where("r"), Names{"n1"});
    set("stop-failure-r", "recovered:1");
    if (maintenance) set("maintenance", "true");
    set("maintenance", "false");
    EXPECT_EQ(vouches(), !maintenance);
  }
}

TEST_F(ClusterTest, AChangeOfRoleRecordsTheDigestOfTheStart) {
  start();
  const std::tuple<std::string, std::string, std::string> steps[] = {
      {"start", "old", ""}, {"promote", "new", "old"}, {"demote", "new", "old"},
      {"stop", "new", ""},  {"start", "new", ""},      {"promote", "new", "new"}};
  for (const auto& [task, value, started] : steps) {
    wire::Action action;
    action.set_task(task);
    action.set_digest(value);
    (*action.mutable_parameters())["x"] = value;
    order(2, std::move(action));
    const std::string entry = fmt::format("//lrm_rsc_op[@operation_key='r_{}_0'][@op-status='0']/@", task);
    for (int ms = 0; ms < 1000 && cluster->query("n2", entry + "id").empty(); ++ms)
      cluster->run_for(Milliseconds(1));
    ASSERT_NE(cluster->query("n2", entry + "id"), "") << task;
    EXPECT_EQ(cluster->query("n2", entry + "op-started-digest"), started) << task << " " << value;
  }
}

// n2 starts it for as long as that takes; n1, where it belongs, comes back meanwhile and is DC again.
class LongStartTest : public ClusterTest {
 protected:
  void start_on_n2(Duration takes) {
    start();
    cluster->configure("resources",
                       R"(<primitive id="r" class="ocf" provider="pacemaker" type="Dummy">)"
                       R"(<operations><op id="r-m" name="monitor" interval="10000"/>)"
                       R"(<op id="r-s" name="start" timeout="600000"/></operations></primitive>)");
    ASSERT_TRUE(cluster->settle());
    cluster->agent_takes = takes;
    cluster->crash("n1");
    cluster->run_for(Seconds(1));
    ASSERT_EQ(count("n2 r start"), 1U);
    cluster->agent_takes = Milliseconds(20);
    cluster->boot("n1");
    cluster->run_for(Seconds(1));
  }
};

TEST_F(LongStartTest, AStopThatWaitsForItIsNotTakenAsUnanswered) {
  start_on_n2(Seconds(300));
  cluster->run_for(Seconds(290));
  EXPECT_EQ(count("n2 r stop"), 0U);
  EXPECT_EQ(cluster->query("n1", "//lrm_rsc_op[@exit-reason='the node did not answer']"), "");
  cluster->run_for(Seconds(10));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(count("n2 r stop"), 1U);
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

// A new plan would take the resource as started, and leave it where it is being stopped.
TEST_F(LongStartTest, ItsResultDoesNotHideTheStopThatFollows) {
  start_on_n2(Seconds(30));
  cluster->agent_takes = Seconds(4);
  cluster->run_for(Seconds(30));
  ASSERT_EQ(count("n2 r stop"), 1U);
  const std::string stop =
      "//node_state[@uname='n2']//lrm_rsc_op[@id='r_last_0'][@operation='stop'][@op-status='-1']/@on_node";
  EXPECT_EQ(cluster->query("n1", stop), "n2");
  cluster->partition({{"n1"}, {"n2", "n3"}});  // n2 says itself what runs there.
  cluster->partition({});
  cluster->run_for(Milliseconds(500));
  EXPECT_EQ(cluster->query("n1", stop), "n2");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

// The scheduler takes a result without call id as the newest of all.
TEST_F(ClusterTest, ThatANodeDidNotAnswerIsOlderThanWhatItSaysLater) {
  start();
  cluster->configure("resources", R"(<primitive id="r" class="ocf" provider="pacemaker" type="Dummy">)"
                                  R"(<operations><op id="r-m" name="monitor" interval="10000"/>)"
                                  R"(<op id="r-s" name="stop" timeout="0"/></operations></primitive>)");
  ASSERT_TRUE(cluster->settle());
  const std::string call = "//node_state[@uname='n1']//lrm_rsc_op[@id='r_{}']/@call-id";
  const auto call_id = [&](const char* id) {
    return std::atoi(cluster->query("n2", fmt::format(fmt::runtime(call), id)).c_str());
  };
  const int before = call_id("monitor_10000");
  cluster->dies("n1", "r");
  while (count("n1 r stop") == 0) {
    if (cluster->query("n1", "//lrm_rsc_op[@id='r_last_failure_0']") != "")
      cluster->agent_takes = Seconds(70);
    ASSERT_TRUE(cluster->loop.step());
  }
  cluster->run_for(Seconds(69));
  ASSERT_NE(cluster->query("n2", "//lrm_rsc_op[@exit-reason='the node did not answer']"), "");
  EXPECT_EQ(call_id("last_failure_0"), before);
  cluster->agent_takes = Milliseconds(20);
  cluster->run_for(Seconds(2));
  ASSERT_TRUE(cluster->settle());
  EXPECT_GT(call_id("last_0"), before);
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

// That it does not run is no failure, but the DC waits for an answer.
TEST_F(ClusterTest, AMonitorOfWhatWasNeverStartedThereIsAnswered) {
  start();
  cluster->primitive("r", Seconds(10));
  ASSERT_TRUE(cluster->settle());
  const auto say = [&](const char* on_n1, const char* on_n2) {
    std::string status = "<status>";
    for (const auto& [id, task] : {std::pair("1", on_n1), std::pair("2", on_n2)}) {
      status += fmt::format(R"(<node_state id="{0}"><lrm id="{0}"><lrm_resources><lrm_resource id="r">)"
                            R"(<lrm_rsc_op id="r_last_0" operation="{1}" rc-code="0"/>)"
                            R"(</lrm_resource></lrm_resources></lrm></node_state>)",
                            id, task);
    }
    cib::Op op;
    op.kind = cib::Op::Kind::kModify;
    op.section = "status";
    op.xml = status + "</status>";
    op.client = clients::kController;  // Else the nodes would put it right.
    cluster->change(op);
  };
  say("stop", "start");
  cluster->run_for(Milliseconds(100));
  say("start", "stop");
  EXPECT_TRUE(cluster->settle(Seconds(5)));
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
  EXPECT_EQ(cluster->query("n1", "//lrm_rsc_op[@id='r_last_failure_0']"), "");
}

}  // namespace
}  // namespace systole::controller
