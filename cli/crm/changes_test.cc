// What the shell says about a change: `configure commit --dry-run`, `configure undo`, and moves.
#include <gmock/gmock.h>

#include "cli/crm/testing/cluster_test_support.h"
#include "cli/tools.h"

namespace systole::crm {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class ChangesTest : public ClusterShellTest {
 protected:
  void SetUp() override {
    ClusterShellTest::SetUp();
    crm("configure primitive web Dummy params fake=1 op monitor interval=10s");
    settle();
  }
  std::string shown() { return crm("configure show"); }
  std::string newest_version() const { return cluster_.journal.back().version.version; }
};

TEST_F(ChangesTest, DryRunShowsDifferenceAndTransitionAndABatchThenCommitsNothing) {
  const std::string before = shown();
  const std::string output = crm("configure\nlocation away web -inf: node1\ncommit --dry-run\n");
  EXPECT_THAT(output, HasSubstr("Changes:\n+ location away web -inf: node1\n"));
  EXPECT_THAT(output, ContainsRegex("Move +web +\\( *node1 -> node2"));
  EXPECT_THAT(output, HasSubstr("the changes were not committed"));
  crm("configure\nlocation away web -inf: node1\ncommit --dry-run\nprimitive more Dummy\nup\n");
  EXPECT_EQ(shown(), before);
}

// Its DC always reports work left undone. `plan` is what it does before that.
class HeldUpSession : public FakeClusterSession {
 public:
  HeldUpSession(FakeCluster& cluster, std::function<void()> plan)
      : FakeClusterSession(cluster, "root"), plan_(std::move(plan)) {}
  Result<void> wait_idle(Duration) override {
    plan_();
    return fail(Errc::kConflict, "the DC has left work undone");
  }

