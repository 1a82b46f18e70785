// A member that stops its resources without a DC.
#include "controller/own_stop.h"

#include <gmock/gmock.h>

#include "controller/provider_watch.h"
#include "controller/records/digest.h"
#include "controller/testing/test_ports.h"

namespace systole::controller {
namespace {

// The group `address fs db` runs on a promoted `disk`.
class OwnStopTest : public testing::Test, public Processes {
 protected:
  static constexpr const char* kInOrder = "db stop, fs stop, address stop, disk demote, disk stop";

  void SetUp() override {
    for (const char* resource : {"db", "disk", "fs", "address"}) ask(resource, "start");
    ask("disk", "promote");
    calls_.clear();
  }
  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override {
    std::map<std::string, std::string> environment(spec.environment.begin(), spec.environment.end());
    const std::string call = environment["OCF_RESOURCE_INSTANCE"] + " " + spec.argv.back();
    if (spec.argv.back() != "meta-data") calls_.push_back(call);
    timeouts_[call] = environment["OCF_RESKEY_CRM_meta_timeout"];
    ProcessResult result;
    result.end = ProcessResult::End::kExited;
    result.code = failing_.contains(call) ? 1 : 0;
    return loop_.after(takes_[call], [done = std::move(done), result] { done(result); });
  }
  void kill(Id, int) override { ++kills_; }

