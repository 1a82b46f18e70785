// The checker of services, told what agents do.
#include <gtest/gtest.h>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;
using Kind = Event::Kind;

constexpr const char* kOther = "S10 order: web started on n2 while db is ";

// `web` starts after `db`, of which there is an instance on each of two nodes.
class Services : public testing::TestWithParam<bool> {
 protected:
  Services() : cluster_(world_, {.nodes = 2, .cib = "<cib/>"}), bench_{cluster_, workload_, {}, {}} {
    workload_.services = {{.id = "db", .most = 2, .promoted = 1}, {.id = "web"}};
    workload_.rules.orders = {{{{"db", GetParam()}}, {"web"}}};
    checker_ = check_services(bench_);
    cluster_.real().listen([this](const Event& event) { checker_->happened(event); });
  }
  ~Services() override { cluster_.real().forget_listeners(); }

  // An agent's run that ends well, whether it has done anything or not.
  void agent(const std::string& node, const std::string& resource, const std::string& action,
             bool lies = false) {
    ClusterWorld& real = cluster_.real();
    real.tell({.kind = Kind::kAgentRuns, .node = node, .resource = resource, .action = action});
    if (action == "start" && !lies) real.activate(node, resource, "");
    if (action == "promote" && !lies) real.promote(node, resource, true);
    if (action == "stop") real.deactivate(node, resource, "", action);
    real.tell({.kind = Kind::kAgentEnds, .node = node, .resource = resource, .action = action});
  }

  void tell(Kind kind, const std::string& node, const std::string& resource, const std::string& action,
            int code = 0) {
    world_.run_for(Milliseconds(5));
    cluster_.real().tell({.kind = kind, .node = node, .resource = resource, .action = action, .code = code});
  }
  void start_db_on_both_nodes() {
    world_.run_for(Seconds(10));
    for (const char* node : {"n1", "n2"}) agent(node, "db", "start");
    agent("n1", "db", "promote");
  }
  void db_is_found_dead_on_n1() {
    cluster_.real().die("n1", "db");
    tell(Kind::kAgentEnds, "n1", "db", "monitor", 7);
  }

  World world_{1};
  Workload workload_;
  Cluster cluster_;
  Bench bench_;
  std::unique_ptr<Checker> checker_;
};

// Also when another instance is stopped meanwhile.
TEST_P(Services, WhatAnAgentSaysThatItStartedIsBelieved) {
  agent("n1", "db", "start", true);
  agent("n1", "db", "promote", true);
  agent("n2", "db", "start");
  agent("n2", "db", "stop");
  agent("n2", "web", "start");
  EXPECT_EQ(bench_.violation, "");
}

TEST_P(Services, WhatIsStoppedEverywhereIsNot) {
  agent("n1", "db", "start", true);
  agent("n1", "db", "promote", true);
  agent("n1", "db", "stop");
  agent("n2", "web", "start");
  EXPECT_EQ(bench_.violation, std::string(kOther) + (GetParam() ? "not promoted" : "stopped"));
}

TEST_P(Services, AStartMayEndAfterOneInstanceHasDiedAndTheOtherIsStopped) {
  start_db_on_both_nodes();
  tell(Kind::kAgentRuns, "n2", "web", "start");
  db_is_found_dead_on_n1();
  agent("n2", "db", "stop");
  cluster_.real().activate("n2", "web", "");
  EXPECT_EQ(bench_.violation, "");
}

TEST_P(Services, ButNoneMayBeginThen) {
  start_db_on_both_nodes();
  db_is_found_dead_on_n1();
  agent("n2", "db", "stop");
  agent("n2", "web", "start");
  EXPECT_EQ(bench_.violation, std::string(kOther) + (GetParam() ? "not promoted" : "stopped"));
}

INSTANTIATE_TEST_SUITE_P(StartedOrPromoted, Services, testing::Bool());

// `web` runs on n1, where `db` has died. The parameter says whether its stop has failed.
class LastCopy : public Services {
 protected:
  LastCopy() { workload_.rules.orders = {{{{"db"}}, {"web"}}}; }
};

