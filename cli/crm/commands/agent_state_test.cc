#include <gmock/gmock.h>

#include <cstdlib>

#include "admin/edit/agent_state.h"
#include "cli/crm/testing/cluster_test_support.h"
#include "cli/tools.h"

namespace systole::crm {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class AgentStateTest : public ClusterShellTest {
 protected:
  static constexpr const char* kServices =
      "primitive db ocf:heartbeat:Dummy\nprimitive web ocf:heartbeat:Dummy\n";

  void SetUp() override {
    ClusterShellTest::SetUp();
    crm(std::string("configure\n") + kServices + "commit\n");
  }

  std::string tool(int (*program)(cli::Context&), const std::string& arguments) {
    cli::Context c = cluster_context();
    c.args = *split_words(arguments);
    c.choice.shadow_dir = paths_.cib;
    EXPECT_EQ(program(c), 0) << arguments << "\n" << console_.all;
    return console_.all;
  }
  std::string attribute(const std::string& arguments) { return tool(cli::run_crm_attribute, arguments); }
  void agent_sets(const std::string& arguments) {
    as_agent([&] { attribute(arguments); });
  }
  void agent_runs(const std::string& lines) {
    as_agent([&] { crm(lines); });
  }
  void as_agent(const std::function<void()>& work) {
    cluster_.agent = "db";
    work();
    cluster_.agent.reset();
  }
  std::string shown() { return crm("configure show"); }
  std::string backup() const { return path("backup.crm"); }
  void save() { crm("configure save " + backup()); }
  std::string load() { return crm("configure load replace " + backup()); }
  std::string forced(const std::string& arguments) { return tool(crm_tool, "-F " + arguments); }
  std::string with_file(const std::string& command, const std::string& text) {
    std::ofstream(path("other.crm")) << text;
    return crm(fmt::format("configure {} {}", command, path("other.crm")));
  }
  std::string newest_version() const { return cluster_.journal.back().version.version; }
};

TEST_F(AgentStateTest, EveryWayOfRestoringKeepsValuesAndTheirAbsence) {
  agent_sets("-N node2 -n copy -v good");
  agent_sets("-N node3 -n leader -v yes");
  agent_sets("-t crm_config -s replication -n source -v node1");
  attribute("-N node2 -n rack -v 1");
  attribute("-N node3 -n rack -v 1");
  save();
  crm("configure save xml " + path("backup.xml"));
  std::ofstream(path("cib.xml")) << cluster_.document.serialize();
  agent_sets("-N node2 -n copy -v stale");
  agent_sets("-N node3 -n leader -D");
  agent_sets("-N node1 -z -n memory -v 64");
  agent_sets("-t crm_config -s replication -n source -v node3");
  agent_runs("resource param web set fake moved\nconfigure location keep-off web -inf: node2");
  const std::string wanted = shown();
  for (const std::string& command :
       {"configure load replace " + backup(), "configure load push " + backup(),
        "configure load update " + backup(), "configure load xml replace " + path("backup.xml"),
        "configure apply " + backup(), "configure apply --prune " + backup(),
        "cib import " + path("cib.xml") + " old\ncib commit old"}) {
    attribute("-N node2 -n rack -v 2");
    const std::string said = crm(command);
    EXPECT_THAT(said,
                HasSubstr("The attribute copy of node node2 stays as it is now, because the agent of db"))
        << command;
    EXPECT_THAT(said, HasSubstr("attribute leader of node node3 stays")) << command;
    EXPECT_THAT(said, HasSubstr("property source stays")) << command;
    EXPECT_EQ(shown(), wanted) << command;
  }
  const std::string version = newest_version();
  load();
  EXPECT_THAT(crm("configure apply " + backup()),
              testing::AllOf(HasSubstr("lacks it: constraint keep-off"), HasSubstr("unchanged: ")));
  EXPECT_EQ(newest_version(), version);
}

TEST_F(AgentStateTest, UndoSkipsTheAgentAndKeepsWhatItAddedToTheSameSet) {
  crm("node standby node2");
  agent_sets("-N node2 -n copy -v stale");
  const std::string agents = newest_version();
  EXPECT_THAT(crm("history log 1"), HasSubstr("root@node1 via crm agent=db"));
  EXPECT_THAT(crm("configure undo " + agents, 1), HasSubstr("Undo never puts an agent's state back"));
  crm("configure undo");
  EXPECT_THAT(shown(), Not(HasSubstr("standby")));
  EXPECT_THAT(shown(), HasSubstr("copy=stale"));
}

TEST_F(AgentStateTest, UndoOfAMixedChangeSaysWhatItKeeps) {
  agent_sets("-N node2 -n copy -v good");
  crm("configure node node2 attributes copy=stale rack=7");
  EXPECT_THAT(crm("configure undo"), HasSubstr("attribute copy of node node2 stays"));
  EXPECT_THAT(shown(), testing::AllOf(HasSubstr("copy=stale"), Not(HasSubstr("rack"))));
}

TEST_F(AgentStateTest, AValueThatWasRepairedByHandIsStillTheAgents) {
  agent_sets("-N node2 -n copy -v good");
  save();
  crm("node standby node3");
  const std::string standby = newest_version();
  attribute("-N node2 -n copy -v repaired");
  EXPECT_THAT(crm("configure undo", 1), HasSubstr("crm configure undo " + standby));
  load();
  EXPECT_THAT(shown(), HasSubstr("copy=repaired"));
  attribute("-N node2 -n copy -D");
  load();
  EXPECT_THAT(shown(), Not(HasSubstr("copy=good")));
  attribute(fmt::format("-t crm_config -s {} -n node/node2/attribute/copy -D", kAgentRecord));
  with_file("load update", "node node2 attributes copy=good\n");
  EXPECT_THAT(shown(), HasSubstr("copy=good"));
}

// Neither the journal nor the record says that an agent wrote these.
TEST_F(AgentStateTest, WhatAgentsWroteUnderAnEarlierReleaseIsKnownByName) {
  attribute("-N node2 -n db-data-status -v SYNC");
  attribute("-t crm_config -s redis_replication -n db_REPL_INFO -v node1");
  save();
  crm("node standby node2");
  const std::string standby = newest_version();
  attribute("-N node2 -n db-data-status -v DISCONNECT");
  attribute("-t crm_config -s redis_replication -n db_REPL_INFO -v node3");
  crm("configure location drbd-fence-by-handler-r0-db db -inf: node2");
  EXPECT_THAT(crm("configure undo", 1), HasSubstr("crm configure undo " + standby));
  crm("configure undo " + standby);
  load();
  for (const char* part : {"DISCONNECT", "db_REPL_INFO=node3", "drbd-fence-by"})
    EXPECT_THAT(shown(), HasSubstr(part));
}

TEST_F(AgentStateTest, AStandbyBelongsToWhoeverSetItLast) {
  save();
  agent_sets("-N node2 -n standby -v on");
  agent_sets("-N node3 -n maintenance -v true");
  EXPECT_THAT(load(), HasSubstr("attribute standby of node node2 stays"));
  EXPECT_THAT(shown(), testing::AllOf(HasSubstr("standby=on"), HasSubstr("maintenance=true")));
  crm("node online node2");
  crm("node standby node2");
  crm("configure undo");
  EXPECT_THAT(shown(), HasSubstr("standby=off"));
  load();
  EXPECT_THAT(shown(), testing::AllOf(Not(HasSubstr("standby")), HasSubstr("maintenance=true")));
}

TEST_F(AgentStateTest, AnAgentWritesBetweenTheLoadAndItsCommit) {
  agent_sets("-N node2 -n copy -v good");
  attribute("-N node2 -n mode -v old");
  save();
  attribute("-N node2 -n rack -v 2");
  cluster_.before_commit = [&] { agent_sets("-N node2 -n copy -v stale"); };
  load();
  EXPECT_THAT(shown(), testing::AllOf(HasSubstr("copy=stale"), Not(HasSubstr("rack"))));
  // Its first write of a value, which only confirms it.
  attribute("-N node2 -n mode -v new");
  cluster_.before_commit = [&] { agent_sets("-N node2 -n mode -v new"); };
  EXPECT_THAT(crm("configure load replace " + backup(), 1), HasSubstr("written by an agent meanwhile"));
  EXPECT_THAT(shown(), HasSubstr("mode=new"));
}

TEST_F(AgentStateTest, AnEmptyClusterGetsTheSavedStateAndItsRecord) {
  agent_sets("-N node2 -n copy -v good");
  attribute("-N node2 -n db-data-status -v SYNC");
  const std::string wanted = shown();
  save();
  crm("configure delete db web");
  for (const char* path : {"//nodes/node/*", "//cluster_property_set"})
    tool(cli::run_cibadmin, fmt::format("--delete-all --force --xpath {}", path));
  EXPECT_THAT(load(), HasSubstr("attribute copy of node node2 is restored as it was saved"));
  EXPECT_EQ(shown(), wanted);
}

TEST_F(AgentStateTest, UndoOfADeletionBringsTheAgentsConstraintBackWithItsResource) {
  agent_runs(
      "configure location outdated web -inf: node2\nconfigure commit\nresource param web set fake moved");
  crm("configure location drbd-fence-by-handler-r0-web web -inf: node3");
  crm("configure delete web");
  crm("configure undo");
  for (const char* part : {"location outdated", "fake=moved", "drbd-fence-by"})
    EXPECT_THAT(shown(), HasSubstr(part));
}

TEST_F(AgentStateTest, ResourcesThatAnAgentCreatesOrDeletesStaySo) {
  save();
  agent_runs(
      "configure\nprimitive made ocf:heartbeat:Dummy\ngroup pool made\nlocation near pool 5: node1\n"
      "delete web\ncommit");
  const std::string wanted = shown();
  EXPECT_THAT(load(), HasSubstr("primitive web stays as it is now"));
  EXPECT_EQ(shown(), wanted);
}

TEST_F(AgentStateTest, AnAgentThatSetsOneValueDoesNotTakeTheResource) {
  save();
  agent_runs("resource param web set fake moved");
  crm("resource meta web set priority 5");
  load();
  EXPECT_THAT(shown(), testing::AllOf(HasSubstr("fake=moved"), Not(HasSubstr("priority"))));
}

TEST_F(AgentStateTest, CibadminReplacesLiterallyAndWarns) {
  agent_sets("-N node2 -n copy -v good");
  std::ofstream(path("cib.xml")) << cluster_.document.serialize();
  agent_sets("-N node2 -n copy -v stale");
  EXPECT_THAT(tool(cli::run_cibadmin, "--replace --force --dry-run -x " + path("cib.xml")),
              HasSubstr("This replaces the attribute copy of node node2"));
  EXPECT_THAT(shown(), HasSubstr("copy=stale"));
  console_.all.clear();
  EXPECT_THAT(tool(cli::run_cibadmin, "--replace --force -x " + path("cib.xml")),
              HasSubstr("This replaces the attribute copy of node node2"));
  EXPECT_THAT(shown(), HasSubstr("copy=good"));
}

TEST_F(AgentStateTest, AShadowReplacesOnlyTheStateThatWasEditedInIt) {
  agent_sets("-N node2 -n copy -v good");
  agent_sets("-N node3 -n copy -v good");
  tool(cli::run_crm_shadow, "--batch --create old");
  auto shadow = cli::open_session({.shadow = "old"}, paths_, "test").value();
  ASSERT_TRUE(shadow->cib({.kind = cib::Op::Kind::kModify,
                           .xpath = "//node[@uname='node3']//nvpair",
                           .xml = R"(<nvpair value="edited"/>)"}));
  agent_sets("-N node2 -n copy -v stale");
  EXPECT_THAT(tool(cli::run_crm_shadow, "--force --commit old"), HasSubstr("copy of node node2 stays"));
  EXPECT_THAT(shown(), testing::AllOf(HasSubstr("copy=stale"), HasSubstr("copy=edited")));
}

TEST_F(AgentStateTest, ALoadAfterAnEraseInOneTransactionKeepsTheClustersState) {
  agent_sets("-t crm_config -s replication -n source -v node1");
  agent_sets("-N node2 -n copy -v good");
  save();
  agent_sets("-t crm_config -s replication -n source -v node3");
  agent_sets("-N node2 -n copy -D");
  crm("configure location drbd-fence-by-handler-r0-db db -inf: node2");
  for (const char* removal : {"erase", "delete db"}) {
    EXPECT_THAT(crm(fmt::format("configure\n{}\nload update {}\ncommit\n", removal, backup())),
                HasSubstr("property source stays"));
    EXPECT_THAT(shown(), AllOf(HasSubstr("source=node3"), HasSubstr("location drbd-fence-by"),
                               Not(HasSubstr("copy=good"))))
        << removal;
  }
}

TEST_F(AgentStateTest, ALoadKeepsWhatItsTransactionHasSetOrDeletedByItself) {
  agent_sets("-N node2 -n copy -v good");
  crm("configure location drbd-fence-by-handler-r0-db db -inf: node2");
  save();
  agent_sets("-N node2 -n copy -v stale");
  crm("configure\nnode node2 attributes copy=repaired\ndelete drbd-fence-by-handler-r0-db\nload update " +
      backup() + "\ncommit\n");
  EXPECT_THAT(shown(), AllOf(HasSubstr("copy=repaired"), Not(HasSubstr("location drbd-fence-by"))));
}

TEST_F(AgentStateTest, AFenceIsNotLostWithTheIdOfItsCloneUnlessThatIsForced) {
  crm("configure clone ms-old db");
  save();
  crm("configure rename ms-old ms-new");
  const std::string undo = "configure undo " + newest_version();
  agent_runs("configure location drbd-fence-by-handler-r0 ms-new -inf: node2");
  const std::string wanted = shown();
  for (const std::string& command :
       {undo, "configure load replace " + backup(), "configure apply " + backup(),
        "configure apply --delete-running " + backup()}) {
    EXPECT_THAT(crm(command, 1),
                HasSubstr("drbd-fence-by-handler-r0, which the agent of db writes, would be"));
    EXPECT_EQ(shown(), wanted) << command;
  }
  EXPECT_THAT(forced(undo), HasSubstr("drbd-fence-by-handler-r0, which the agent of db writes, is not kept"));
  EXPECT_THAT(shown(), AllOf(HasSubstr("clone ms-old"), Not(HasSubstr("location drbd-fence-by"))));
}

TEST_F(AgentStateTest, AFenceThatFollowedARenameFollowsItsUndo) {
  crm("configure clone ms-old db");
  crm("configure location drbd-fence-by-handler-r0 ms-old -inf: node2");
  const std::string wanted = shown();
  crm("configure rename ms-old ms-new");
  crm("configure undo");
  EXPECT_EQ(shown(), wanted);
}

TEST_F(AgentStateTest, AConstraintGoesWithItsPrimitiveWithAWarning) {
  agent_runs("configure location outdated web -inf: node2");
  EXPECT_THAT(with_file("load replace", "primitive db ocf:heartbeat:Dummy\n"),
              HasSubstr("constraint outdated, which the agent of db writes, is not kept"));
}

TEST_F(AgentStateTest, APatchAndAWholeShadowWarn) {
  agent_sets("-N node2 -n copy -v good");
  const cib::Document old = cluster_.document.clone();
  tool(cli::run_crm_shadow, "--batch --create old");
  agent_sets("-N node2 -n copy -v stale");
  std::ofstream(path("patch.xml")) << cib::diff(cluster_.document, old, false);
  EXPECT_THAT(tool(cli::run_cibadmin, "--patch -x " + path("patch.xml")),
              HasSubstr("This replaces the attribute copy of node node2"));
  agent_sets("-N node2 -n copy -v stale");
  EXPECT_THAT(tool(cli::run_crm_shadow, "--force --all --commit old"),
              HasSubstr("This replaces the attribute copy of node node2"));
}

TEST_F(AgentStateTest, AKnownNameWithoutItsResourceIsTheAdministrators) {
  for (const char* value : {"first", "second"}) {
    const std::string text = fmt::format(
        "node node1 attributes backup-data-status={0} rmq-node-attr-last-known-mq={0}\n"
        "property notes: backup_REPL_INFO={0}\n",
        value);
    EXPECT_THAT(with_file("load update", text), Not(HasSubstr("agent")));
    for (const char* name : {"backup-data-status", "last-known-mq", "backup_REPL_INFO"})
      EXPECT_THAT(shown(), HasSubstr(fmt::format("{}={}", name, value)));
  }
}

TEST_F(AgentStateTest, AnAgentsReplacementLeavesItsNewEntryAndTheOthers) {
  agent_sets("-N node2 -n copy -v good");
  std::ofstream(path("properties.xml"))
      << R"(<crm_config><cluster_property_set id="s"><nvpair id="p" name="source" value="node1"/>)"
         "</cluster_property_set></crm_config>";
  as_agent([&] { tool(cli::run_cibadmin, "--replace -o crm_config -x " + path("properties.xml")); });
  EXPECT_THAT(cluster_.document.serialize(),
              AllOf(HasSubstr("property/source"), HasSubstr("node/node2/attribute/copy")));
}

TEST_F(AgentStateTest, TheLossOfTheRecordIsToldAndCanBeUndone) {
  std::ofstream(path("properties.xml")) << cib::to_xml(cluster_.document.section("crm_config"));
  agent_sets("-N node2 -n copy -v good");
  const std::string wanted = shown();
  const auto expect_told_and_undone = [&](const std::string& said) {
    EXPECT_THAT(said, HasSubstr("loses the entry node/node2/attribute/copy"));
    EXPECT_THAT(shown(), Not(HasSubstr(kAgentRecord)));
    crm("configure undo");
    EXPECT_EQ(shown(), wanted);
  };
  expect_told_and_undone(crm(fmt::format("configure delete {}", kAgentRecord)));
  expect_told_and_undone(tool(cli::run_cibadmin, "--replace -o crm_config -x " + path("properties.xml")));
  expect_told_and_undone(
      tool(cli::run_cibadmin, fmt::format("--delete -X '<cluster_property_set id=\"{}\"/>'", kAgentRecord)));
}

TEST_F(AgentStateTest, ABackupsEntriesCountWhenTheRecordIsLost) {
  agent_sets("-N node2 -n copy -v good");
  save();
  agent_sets("-N node2 -n copy -v stale");
  const std::string wanted = shown();
  crm(fmt::format("configure delete {}", kAgentRecord));
  EXPECT_THAT(load(), HasSubstr("attribute copy of node node2 stays"));
  EXPECT_EQ(shown(), wanted);
}

TEST_F(AgentStateTest, ABackupsEntryDoesNotTakeAStandbyFromThePersonWhoSetItSince) {
  agent_sets("-N node2 -n standby -v on");
  save();
  crm("node online node2");
  load();
  EXPECT_THAT(shown(), HasSubstr("standby=on"));
  EXPECT_THAT(shown(), Not(HasSubstr("node/node2/attribute/standby")));
}

// A tool reads the environment with which its process began, so the load needs a new process.
TEST_F(AgentStateTest, ALoadSaysWhenItCountsAsAnAgents) {
  save();
  const auto load_and_exit = [&] {
    const bool said = load().find("This load counts as an agent's") != std::string::npos;
    TearDown();
    std::_Exit(said ? 0 : 1);
  };
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  ::setenv("OCF_RESOURCE_INSTANCE", "db", 1);
  EXPECT_EXIT(load_and_exit(), testing::ExitedWithCode(0), "");
  ::unsetenv("OCF_RESOURCE_INSTANCE");
  EXPECT_THAT(load(), Not(HasSubstr("counts as an agent's")));
}

TEST_F(AgentStateTest, ApplySaysThatTheClusterStillDiffers) {
  crm("resource meta web set target-role Started");
  save();
  agent_runs("resource meta web set target-role Stopped");
  EXPECT_THAT(crm("configure apply " + backup()),
              AllOf(HasSubstr("Not applied, because an agent writes it: meta attribute target-role of web"),
                    HasSubstr("\nunchanged: the cluster still differs"), Not(HasSubstr("already has"))));
  EXPECT_THAT(crm("configure apply --output-as=json " + backup()),
              testing::ContainsRegex(R"("not_applied": ?\["meta attribute target-role of web"\])"));
  crm("resource meta db set priority 5");
  EXPECT_THAT(crm("configure apply " + backup()),
              HasSubstr("\nchanged: the configuration was committed, but still differs"));
}

TEST_F(AgentStateTest, TheRecordForgetsAbsentPartsWhenItIsFull) {
  pugi::xml_node record =
      add_child(cluster_.document.section("crm_config"), "cluster_property_set", kAgentRecord);
  for (int i = 0; i < 2000; ++i) {
    const pugi::xml_node entry = add_child(record, "nvpair", fmt::format("entry-{}", i));
    set_attr(entry, "name", fmt::format("location/gone-{}", i));
    set_attr(entry, "value", "db");
  }
  agent_sets("-N node2 -n copy -v good");
  record = cluster_.document.section("crm_config").last_child();
  EXPECT_EQ(elements(record).size(), 2000U);
  EXPECT_EQ(attr(record.last_child(), "name"), "node/node2/attribute/copy");
}

}  // namespace
}  // namespace systole::crm
