#include "cib/agents/guarded_change.h"

#include "cib/agents/agents_test_support.h"
#include "cib/agents/basis.h"

namespace systole::cib {
namespace {

class GuardedChangeTest : public AgentsTest {
 protected:
  GuardedChangeTest() { agent(set("copy", "good")); }

  static Op replace(pugi::xml_node element, std::string section = "", bool force = false) {
    return {
        .kind = Op::Kind::kReplace, .section = std::move(section), .xml = to_xml(element), .force = force};
  }
  static Op forced_patch(const Document& from, const Document& to, bool with_versions = true) {
    return {.kind = Op::Kind::kPatch, .xml = diff(from, to, with_versions), .force = true};
  }
  // As a tool does with CIB_file.
  static void edit_file(Document& file, Op op) {
    op.client = "cibadmin" + base_remark(file);
    ASSERT_TRUE(apply(file, op));
  }
  // As the daemon does. Returns the keys of what was kept.
  std::string send(const Op& op) {
    if (!may_restore_agents_state(op)) return change(op), "";
    GuardedChange guarded(op);
    return finish(guarded);
  }
  std::string finish(GuardedChange& guarded) {
    const auto resolved = guarded.resolve(present_, guarded.request());
    if (!resolved) return resolved.error().message;
    change(resolved->op);
    std::string keys;
    for (const AgentsPart& each : resolved->kept) keys += (keys.empty() ? "" : " ") + each.part.key();
    return keys;
  }

