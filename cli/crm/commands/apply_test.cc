#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "cli/crm/testing/shell_test_support.h"

namespace systole::crm {
namespace {

using testing::HasSubstr;
using testing::Not;

class ApplyTest : public ShellTest {
 protected:
  static constexpr const char* kFile =
      "property stonith-enabled=false no-quorum-policy=freeze\n"
      "node node1 attributes rack=7\n"
      "primitive a ocf:heartbeat:Dummy params fake=1 op monitor interval=10s\n"
      "primitive b ocf:heartbeat:Dummy\n"
      "group g a b\n"
      "location near g rule 100: rack eq 7\n"
      "rsc_defaults resource-stickiness=10\n";

  std::string apply(const std::string& text, const std::string& options = "", int code = 0) {
    console_.input_text = text;
    EXPECT_EQ(run("configure apply " + options + " -"), code) << console_.all;
    return console_.all;
  }
  std::string shown() { return run_ok("configure show"); }
};

TEST_F(ApplyTest, TheSecondTimeChangesNothing) {
  EXPECT_THAT(apply(kFile), HasSubstr("\nchanged: "));
  const std::string once = document_->serialize();
  EXPECT_EQ(apply(kFile), "unchanged: the cluster already has this configuration\n");
  EXPECT_THAT(apply(shown()), HasSubstr("unchanged: "));
  EXPECT_EQ(document_->serialize(), once);
}

TEST_F(ApplyTest, WhateverWasChangedByHandIsUndone) {
  apply(kFile);
  const std::string wanted = shown();
  for (const char* command :
       {"resource stop g", "resource param a set fake 2", "resource ban g node2",
        "configure property maintenance-mode=true", "configure primitive c ocf:heartbeat:Dummy",
        "configure delete near", "node attribute node1 set rack 8", "configure op_defaults timeout=60s",
        "configure modgroup g remove b"}) {
    run_ok(command);
    EXPECT_THAT(apply(kFile, "--end-marked"), HasSubstr("\nchanged: ")) << command;
    EXPECT_EQ(shown(), wanted) << command;
  }
}

// Each file lacks the values, or has the ordinary ones.
TEST_F(ApplyTest, WhatACommandHasSetStaysUntilItIsEnded) {
  const std::string ordinary =
      "property maintenance-mode=false stonith-enabled=false\nnode node1 attributes maintenance=off rack=7\n"
      "primitive a Dummy meta target-role=Started is-managed=true maintenance=false op monitor interval=10s\n"
      "primitive b Dummy\ngroup g a b\nlocation cli-prefer-g g role=Started inf: node1\n";
  for (const std::string& file : {std::string(kFile), ordinary})
    for (const char* command :
         {"maintenance on", "node maintenance node1", "node maintenance node2", "resource maintenance a",
          "resource maintenance g", "resource unmanage a", "resource stop a", "resource stop b",
          "resource stop g", "resource move g node2", "resource move g node2 PT1H", "resource ban g node2"}) {
      SCOPED_TRACE(command + ("\n" + file));
      apply(file, "--prune --end-marked");
      const std::string wanted = shown();
      run_ok(command);
      const std::string set = document_->serialize();
      for (const char* options : {"", "--dry-run", "--prune"}) {
        EXPECT_THAT(apply(file, options),
                    testing::AllOf(
                        testing::StartsWith("Kept, because a command has set it: "),
                        HasSubstr("\nunchanged: the cluster still differs from the file in what commands")));
        EXPECT_EQ(document_->serialize(), set);
      }
      // Also while its object changes.
      std::string other = file + "property batch-limit=3\nnode node2 attributes row=1\n";
      other.replace(other.find("interval=10s"), 12, "interval=20s");
      EXPECT_THAT(apply(other), testing::AllOf(HasSubstr("Kept, because"), HasSubstr("\nchanged: ")));
      EXPECT_THAT(apply(other), testing::AllOf(HasSubstr("Kept, because"), HasSubstr("\nunchanged: ")));
      apply(file, "--prune");
      EXPECT_THAT(apply(file, "--end-marked"),
                  testing::AllOf(Not(HasSubstr("Kept")), HasSubstr("\nchanged: ")));
      EXPECT_EQ(shown(), wanted);
    }
}

TEST_F(ApplyTest, JsonNamesWhatIsMarked) {
  // The marked property comes last in the cluster, and first in the file.
  const std::string file = "property maintenance-mode=false\n" + std::string(kFile);
  apply(kFile);
  for (const char* command : {"maintenance on", "resource stop g", "resource ban g node2"}) run_ok(command);
  const auto json = nlohmann::json::parse(apply(file, "--dry-run --output-as=json"));
  EXPECT_EQ(json["changed"], false);
  EXPECT_EQ(json["kept"].dump(), R"(["meta attribute target-role of g","constraint cli-ban-g-on-node2"])");
  EXPECT_EQ(json["marked"], nlohmann::json::parse(R"([
      {"what": "property maintenance-mode", "ended_by": "crm maintenance off"},
      {"what": "meta attribute target-role of g", "ended_by": "crm resource start g"},
      {"what": "constraint cli-ban-g-on-node2", "ended_by": "crm resource clear g"}])"));
}

TEST_F(ApplyTest, AMarkIsNotShownAndOutlastsAnEdit) {
  apply(kFile);
  for (const char* command : {"resource stop a", "resource move g node2"}) run_ok(command);
  EXPECT_THAT(document_->serialize(), HasSubstr(R"(<nvpair id="a-meta_attributes-target-role")"));
  EXPECT_THAT(shown(), HasSubstr("location cli-prefer-g g role=Started inf: node2\n"));
  for (const char* command :
       {"configure show", "configure show xml", "configure save -", "configure save xml -"})
    EXPECT_THAT(run_ok(command), Not(HasSubstr("systole-mark"))) << command;
  for (const Words& form : {Words(), Words{"xml"}})
    EXPECT_EQ(edit(form, [](std::string& text) { text.insert(text.find("10s"), "1"); }), 0);
  EXPECT_THAT(apply(kFile),
              testing::AllOf(HasSubstr("target-role of a"), HasSubstr("constraint cli-prefer-g")));
}

TEST_F(ApplyTest, AMarkDoesNotStandForAValueThatWasWrittenLater) {
  const std::string stopped = std::string(kFile) + "primitive c Dummy meta target-role=Stopped\n";
  const std::string started = std::string(kFile) + "primitive c Dummy\n";
  const auto expect_ended = [&](const char* why) {
    EXPECT_THAT(apply(started), Not(HasSubstr("Kept"))) << why;
    EXPECT_THAT(shown(), testing::AllOf(Not(HasSubstr("Stopped")), Not(HasSubstr("maintenance")),
                                        Not(HasSubstr("cli-"))))
        << why;
  };
  apply(started);
  for (const char* command :
       {"resource stop c", "resource start c", "resource meta c set target-role Stopped"})
    run_ok(command);
  expect_ended("a meta attribute");
  for (const char* command : {"maintenance on", "configure property maintenance-mode=false",
                              "configure property maintenance-mode=true"})
    run_ok(command);
  expect_ended("a property");
  for (const char* command : {"resource stop c", "resource start c"}) run_ok(command);
  apply(stopped);
  expect_ended("apply");
  run_ok("resource move c node2");
  EXPECT_EQ(edit({"cli-prefer-c"}, [](std::string& text) { text.replace(text.find("node2"), 5, "node1"); }),
            0);
  expect_ended("an edit");
  for (const char* command : {"resource stop c", "resource move c node2"}) run_ok(command);
  const std::string backup = document_->serialize();
  apply(started, "--end-marked");
  apply(backup);
  expect_ended("a backup with marks");
}

TEST_F(ApplyTest, AMemberThatWasStartedInAStoppedGroupKeepsRunning) {
  apply(kFile);
  for (const char* command : {"resource stop g", "resource start a"}) run_ok(command);
  EXPECT_THAT(apply(kFile), HasSubstr("\nunchanged: "));
  EXPECT_THAT(run_ok("configure show a"), HasSubstr("target-role=Started"));
}

TEST_F(ApplyTest, MembersInheritTheStopOfAGroupThatTheFileDissolves) {
  apply("property stonith-enabled=false\nprimitive a Dummy\nprimitive b Dummy\ngroup g a b\n");
  run_ok("resource stop g");
  run_ok("resource ban g node2");
  const std::string renamed =
      "property stonith-enabled=false\nprimitive a Dummy\nprimitive b Dummy\ngroup h a b\n";
  EXPECT_THAT(apply(renamed), testing::AllOf(HasSubstr("target-role of b; `crm resource start b` ends it"),
                                             HasSubstr("`crm resource clear h` ends it")));
  EXPECT_THAT(run_ok("configure show a"), HasSubstr("target-role=Stopped"));
  EXPECT_THAT(apply(renamed), HasSubstr("\nunchanged: "));
}

TEST_F(ApplyTest, AnExpiredMoveAndTheMoveOfADeletedResourceAreNotKept) {
  apply(std::string(kFile) + "primitive c Dummy\n");
  for (const char* command : {"resource move g node2 PT1H", "resource ban c node2", "resource stop c"})
    run_ok(command);
  console_.input_text = kFile;
  cli::Context later = context({"configure", "apply", "-"});
  later.now = [now = later.now()] { return now + std::chrono::hours(2); };
  EXPECT_EQ(crm_tool(later), 0);
  EXPECT_THAT(console_.all, Not(HasSubstr("Kept")));
  EXPECT_THAT(shown(), Not(HasSubstr("cli-")));
}

TEST_F(ApplyTest, WhatWasWrittenWhileTheClusterRanStaysUnlessItIsPruned) {
  apply(kFile);
  for (const char* command : {"node standby node1", "node attribute node2 set data-status SYNC",
                              "-F configure property replication: source=node1",
                              "-F configure property last-lrm-refresh=17 cluster-name=shop"})
    run_ok(command);
  const std::string said = apply(kFile);
  for (const char* part : {"attribute standby of node node1", "attribute data-status of node node2",
                           "set of properties replication", "unchanged: "})
    EXPECT_THAT(said, HasSubstr(part));
  apply(std::string(kFile) + "primitive c ocf:heartbeat:Dummy\n");
  for (const char* part : {"standby=on", "SYNC", "source=node1", "cluster-name=shop"})
    EXPECT_THAT(shown(), HasSubstr(part));
  apply(kFile, "--prune");
  for (const char* part : {"standby", "SYNC", "source=node1"}) EXPECT_THAT(shown(), Not(HasSubstr(part)));
  for (const char* part : {"rack=7", "node2", "cluster-name=shop"}) EXPECT_THAT(shown(), HasSubstr(part));
  apply("primitive a ocf:heartbeat:Dummy\nproperty other: stonith-enabled=false\n");
  EXPECT_THAT(shown(), HasSubstr("cluster-name=shop"));
  EXPECT_THAT(shown(), Not(HasSubstr("freeze")));
}

TEST_F(ApplyTest, DrbdsFenceAndADrainStay) {
  const std::string file = std::string(kFile) + "primitive lb ocf:systole:ldirectord params configfile=/a\n";
  console_.input_text = file;
  run_ok("-F configure apply -");
  run_ok("configure location drbd-fence-by-handler-r0-g g rule -inf: #uname ne node1");
  run_ok("-F resource param lb set drain 192.0.2.7");
  const std::string said = apply(file);
  for (const char* part : {"constraint drbd-fence-by-handler-r0-g", "parameter drain of lb", "unchanged: "})
    EXPECT_THAT(said, HasSubstr(part));
  console_.input_text = file;
  run_ok("-F configure apply --prune -");
  EXPECT_THAT(shown(), Not(HasSubstr("drain")));
  EXPECT_THAT(shown(), HasSubstr("drbd-fence"));
}

TEST_F(ApplyTest, AFileMustDefineWhatItNames) {
  const std::string constraint = "colocation together inf: c g\n";
  apply(kFile + ("primitive c ocf:heartbeat:Dummy\n" + constraint));
  const std::string before = document_->serialize();
  EXPECT_THAT(apply(kFile + constraint, "", 1), HasSubstr("together"));
  EXPECT_EQ(document_->serialize(), before);
}

TEST_F(ApplyTest, TheOrderOfSetsCounts) {
  const std::string a = "op_defaults short: timeout=20s\n", b = "op_defaults long: timeout=90s\n";
  EXPECT_THAT(apply(kFile + a + b),
              HasSubstr("timeout in long has no effect, because the set short has it too"));
  EXPECT_THAT(apply(kFile + b + a), HasSubstr("+ order of the sets in op_defaults: long short"));
  EXPECT_STREQ(document_->section("op_defaults").first_child().attribute("id").value(), "long");
  EXPECT_THAT(apply(shown()), HasSubstr("unchanged: "));
}

TEST_F(ApplyTest, ASavedFileDoesNotBringBackWhatTheClusterHasSetSince) {
  apply(kFile);
  run_ok("-F configure property dc-version=1");
  const std::string saved = shown();
  run_ok("-F configure property dc-version=2");
  EXPECT_THAT(apply(saved), HasSubstr("unchanged: "));
}

TEST_F(ApplyTest, ANodeLosesItsDescription) {
  apply(std::string(kFile) + "node node2 description=spare\n");
  EXPECT_THAT(shown(), HasSubstr("spare"));
  apply(kFile);
  EXPECT_THAT(shown(), Not(HasSubstr("spare")));
}

TEST_F(ApplyTest, ADryRunTellsTheDifferenceAndCommitsNothing) {
  const std::string before = document_->serialize();
  EXPECT_THAT(apply(kFile, "--dry-run"), HasSubstr("+ group g a b"));
  const auto json = nlohmann::json::parse(apply(kFile, "--dry-run --output-as=json"));
  EXPECT_EQ(json["changed"], true);
  EXPECT_THAT(
      json["changes"].dump(),
      HasSubstr(R"({"after":"group g a b","before":null,"object":"group:g","password_changes":false})"));
  EXPECT_EQ(document_->serialize(), before);
}

TEST_F(ApplyTest, ABadFileChangesNothingInADryRunEither) {
  apply(kFile);
  const std::string before = document_->serialize();
  for (const char* options : {"", "--dry-run"}) {
    EXPECT_THAT(apply("# Nothing but a comment\n", options, 1), HasSubstr("defines nothing"));
    EXPECT_THAT(apply(std::string(kFile) + "primitive\n", options, 1), HasSubstr("line 8"));
    EXPECT_THAT(apply(std::string(kFile) + "primitive c ocf:heartbeat:Dummy params typo=1\n", options, 1),
                HasSubstr("typo"));
  }
  EXPECT_EQ(document_->serialize(), before);
}

TEST_F(ApplyTest, ARunningResourceIsDeletedOnlyOnRequest) {
  apply(std::string(kFile) + "primitive c ocf:heartbeat:Dummy\n");
  run_on_node1("c");
  live_ = true;
  EXPECT_THAT(apply(kFile, "", 1), HasSubstr("--delete-running"));
  EXPECT_THAT(shown(), HasSubstr("primitive c "));
  apply(kFile, "--delete-running");
  EXPECT_THAT(shown(), Not(HasSubstr("primitive c ")));
}

}  // namespace
}  // namespace systole::crm