TEST_P(LastCopy, MayStopOnlyIfWhatFollowsIsBlockedBesideItsOwn) {
  start_db_on_both_nodes();
  agent("n1", "web", "start");
  if (GetParam()) tell(Kind::kAgentEnds, "n1", "web", "stop", 1);
  db_is_found_dead_on_n1();
  agent("n2", "db", "stop");
  EXPECT_EQ(bench_.violation, GetParam() ? "" : "S10 order: db is stopped on n2 while web runs on n1");
}

INSTANTIATE_TEST_SUITE_P(BlockedOrNot, LastCopy, testing::Bool());

// Three members and a remote node. `db` runs on n1, and `web`, which follows it, on `home`.
class WithoutQuorum : public testing::Test {
 protected:
  void start(const std::string& home, const std::string& on_failed_stop) {
    workload_.services = {{.id = "db", .top = "db"},
                          {.id = "web", .top = "web", .blocks = on_failed_stop == "block"}};
    workload_.rules.orders = {{{{"db"}}, {"web"}}};
    const std::string cib = fmt::format(
        R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>)"
        R"(<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes><resources>)"
        R"(<primitive id="fencing" class="stonith" type="fence_sim"/>)"
        R"(<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>)"
        R"(<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>)"
        R"(<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><operations>)"
        R"(<op id="s" name="stop" interval="0" on-fail="{1}"/></operations></primitive></resources><constraints>)"
        R"(<rsc_location id="l" rsc-pattern="db|far" node="n1" score="100"/>)"
        R"(<rsc_location id="k" rsc="web" node="{0}" score="100"/><rsc_order id="o" first="db" then="web"/>)"
        R"(</constraints></configuration><status/></cib>)",
        home, on_failed_stop);
    cluster_.emplace(world_, ClusterShape{.cib = cib, .remotes = {{"far", ""}}});
    bench_.emplace(Bench{*cluster_, workload_, {}, {}});
    checkers_.push_back(check_services(*bench_));
    checkers_.push_back(check_agents(*bench_));
    for (const auto& checker : checkers_) {
      cluster_->observe(checker.get());
      real().listen([&each = *checker](const Event& event) { each.happened(event); });
    }
    world_.run_for(Seconds(30));
    ASSERT_TRUE(real().active("n1", "db") && real().active(home, "web"));
  }
  void TearDown() override { cluster_->end(); }
  ClusterWorld& real() { return cluster_->real(); }
  void lose_quorum() {
    for (const char* node : {"n2", "n3"}) cluster_->crash_host(cluster_->machine(node));
    cluster_->disturb();
    world_.run_for(Seconds(200));
  }

  World world_{1};
  Workload workload_;
  std::optional<Cluster> cluster_;
  std::optional<Bench> bench_;
  std::vector<std::unique_ptr<Checker>> checkers_;
};

TEST_F(WithoutQuorum, WhatRunsOnALostRemoteNodeHoldsUpNoStop) {
  start("far", "fence");
  real().devices["fence_sim"].fails = 1;
  for (const char* member : {"n1", "n2", "n3"}) world_.cut(member, "far");
  world_.run_for(Seconds(40));
  lose_quorum();
  EXPECT_TRUE(real().active("far", "web"));
  EXPECT_FALSE(real().active("n1", "db"));
  EXPECT_EQ(bench_->violation, "");
}

TEST_F(WithoutQuorum, ABlockedStopHoldsWhatIsBeneathIt) {
  start("n1", "block");
  real().local_faults[{"n1", "web"}] = LocalFault::kCannotStop;
  lose_quorum();
  EXPECT_TRUE(real().active("n1", "db"));
  EXPECT_EQ(bench_->violation, "");

  workload_.rules.orders.clear();
  world_.run_for(Seconds(40));
  EXPECT_EQ(bench_->violation, "N no-quorum-policy: n1 has been without quorum for two minutes and runs db");
}

TEST(Secrets, AKeyIsLongerThanADigest) {
  const std::string digest(64, 'a'), key = digest + "Bc+/=";
  EXPECT_FALSE(shows_a_key("n1 [main] notice: digest " + digest + " of " + digest));
  EXPECT_TRUE(shows_a_key("n1 [main] notice: key " + key));
  EXPECT_FALSE(shows_a_key(""));
}

}  // namespace
}  // namespace systole::sim
