// `configure commit --dry-run` and `configure undo`.
#include <gmock/gmock.h>

#include "cli/crm/testing/cluster_test_support.h"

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
  EXPECT_THAT(output, HasSubstr("made by root@node1 via crm at "));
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
  EXPECT_THAT(crm("configure undo --dry-run"), HasSubstr("Undo of " + version));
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
  EXPECT_EQ(shell.complete("configure commit --"), Words{"--dry-run"});
  EXPECT_EQ(shell.complete("configure undo 0"), Words{newest_version()});
  EXPECT_FALSE(shell.run_line("configure undo"));
  EXPECT_THAT(shown(), HasSubstr("primitive web"));
}

}  // namespace
}  // namespace systole::crm