  static constexpr const char* kCopy = "node/n2/attribute/copy";
};

TEST_F(GuardedChangeTest, EveryReplacementByABackupKeepsTheState) {
  change(set("rack", "1"));
  const Document old = present_.clone();
  agent(set("copy", "stale"));
  const auto raised = [&](const Version& version) {
    Document copy = old.clone();
    copy.set_version(version);
    return replace(copy.root());
  };
  Op by_path = replace(find(old, "nodes-2"));
  by_path.xpath = "//node/instance_attributes";
  for (const Op& op :
       {replace(old.root(), "", true), replace(old.root(), "configuration"), replace(old.root(), "nodes"),
        replace(old.section("configuration")), replace(old.section("nodes"), "nodes"),
        replace(find(old, "2")), by_path, raised({0, 500, 0}), raised({3, 1, 0})}) {
    change(set("rack", "2"));
    EXPECT_EQ(send(op), kCopy) << op.xml;
    EXPECT_EQ(value(present_, "copy"), "stale");
    EXPECT_EQ(value(present_, "rack"), "1");
  }
  EXPECT_EQ(present_.version(), (Version{3, 1, 0}));
}

TEST_F(GuardedChangeTest, AnOlderCibIsStillRefusedWithoutForce) {
  const Document old = present_.clone();
  agent(set("copy", "stale"));
  EXPECT_THAT(send(replace(old.root())), testing::HasSubstr("use --force to go back"));
}

TEST_F(GuardedChangeTest, TheRecordOutlivesAnOldSectionAndNoVersionIsMadeForNothing) {
  const Op old = replace(present_.section("crm_config"), "crm_config");
  agent(fence());
  const Version version = present_.version();
  EXPECT_EQ(send(old), "");
  EXPECT_TRUE(record_of(tree::Objects(present_.root())).contains("location/fence"));
  EXPECT_EQ(present_.version(), version);
}

TEST_F(GuardedChangeTest, AnEditOfThePresentVersionChangesTheState) {
  for (const std::string section : {"", "configuration", "nodes"}) {
    const Document edited = present_.clone();
    find(edited, "copy").attribute("value") = ("by-" + section).c_str();
    EXPECT_EQ(send(replace(edited.root(), section)), "");
    EXPECT_EQ(value(present_, "copy"), "by-" + section);
  }
}

TEST_F(GuardedChangeTest, ToolsThatEditAFileDoNotHideItsBasis) {
  for (const int edits : {1, 2}) {
    Document file = present_.clone();
    const std::string written = fmt::format("stale-{}", edits);
    agent(set("copy", written));
    for (int i = 0; i < edits; ++i) edit_file(file, set("rack", fmt::format("{}-{}", edits, i)));
    EXPECT_EQ(send(replace(file.root())), kCopy);
    EXPECT_EQ(value(present_, "copy"), written);
  }
  Document file = present_.clone();
  edit_file(file, set("copy", "good"));
  edit_file(file, set("rack", "9"));
  EXPECT_EQ(send(replace(file.root())), "");
  EXPECT_EQ(value(present_, "copy"), "good");
  EXPECT_EQ(present_.version(), file.version());
  // The agents' state is again what the file began with, but the file is old now.
  agent(set("copy", "stale-2"));
  EXPECT_EQ(send(replace(file.root(), "configuration")), kCopy);
}

TEST_F(GuardedChangeTest, ACommandThatNamesThePartChangesIt) {
  agent(fence());
  const Document edited = present_.clone();
  find(edited, "copy").attribute("value") = "repaired";
  find(edited, "fence").attribute("score") = "-5";
  EXPECT_EQ(send(replace(find(edited, "copy"))) + send(replace(find(edited, "fence"))), "");
  EXPECT_EQ(to_xml(present_.section("configuration")), to_xml(edited.section("configuration")));
}

TEST_F(GuardedChangeTest, PcsDeletesAFenceButDoesNotLoseOneThatItHasNotSeen) {
  const Document old = present_.clone();
  Document added = old.clone();
  change(added, create(R"(<rsc_location id="near" rsc="db" node="n2" score="5"/>)"));
  agent(fence());
  EXPECT_EQ(send(replace(old.section("constraints"), "constraints")), "location/fence");
  EXPECT_EQ(send(replace(added.section("constraints"), "configuration")), "location/fence");
  EXPECT_TRUE(find(present_, "near") && find(present_, "fence"));
  EXPECT_EQ(send(replace(added.section("constraints"), "configuration")), "");
  EXPECT_FALSE(find(present_, "fence"));
}

TEST_F(GuardedChangeTest, OldNodesAreNotTakenForACommandOfPcs) {
  const Op old = replace(present_.section("nodes"), "configuration");
  agent(set("copy", "stale"));
  EXPECT_EQ(send(old), kCopy);
  EXPECT_EQ(value(present_, "copy"), "stale");
}

TEST_F(GuardedChangeTest, AForcedPatchKeepsTheStateIfItIsFromOrToAnOlderVersion) {
  const Document old = present_.clone();
  agent(set("copy", "stale"));
  EXPECT_EQ(send(forced_patch(present_, old)), kCopy);
  Document edited = present_.clone();
  change(edited, set("copy", "good"));
  const Op overtaken = forced_patch(present_, edited);
  change(set("rack", "1"));
  EXPECT_EQ(send(overtaken), kCopy);
  EXPECT_EQ(value(present_, "copy"), "stale");
  // As crmsh sends it.
  EXPECT_EQ(send(forced_patch(present_, edited, false)), "");
  EXPECT_EQ(value(present_, "copy"), "good");
}

TEST_F(GuardedChangeTest, AnAgentsOwnReplacementIsLiteral) {
  Op op = replace(present_.section("nodes"));
  op.client = "cibadmin agent=db";
  EXPECT_FALSE(may_restore_agents_state(op));
}

TEST_F(GuardedChangeTest, WhatAnAgentWritesAfterTheResolutionSurvivesEvenAnEditOfThatValue) {
  agent(set("leader", "yes"));
  const Document edited = present_.clone();
  for (const char* id : {"copy", "leader"}) find(edited, id).attribute("value") = "edited";
  GuardedChange guarded(replace(edited.root(), "configuration"));
  const Op first = guarded.resolve(present_, guarded.request()).value().op;
  agent(set("copy", "stale"));
  agent(fence());
  EXPECT_EQ(apply(present_, first).error().code, Errc::kOld);
  EXPECT_EQ(finish(guarded), fmt::format("location/fence {}", kCopy));
  EXPECT_EQ(value(present_, "copy"), "stale");
  EXPECT_EQ(value(present_, "leader"), "edited");
}

TEST_F(GuardedChangeTest, APatchIsReaddressedAfterAChangeOfTheStatus) {
  Document edited = present_.clone();
  change(edited, set("rack", "1"));
  GuardedChange guarded(replace(edited.section("nodes")));
  Op patch = guarded.resolve(present_, guarded.request()).value().op;
  change({.kind = Op::Kind::kCreate, .section = "status", .xml = R"(<node_state id="2" uname="n2"/>)"});
  readdress(patch, present_.version());
  change(patch);
  EXPECT_EQ(value(present_, "rack"), "1");
  EXPECT_EQ(present_.version(), edited.version());
}

}  // namespace
}  // namespace systole::cib
