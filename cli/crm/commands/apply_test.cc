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
    EXPECT_THAT(apply(kFile), HasSubstr("\nchanged: ")) << command;
    EXPECT_EQ(shown(), wanted) << command;
  }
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
  EXPECT_THAT(json["changes"].dump(),
              HasSubstr(R"({"after":"group g a b","before":null,"object":"group:g"})"));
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
