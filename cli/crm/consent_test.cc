// The check before a disruption, as a script and a person at a terminal meet it.
#include "cli/crm/consent.h"

#include <gmock/gmock.h>

#include "cib/reading/roll.h"
#include "cli/crm/testing/cluster_test_support.h"

namespace systole::crm {
namespace {

using testing::AllOf, testing::HasSubstr, testing::Not;

// Its daemon also answers for the fencing devices and for the other hosts.
class AnsweringSession : public FakeClusterSession {
 public:
  AnsweringSession(FakeCluster& cluster, const Result<ipc::Response>& answer)
      : FakeClusterSession(cluster, "root"), cluster_(cluster), answer_(answer) {}
  Result<ipc::Response> ask_daemon(const ipc::Request&, Duration) override { return answer_; }
  Result<void> confirm_off(const std::string& node) override {
    cluster_.requests.push_back("confirm " + node);
    return {};
  }

 private:
  FakeCluster& cluster_;
  const Result<ipc::Response>& answer_;
};

class Consent : public ClusterShellTest {
 protected:
  void SetUp() override {
    ClusterShellTest::SetUp();
    crm("options check-mode relaxed\nconfigure\nproperty stonith-enabled=true\n"
        "primitive fencing stonith:fence_x params pcmk_host_list=\"node1 node2 node3\"\n"
        "primitive web Dummy\nlocation home web 10: node1\ncommit force\n");
    settle();
  }

  cli::Context answering_context() {
    cli::Context c = context({});
    c.open = [this](const cli::SessionChoice&) {
      return std::make_unique<AnsweringSession>(cluster_, answer_);
    };
    return c;
  }
  // Runs the command as a script does, or as a person who gives this answer.
  std::string command(const std::string& line, int status, std::optional<std::string> reply = {},
                      bool force = false) {
    cli::Context c = answering_context();
    Shell shell(c);
    shell.options().force = force;
    shell.typed = reply.has_value();
    if (reply)
      shell.ask_line = [&](const std::string& prompt) {
        console_.all += prompt;
        return reply;
      };
    EXPECT_EQ(shell.run_once(*split_words(line)), status) << line << "\n" << console_.all;
    return console_.all;
  }
  std::string forced(const std::string& line, int status) { return command(line, status, {}, true); }
  std::string warnings(const Disruption& disruption, bool harmful) {
    cli::Context c = answering_context();
    Shell shell(c);
    EXPECT_EQ(warn_of(shell, disruption).has_harm(), harmful) << console_.all;
    return console_.all;
  }

  void remove(std::size_t index, bool cleanly) {
    cli::ClusterInfo::Node& node = cluster_.info.nodes.at(index);
    node.member = false;
    --cluster_.info.votes;
    if (!cleanly) return pengine::inject_node(cluster_.document, node.name, false, false);
    cluster_.document = pengine::what_if(cluster_.document, {}, {node.name + " leaves"})->end->clone();
  }
  void let_device_say(ipc::FenceCheck::Reading::State state, bool poison_pill = false) {
    answer_ = ipc::Response();
    ipc::FenceCheck::Target& target = *answer_->mutable_fence_check()->add_targets();
    target.set_node("node3");
    ipc::FenceCheck::Device& device = *target.add_levels()->add_devices();
    device.set_id("fencing");
    device.set_not_power(poison_pill);
    device.add_readings()->set_state(state);
  }
  bool has(const char* text) const { return cluster_.document.serialize().find(text) != std::string::npos; }