 private:
  std::function<void()> plan_;
};

TEST_F(ChangesTest, ARestartFailsIfItCannotWatch) {
  cluster_.name_releases();
  struct Disconnected : FakeClusterSession {
    using FakeClusterSession::FakeClusterSession;
    Result<void> wait_idle(Duration) override { return fail(Errc::kUnavailable, "the connection was lost"); }
  };
  cli::Context c = cluster_context();
  c.open = [&](const cli::SessionChoice&) -> std::unique_ptr<cli::Session> {
    return std::make_unique<Disconnected>(cluster_, "root");
  };
  console_.input_text = "resource restart web";
  EXPECT_EQ(crm_tool(c), 1);
  EXPECT_THAT(console_.all, HasSubstr("the connection was lost"));
  EXPECT_THAT(shown(), testing::Not(HasSubstr("Stopped")));
  c.name = "crm_resource";
  c.args = {"--restart", "-r", "web"};
  EXPECT_EQ(cli::find_tool(c.name)->run(c), 102);
}

TEST_F(ChangesTest, ARestartFailsOnlyForAHoldupOfItsOwn) {
  cluster_.name_releases();
  const auto restart = [&](bool carried_out) {
    cli::Context c = cluster_context();
    c.open = [&](const cli::SessionChoice&) -> std::unique_ptr<cli::Session> {
      return std::make_unique<HeldUpSession>(cluster_, [&] {
        if (carried_out) settle();
      });
    };
    console_.input_text = "resource restart web";
    return crm_tool(c);
  };
  const std::string_view holdups = R"(<holdups><holdup id="h" kind="cycle" detail="stop of x"/></holdups>)";
  cluster_.document.root().remove_attribute("dc-uuid");
  cluster_.document.section("status").append_buffer(holdups.data(), holdups.size());
  EXPECT_EQ(restart(true), 0) << console_.all;
  settle();
  EXPECT_EQ(restart(false), 1);
  EXPECT_THAT(console_.all, HasSubstr("web was not restarted"));
}

TEST_F(ChangesTest, ACommitAfterADryRunCommits) {
  crm("configure\nprimitive db Dummy\ncommit --dry-run\ncommit\nprimitive later Dummy\n");
  EXPECT_THAT(shown(), testing::AllOf(HasSubstr("primitive db"), HasSubstr("primitive later")));
}

TEST_F(ChangesTest, DryRunTellsWhatWouldHappenAnyway) {
  crm("configure primitive waiting Dummy");
  const std::string output = crm("configure\nprimitive db Dummy\ncommit --dry-run\n");
  EXPECT_THAT(output, ContainsRegex("Start +waiting[^\n]*also without this change"));
  EXPECT_THAT(output, Not(ContainsRegex("Start +db[^\n]*also without")));
}

TEST_F(ChangesTest, AStepThatStaysBlockedIsNoEffectOfTheChange) {
  crm("configure\nprimitive off Dummy meta target-role=Stopped\nprimitive late Dummy\n"
      "order o Mandatory: off late\nlocation l late 5: node2\n");
  settle();
  EXPECT_THAT(crm("configure\nlocation m late 50: node3\ncommit --dry-run\n"),
              ContainsRegex("Start +late[^\n]*node3[^\n]*blocked[^\n]*also without this change"));
}

TEST_F(ChangesTest, AStopNamesTheSettingThatCausesIt) {
  crm("configure\nprimitive c Dummy\nclone cc c\n");
  settle();
  const auto dry_run = [&](const std::string& line) {
    return crm("configure\n" + line + "\ncommit --dry-run\n");
  };
  EXPECT_THAT(
      dry_run("rsc_defaults target-role=Stopped"),
      testing::AllOf(ContainsRegex("Stop +web[^\n]*due to target-role"), Not(HasSubstr("availability"))));
  EXPECT_THAT(dry_run("property stop-all-resources=true"),
              ContainsRegex("web[^\n]*due to stop-all-resources"));
  EXPECT_THAT(dry_run("location never web rule -inf: defined #uname"), HasSubstr("due to node availability"));
}

TEST_F(ChangesTest, AMoveThatCannotWorkSaysWhy) {
  EXPECT_THAT(crm("resource move web node2"), Not(HasSubstr("WARNING")));
  crm("node standby node2\nconfigure location never web -inf: node3");
  EXPECT_THAT(crm("resource move web node2"),
              HasSubstr("WARNING: web will not move to node2: the node is in standby\n"));
  EXPECT_THAT(crm("resource move web node3"),
              HasSubstr("WARNING: web will not move to node3: location constraint never forbids it there\n"));
  EXPECT_THAT(crm("resource move web"), HasSubstr("WARNING: No other node can run web, so it will stop"));
  crm("resource stop web");
  EXPECT_THAT(crm("resource move web node2"), HasSubstr("while its target-role is Stopped"));
}

TEST_F(ChangesTest, AMoveReplacesThoseOfItsGroupUnlessTheMembersRunApart) {
  crm("configure\nprimitive ip Dummy\ngroup g ip web\n");
  settle();
  crm("resource move web node2 force\nresource ban ip node3");
  EXPECT_THAT(crm("resource move g node3 force"), HasSubstr("cli-ban-ip-on-node3"));
  EXPECT_THAT(shown(), testing::AllOf(Not(HasSubstr("cli-prefer-web")), HasSubstr("cli-ban-ip")));
  EXPECT_THAT(crm("resource move ip node2 force"), HasSubstr("It replaces the constraint cli-prefer-g"));
  crm("resource meta g set collocated false");
  EXPECT_THAT(crm("resource move web node3 force"), Not(HasSubstr("It replaces")));
}

TEST_F(ChangesTest, ACommandThatIsHinderedSaysByWhat) {
  EXPECT_THAT(crm("resource start web\nresource unmanage web"), Not(HasSubstr("WARNING")));
  for (const char* line : {"resource stop web", "resource ban web node1", "node standby node1"})
    EXPECT_THAT(crm(line), HasSubstr("WARNING: web stays on node1, because it is not managed\n"));
  crm("resource manage web");
  settle();
  EXPECT_THAT(crm("resource stop web"), Not(HasSubstr("WARNING")));
  crm("configure property maintenance-mode=true");
  EXPECT_THAT(crm("resource start web"),
              HasSubstr("WARNING: web stays stopped, because the cluster is in maintenance mode\n"));
}

TEST_F(ChangesTest, AMoveOfAPromotedInstanceSaysWhyItIsNotPromotedThere) {
  crm("configure\nprimitive db Dummy\nclone dbs db meta promotable=true\n"
      "location lead dbs role=Promoted 5: node1\nlocation never dbs role=Promoted -inf: node3\n");
  settle();
  EXPECT_THAT(crm("resource move dbs node3", 1),
              ContainsRegex("will not be promoted on node3: .*never forbids"));
}

TEST_F(ChangesTest, AMoveOrBanWithALifetimeSaysWhenItEnds) {
  for (const char* line :
       {"resource move web node2 PT1M", "resource move web PT1M", "resource ban web node3 PT1M"})
    EXPECT_THAT(crm(line),
                testing::AllOf(HasSubstr("It expires at 2026-09-21 14:14:20Z"), Not(HasSubstr("stays"))));
}

TEST_F(ChangesTest, ClearSaysWhatItRemovedAndWhatStays) {
  crm("configure group g web\nresource ban web node2\nresource ban g node3");
  const std::string stays = "INFO: cli-ban-web-on-node2 stays; `crm resource clear web` removes it\n";
  EXPECT_EQ(crm("resource clear g node1"), "INFO: g has no migration constraints for node1\n");
  EXPECT_EQ(crm("resource clear g"),
            "INFO: Removed migration constraints for g: cli-ban-g-on-node3\n" + stays);
  EXPECT_EQ(crm("resource clear g"), "INFO: g has no migration constraints\n" + stays);
}

TEST_F(ChangesTest, StartingAGroupLeavesNoEmptySetInAMember) {
  crm("configure group g web");
  const std::string before = crm("configure show web");
  crm("resource stop web\nresource start g");
  EXPECT_EQ(crm("configure show web"), before);
}

TEST_F(ChangesTest, ATimeoutFromATemplateOrFromDefaultsCounts) {
  crm("configure\nop_defaults timeout=5s\n"
      "rsc_template slow Dummy op start timeout=60s\n");
  EXPECT_THAT(
      crm("configure primitive t @slow"),
      testing::AllOf(Not(HasSubstr("start times out")), HasSubstr("stop times out after 5s by default")));
  crm("configure op_defaults long: rule #uname eq node1 timeout=60s");
  EXPECT_THAT(crm("configure primitive u Dummy"), Not(HasSubstr("times out")));
}

TEST_F(ChangesTest, DryRunFailsWhereTheCommitWould) {
  EXPECT_THAT(crm("configure\nprimitive ip IPaddr2\ncommit --dry-run\n", 1), HasSubstr("ip"));
  crm("configure\nprimitive ip IPaddr2\ncommit --dry-run force\n");
  crm("configure\nrole viewer read cib\nacl_target bob viewer\nproperty enable-acl=true\n");
  EXPECT_THAT(crm("configure\nprimitive db Dummy\ncommit --dry-run\n", 1, "bob"),
              HasSubstr("may not change"));
  EXPECT_THAT(shown(), Not(ContainsRegex("primitive (ip|db)")));
}

TEST_F(ChangesTest, UndoGoesBackOneChangeAtATime) {
  const std::string first = shown();
  crm("resource param web set fake 2");
  const std::string second = shown();
  crm("configure\nprimitive db Dummy\ngroup both web db\norder o Mandatory: web db\n");
  crm("configure undo");
  EXPECT_EQ(shown(), second);
  const std::string output = crm("configure undo");
  EXPECT_THAT(output, HasSubstr("made by root@node1 via crm resource param at "));
  EXPECT_THAT(output, HasSubstr("  primitive web Dummy\n- \tparams fake=2\n+ \tparams fake=1\n"));
  EXPECT_EQ(shown(), first);
  EXPECT_THAT(crm("configure undo"), ContainsRegex("Stop +web"));
  EXPECT_THAT(crm("configure undo", 1), HasSubstr("no change left to undo"));
}

TEST_F(ChangesTest, UndoOfAnUndoRedoesTheChange) {
  crm("resource stop web");
  const std::string stopped = shown(), version = newest_version();
  crm("configure undo");
  EXPECT_THAT(cluster_.journal.back().version.author, testing::EndsWith("via crm undo " + version));
  crm("configure undo " + newest_version());
  EXPECT_EQ(shown(), stopped);
  EXPECT_THAT(crm("configure undo --dry-run"),
              testing::AllOf(HasSubstr("Undo of " + version), HasSubstr("Dry run: nothing was undone")));
  EXPECT_EQ(shown(), stopped);
}

TEST_F(ChangesTest, UndoKeepsLaterChangesAndNeverOverwritesThem) {
  crm("resource param web set fake 2");
  const std::string version = newest_version();
  crm("resource meta web set priority 5");
  crm("resource param web set fake 3");
  EXPECT_THAT(crm("configure undo " + version, 1),
              HasSubstr("a later change has altered the same part of web"));
  crm("configure undo");
  crm("configure undo " + version);
  EXPECT_THAT(shown(), testing::AllOf(HasSubstr("fake=1"), HasSubstr("priority=5")));
  EXPECT_THAT(crm("configure undo " + version, 1), HasSubstr("nothing to undo"));
}

TEST_F(ChangesTest, UndoLeavesNoDanglingReference) {
  const std::string created = newest_version();
  crm("configure location near web 5: node2");
  EXPECT_THAT(crm("configure undo " + created, 1), HasSubstr("near"));
  EXPECT_THAT(shown(), HasSubstr("primitive web"));
}

TEST_F(ChangesTest, UndoLosesARaceWithAChangeOfTheSameValue) {
  crm("resource param web set fake 2");
  cluster_.before_commit = [this] {
    cluster_.document.root().select_node("//nvpair[@name='fake']").node().attribute("value") = "theirs";
    cluster_.document.set_version({0, 100, 0});
  };
  EXPECT_THAT(crm("configure undo", 1), HasSubstr("conflict in web"));
  EXPECT_THAT(shown(), HasSubstr("fake=theirs"));
}

TEST_F(ChangesTest, UndoSkipsTheClustersOwnChangesAndStopsAtAnAdoptedCib) {
  crm("resource stop web");
  const std::string version = newest_version();
  crm("configure property dc-version=2");
  cluster_.journal.back().version.author = "hacluster@node1 via crmd";
  EXPECT_THAT(crm("configure undo --dry-run"), HasSubstr("Undo of " + version));
  cluster_.journal.back().version.patch.clear();
  EXPECT_THAT(crm("configure undo", 1), HasSubstr("only as a whole CIB"));
}

TEST_F(ChangesTest, UndoRefusesWhatItCannotMean) {
  EXPECT_THAT(crm("configure undo web", 1), HasSubstr("usage: undo"));
  EXPECT_THAT(crm("configure undo 0.999.0", 1), HasSubstr("Version 0.999.0 is not among"));
  EXPECT_THAT(crm("configure\nprimitive db Dummy\nundo\n", 1), HasSubstr("`commit` your changes first"));
  EXPECT_THAT(run_fails("configure undo"), HasSubstr("needs the running cluster"));
}

TEST_F(ChangesTest, AnInteractiveUndoAsksAndBothCommandsComplete) {
  cli::Context c = cluster_context();
  Shell shell(c);
  shell.interactive = true;
  shell.ask_line = [](const std::string&) { return "n"; };
  EXPECT_EQ(shell.complete("configure commit --").candidates, Words{"--dry-run"});
  EXPECT_EQ(shell.complete("configure undo 0").candidates, Words{newest_version()});
  EXPECT_FALSE(shell.run_line("configure undo"));
  EXPECT_THAT(shown(), HasSubstr("primitive web"));
}

}  // namespace
}  // namespace systole::crm