  static cib::Document configuration() {
    return cib::Document::parse(
               fmt::format(R"(<cib have-quorum="1" validate-with="pacemaker-3.9"><configuration>
      <crm_config><cluster_property_set id="cib-bootstrap-options">
        <nvpair id="fencing" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
      <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
      <resources><clone id="disks"><primitive id="disk" {0}/>
          <meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/></meta_attributes></clone>
        <group id="service"><primitive id="address" {0}/><primitive id="fs" {0}/>
          <primitive id="db" {0}><operations><op id="db-stop" name="stop" interval="0" timeout="300s"/></operations>
          </primitive></group>
        <primitive id="web" {0}/></resources>
      <constraints><rsc_order id="o" first="disks" first-action="promote" then="service" then-action="start"/>
        <rsc_colocation id="c" score="INFINITY" rsc="service" with-rsc="disks" with-rsc-role="Promoted"/>
      </constraints></configuration><status/></cib>)",
                           R"(class="ocf" provider="pacemaker" type="Dummy")"))
        .value();
  }
  Runner::Effects effects() {
    Runner::Effects made;
    made.record = [](const auto&, const auto&) {};  // No result reaches the CIB.
    made.unrecorded = [](const auto&) {};
    made.waiting = [](const auto&) {};
    made.document = [this] { return &document_; };
    return made;
  }
  pugi::xml_node element(const char* id) const {
    return document_.root().select_node(fmt::format("//*[@id='{}']", id).c_str()).node();
  }
  static void add_pair(pugi::xml_node set, const char* name, const char* value) {
    const std::string pair = fmt::format(R"(<nvpair name="{}" value="{}"/>)", name, value);
    set.append_buffer(pair.data(), pair.size());
  }
  void set_property(const char* name, const char* value) {
    add_pair(element("cib-bootstrap-options"), name, value);
  }
  void set_meta(const char* id, const char* name, const char* value) {
    add_pair(element(id).append_child("meta_attributes"), name, value);
  }
  // As a DC does.
  void ask(const char* resource, const char* task) {
    wire::Action action;
    action.set_resource(resource);
    action.set_task(task);
    action.set_agent_class("ocf");
    action.set_provider("pacemaker");
    action.set_type("Dummy");
    action.set_timeout_ms(300'000);
    action.set_digest(operation_digest({}));
    runner_.perform(action, "1:1:0:dc", 0);
    loop_.run_for(Seconds(1));
  }
  std::string calls() { return fmt::format("{}", fmt::join(std::exchange(calls_, {}), ", ")); }
  std::string stop(StopGoal goal) {
    const int before = ends_;
    own_stop_.in_order(goal, [this] { ++ends_; });
    loop_.run_for(Seconds(1000));
    EXPECT_EQ(ends_, before + 1);
    EXPECT_TRUE(runner_.check_invariants());
    return calls();
  }

  std::vector<std::string> calls_;  // "db stop"
  std::set<std::string> failing_;
  std::map<std::string, Duration> takes_;
  std::map<std::string, std::string> timeouts_;
  int kills_ = 0, ends_ = 0;
  TestLoop loop_;
  TestFiles files_;
  TestRandom random_{NodeLife{}};
  Ports ports_{&loop_, &loop_, &random_, nullptr, &files_, this};
  cib::Document document_ = configuration();
  lrmd::Executor executor_{ports_, Logger(), Paths(), "n1"};
  Runner runner_{ports_, Logger(), "/run/started", "n1", executor_, effects()};
  OwnStop own_stop_{{loop_, Logger(), runner_, 2,
                     [this] { return StopSetting{document_, loop_.wall(), NodeId{1}, "n1", {}}; }}};
};

TEST_F(OwnStopTest, KeepsOrdersRolesAndTimeouts) {
  takes_["db stop"] = Seconds(290);
  EXPECT_EQ(stop(StopGoal::kLeave), kInOrder);
  EXPECT_EQ(timeouts_["db stop"], "300000");
  EXPECT_EQ(timeouts_["fs stop"], "20000");
  EXPECT_FALSE(runner_.anything_active());
}

TEST_F(OwnStopTest, StopsNothingBeneathAFailedStopAndAllElse) {
  failing_ = {"db stop"};
  set_property("node-action-limit", "1");
  set_meta("db", "failure-timeout", "1s");
  pugi::xml_attribute on_fail = element("db-stop").append_attribute("on-fail");
  for (const char* policy : {"block", "fence", "restart", "stop", "standby"}) {
    on_fail = policy;
    ask("web", "start");
    EXPECT_EQ(stop(StopGoal::kLeave), "web start, db stop, web stop") << policy;
  }
}

TEST_F(OwnStopTest, EndsAlthoughAnAgentNeverDoes) {
  takes_["fs stop"] = Seconds(100'000);
  EXPECT_EQ(stop(StopGoal::kLeave), "db stop, fs stop");
}

TEST_F(OwnStopTest, WaitsForAStopThatTheDcHasOrdered) {
  takes_["db stop"] = Seconds(200);
  ask("db", "stop");
  EXPECT_EQ(stop(StopGoal::kLeave), kInOrder);
  EXPECT_EQ(kills_, 0);
}

TEST_F(OwnStopTest, DemotesWhatIsJustBeingPromoted) {
  ask("disk", "demote");
  takes_["disk promote"] = Seconds(10);
  ask("disk", "promote");
  calls_.clear();
  EXPECT_EQ(stop(StopGoal::kNoQuorumPolicy), kInOrder);
}

TEST_F(OwnStopTest, NotifiesAndGoesOnIfThatFails) {
  set_meta("disks", "notify", "true");
  failing_ = {"disk notify"};
  EXPECT_THAT(stop(StopGoal::kLeave), testing::EndsWith("disk demote, disk notify, disk notify, disk stop"));
}

TEST_F(OwnStopTest, StopsWhatTheConfigurationDoesNotHave) {
  document_ = cib::Document::empty();
  stop(StopGoal::kLeave);
  EXPECT_FALSE(runner_.anything_active());
}

TEST_F(OwnStopTest, StopsGuestsAndBundlesWithoutTheirConnections) {
  const std::string bundle =
      R"(<bundle id="store"><podman image="i" replicas="2"/><network control-port="3122"/>
      <primitive id="inner" class="ocf" provider="pacemaker" type="Dummy"/></bundle>)";
  document_.section("resources").append_buffer(bundle.data(), bundle.size());
  set_meta("web", "remote-node", "guest");
  for (const StopGoal goal : {StopGoal::kNoQuorumPolicy, StopGoal::kLeave}) {
    for (const char* container : {"web", "store-podman-1"}) ask(container, "start");
    stop(goal);
    EXPECT_THAT(runner_.services(), testing::IsEmpty());
  }
}

TEST_F(OwnStopTest, AppliesEachNoQuorumPolicy) {
  const std::pair<const char*, const char*> rows[] = {
      {"stop", kInOrder},
      {"suicide", kInOrder},
      {"freeze", ""},
      {"ignore", ""},
      {"demote", "db stop, fs stop, address stop, disk demote"}};
  for (const auto& [policy, expected] : rows) {
    SetUp();
    document_ = configuration();
    set_property("no-quorum-policy", policy);
    EXPECT_EQ(stop(StopGoal::kNoQuorumPolicy), expected) << policy;
  }
}

TEST_F(OwnStopTest, StopsWhatCannotBeDemoted) {
  set_property("no-quorum-policy", "demote");
  failing_ = {"disk demote"};
  EXPECT_EQ(stop(StopGoal::kNoQuorumPolicy), kInOrder);
}

TEST_F(OwnStopTest, WhatNeedsNoQuorumIsNeitherStartedNorStoppedUntilTheNodeLeaves) {
  set_meta("web", "requires", "nothing");
  EXPECT_EQ(stop(StopGoal::kNoQuorumPolicy), kInOrder);
  ask("web", "start");
  EXPECT_EQ(stop(StopGoal::kNoQuorumPolicy), "web start");
  EXPECT_EQ(stop(StopGoal::kLeave), "web stop");
}

TEST_F(OwnStopTest, RespectsMaintenance) {
  const std::function<void()> ways[] = {
      [this] { set_property("maintenance-mode", "true"); },
      [this] { add_pair(element("1").append_child("instance_attributes"), "maintenance", "true"); },
      [this] { set_meta("db", "maintenance", "true"); }};
  for (const auto& begin_maintenance : ways) {
    document_ = configuration();
    begin_maintenance();
    for (const StopGoal goal : {StopGoal::kNoQuorumPolicy, StopGoal::kLeave}) EXPECT_EQ(stop(goal), "");
  }
}

TEST_F(OwnStopTest, BeginsNothingAfterItWasCalledOff) {
  takes_["db stop"] = Seconds(10);
  own_stop_.in_order(StopGoal::kNoQuorumPolicy, [this] { ++ends_; });
  loop_.run_for(Seconds(1));
  own_stop_.call_off();
  loop_.run_for(Seconds(1000));
  EXPECT_EQ(calls(), "db stop");
  EXPECT_EQ(ends_, 0);
}

TEST_F(OwnStopTest, ANodeThatCountsAsFencedWaitsForNoOrderlyStop) {
  takes_["db stop"] = Seconds(200);
  own_stop_.in_order(StopGoal::kLeave, [] { ADD_FAILURE(); });
  loop_.run_for(Seconds(1));
  own_stop_.at_once({}, [this] { ++ends_; });
  loop_.run_for(OwnStop::kAtOnceWithin);
  EXPECT_EQ(ends_, 1);
  EXPECT_THAT(runner_.services(), testing::ElementsAre("db"));
}

TEST(ProviderWatch, CorosyncIsLostIfItIsGoneOrIfItIsSilentWithoutFencing) {
  const std::tuple<ProviderWatch::Sight, Seconds, const char*> rows[] = {
      {{.outside_group = true, .fencing = false}, Seconds(2), "lost back"},
      {{.outside_group = true, .fencing = false}, Seconds(1), ""},
      {{.outside_group = true}, Seconds(15), "lost back"},
      {{.outside_group = true}, Seconds(14), ""},
      {{.fencing = false}, Seconds(100), ""},
      {{.silent = true}, Seconds(100), ""},
      {{.silent = true, .fencing = false}, Seconds(100), "lost back"},
      {{.silent = true, .fencing = false, .vote_wait = Seconds(30)}, Seconds(30), ""}};
  for (const auto& [sight, lasts, expected] : rows) {
    TestLoop loop;
    std::string told;
    ProviderWatch watch(loop,
                        {[seen = sight] { return seen; }, [&] { told += "lost"; }, [&] { told += " back"; }});
    membership::Quorum quorum;
    for (const bool quorate : {false, true}) {
      quorum.quorate = quorate;
      watch.on_membership(membership::Provider::kCorosync, quorum);
      loop.run_for(lasts);
    }
    EXPECT_EQ(told, expected);
  }
}

}  // namespace
}  // namespace systole::controller