  Result<ipc::Response> answer_ = ipc::Response();
};

TEST_F(Consent, HarmlessWorkIsNeitherWarnedOfNorAskedAbout) {
  EXPECT_EQ(warnings({.leaving = {"node1"}}, false), "");
  EXPECT_EQ(warnings({.leaving = {"node1", "node2", "node3"}}, false), "");
  for (const char* line : {"resource move web node2", "resource stop web", "node standby node1"})
    EXPECT_THAT(command(line, 0, "n"), AllOf(Not(HasSubstr("WARNING")), Not(HasSubstr("(y/n)"))));
}

TEST_F(Consent, APersonIsAskedBeforeAHarmAndAScriptIsWarned) {
  EXPECT_THAT(command("node standby --all", 1, "n"),
              AllOf(HasSubstr("WARNING: web will be stopped by this change"), HasSubstr("(y/n)")));
  EXPECT_FALSE(has("standby"));
  EXPECT_THAT(command("node standby --all", 0), HasSubstr("WARNING: web will be stopped by this change"));
  EXPECT_TRUE(has("standby"));
}

TEST_F(Consent, StoppingAnIdleNodeCanCostQuorum) {
  remove(1, true);
  EXPECT_THAT(warnings({.leaving = {"node3"}}, true),
              AllOf(HasSubstr("Without node3, the remaining nodes will lose quorum"),
                    HasSubstr("without node3, web would stop")));
  crm("configure property no-quorum-policy=ignore");
  EXPECT_THAT(warnings({.leaving = {"node3"}}, false), Not(HasSubstr("web")));
}

TEST_F(Consent, TheLastMembersWillFenceAnAbsentNodeAtTheirNextStart) {
  remove(1, true);
  const auto fences = HasSubstr("node2 will be fenced if the cluster starts again without it");
  EXPECT_THAT(warnings({.leaving = {"node1", "node3"}}, true), fences);
  cluster_.info.wait_for_all = true;
  EXPECT_THAT(warnings({.leaving = {"node1", "node3"}}, true), Not(fences));
}

TEST_F(Consent, CorosyncVotesOnWhenOnlyTheDaemonStops) {
  remove(1, true);
  cluster_.info.engine.emplace();
  EXPECT_EQ(warnings({.leaving = {"node3"}}, false), "");
  EXPECT_THAT(warnings({.leaving = {"node3"}, .unattended = true}, true), HasSubstr("lose quorum"));
}

TEST_F(Consent, ANodeWithoutTheArbitratorsVoteCannotStayAlone) {
  remove(2, true);
  cli::ClusterInfo& info = cluster_.info;
  info.device_votes = 2;
  info.expected_votes = 5;
  info.threshold = 3;
  info.votes = 4;
  info.device_casts = info.nodes[1].device_casts = true;
  EXPECT_EQ(warnings({.leaving = {"node1"}}, false), "");
  const auto loses = HasSubstr("lose quorum, because node1 does not get the quorum device's vote");
  EXPECT_THAT(warnings({.leaving = {"node2"}}, true), loses);
  EXPECT_THAT(warnings({.orders = {Fence{"node2"}}}, true), loses);
}

TEST_F(Consent, AFencingNamesWhatRunsOnlyOnItsTarget) {
  crm("configure\nlocation only2 web -inf: node2\nlocation only3 web -inf: node3\ncommit\n");
  EXPECT_THAT(command("node fence node1", 1, "n"),
              AllOf(HasSubstr("without node1, web would stop"), HasSubstr("powers it off")));
  EXPECT_THAT(cluster_.requests, testing::IsEmpty());
  command("node fence node1", 0);
  EXPECT_THAT(cluster_.requests, testing::ElementsAre("fence node1"));
}

TEST_F(Consent, TheEndOfAMaintenanceWarnsOfAFencing) {
  crm("maintenance on");
  remove(2, false);
  EXPECT_THAT(command("maintenance off", 1, "n"), HasSubstr("node3 will be fenced"));
  EXPECT_THAT(command("maintenance off", 0), HasSubstr("node3 will be fenced"));
}

TEST_F(Consent, AMoveIsRefusedWhileItsStartWouldWaitForAFencing) {
  cluster_.name_releases();
  remove(2, false);
  const auto refused = AllOf(HasSubstr("ERROR: web may stay stopped"), HasSubstr("--may-stop"));
  EXPECT_THAT(command("resource move web node2", 1), refused);
  EXPECT_THAT(forced("resource move web node2", 1), refused);
  EXPECT_THAT(command("resource move web", 1, "y"), refused);
  EXPECT_FALSE(has("cli-"));
  EXPECT_THAT(command("resource restart web", 1), HasSubstr("crm -F restarts it all the same"));
  EXPECT_THAT(command("resource move web node2 --may-stop", 0), HasSubstr("WARNING: web may stay stopped"));
  command("resource clear web", 0);
  EXPECT_THAT(command("resource ban web node1", 0), HasSubstr("WARNING: web may stay stopped"));
}

TEST_F(Consent, ARestartIsAlsoRefusedToAUserWhoSeesOnlyAPart) {
  cluster_.name_releases();
  remove(2, false);
  cluster_.info.partial_view = true;
  EXPECT_THAT(command("resource restart web", 1), HasSubstr("node3 is lost and not fenced yet"));
}

TEST_F(Consent, AMoveWithoutANodeIsABanAndActsEvenIfNoNodeIsLeft) {
  crm("node standby node2 node3");
  settle();
  EXPECT_THAT(command("resource move web", 1, "n"), HasSubstr("(y/n)"));
  EXPECT_THAT(command("resource move web", 0), HasSubstr("WARNING: web will be stopped"));
}

TEST_F(Consent, ASwitchThatSaysOnRefusesStartWithout) {
  remove(2, false);
  let_device_say(ipc::FenceCheck::Reading::ON);
  EXPECT_THAT(forced("cluster start-without node3", 1),
              AllOf(HasSubstr("fencing says that node3 is on"), HasSubstr("has the newest data"),
                    HasSubstr("repair the network"), HasSubstr("--ignore-power")));
  EXPECT_THAT(command("cluster start-without node3", 1, "y"), Not(HasSubstr("(y/n)")));
  EXPECT_THAT(cluster_.requests, testing::IsEmpty());
  EXPECT_THAT(forced("cluster start-without --ignore-power node3", 0), HasSubstr("WARNING: fencing says"));
  EXPECT_THAT(forced("node clearstate node3", 0), HasSubstr("WARNING: fencing says"));
  EXPECT_THAT(cluster_.requests, testing::ElementsAre("confirm node3", "confirm node3"));
}

TEST_F(Consent, ThePersonsWordCountsIfNoSwitchObjects) {
  remove(2, false);
  let_device_say(ipc::FenceCheck::Reading::OFF);
  EXPECT_THAT(forced("cluster start-without node3", 0), HasSubstr("fencing says that node3 is off"));
  let_device_say(ipc::FenceCheck::Reading::FAILED);
  EXPECT_THAT(forced("cluster start-without node3", 0), HasSubstr("does not say whether node3 is on"));
  let_device_say(ipc::FenceCheck::Reading::ON, true);  // Its slot on the disk is clear.
  forced("cluster start-without node3", 0);
  answer_ = fail(Errc::kTimeout, "no answer");
  EXPECT_THAT(forced("cluster start-without node3", 0), HasSubstr("not known whether node3 has power"));
}

TEST_F(Consent, StartWithoutDoesNotGiveUpOnAnAttributeThatIsNotSetYet) {
  forced("configure location connected web rule -inf: not_defined pingd or pingd lte 0", 0);
  settle();
  remove(2, false);
  EXPECT_THAT(command("cluster start-without --dry-run node3", 0),
              HasSubstr("web starts if the node attribute pingd allows it"));
}

TEST_F(Consent, TheHostsThatStayAreAsked) {
  ipc::HostFinding& found = *answer_->add_host_findings();
  found.set_node("node2");
  found.set_kind("disk-full");
  found.set_text("the disk is full");
  found.set_wrong(true);
  EXPECT_THAT(warnings({.leaving = {"node1"}}, true),
              HasSubstr("node2 stays, and its health says: the disk is full"));
  EXPECT_EQ(warnings({.leaving = {"node2"}}, false), "");
  found.set_wrong(false);
  ipc::NodeAnswer& silent = *answer_->add_answers();
  silent.set_node("node3");
  silent.set_state(ipc::NodeAnswer::FAILED);
  EXPECT_THAT(warnings({.leaving = {"node1"}}, false), HasSubstr("The host of node3 could not be checked"));
}

TEST_F(Consent, AMemberThatIsAboutToBeFencedTakesNothingOver) {
  cluster_.fencing.push_back({.target = "node2", .action = "reboot"});
  EXPECT_THAT(warnings({.leaving = {"node1"}}, true), HasSubstr("node2 is about to be fenced"));
}

TEST_F(Consent, ARollUnderWayIsNamed) {
  const cib::roll::Record record{.id = "1",
                                 .nodes = {"node2", "node1"},
                                 .phase = cib::roll::Phase::kAway,
                                 .since = 1'790'000'000,
                                 .limit = 3600,
                                 .holds_standby = true};
  crm("node standby node2");
  pugi::xml_node set = cluster_.document.section("crm_config").append_child("cluster_property_set");
  set.append_attribute("id") = cib::roll::kSet;
  pugi::xml_node pair = set.append_child("nvpair");
  pair.append_attribute("name") = cib::roll::kProperty;
  pair.append_attribute("id") = cib::roll::kProperty;
  pair.append_attribute("value") = record.text().c_str();
  const auto named = HasSubstr("a roll is under way");
  EXPECT_THAT(warnings({.leaving = {"node3"}}, true), named);
  EXPECT_THAT(warnings({.starting = {"node2"}}, true), named);
  EXPECT_EQ(warnings({.leaving = {"node2"}, .unattended = true}, false), "");
  EXPECT_THAT(command("node online node2", 1, "n"), named);
  EXPECT_THAT(command("resource move web node3", 0, "n"), named);
  settle();
  EXPECT_THAT(command("configure property cluster-recheck-interval=5min", 0, "n"), Not(named));
}

}  // namespace
}  // namespace systole::crm
