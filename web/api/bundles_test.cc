// Bundles and guests: their moves, their fencing and what-if, in the API and in the shell.
#include <gmock/gmock.h>

#include "web/testing/api_test_support.h"

namespace systole::web {
namespace {

using testing::AllOf, testing::Contains, testing::ElementsAre, testing::HasSubstr, testing::IsEmpty,
    testing::Not;

// The bundle box has box-0 on node1 and box-1 on node2, and box-0 is promoted. node3 has no replica.
class Bundles : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    configure(
        "primitive db Dummy\nbundle box podman image=x replicas=2 promoted-max=1 network "
        "control-port=3122 primitive db\nlocation first box 20: node1\nlocation second box 10: node2\n"
        "node box-0:remote attributes master-db=10\nnode box-1:remote attributes master-db=5");
    ASSERT_EQ(places("box"), "node1 promoted, node2 unpromoted");
  }

  void configure(const std::string& lines) {
    crm("configure\n" + lines + "\ncommit force\n");
    settle();
  }
  std::string settled(const std::string& command) {
    std::string said = crm(command);
    settle();
    return said;
  }
  std::string refused(const std::string& command) {
    const std::string before = cluster_.document.serialize();
    std::string said = crm(command, 1);
    EXPECT_EQ(cluster_.document.serialize(), before) << command;
    return said;
  }
  std::string places(const std::string& id) {
    std::set<std::string> list;
    for (const Json& place : row(id).value("on", Json::array()))
      list.insert(fmt::format("{} {}", place.value("node", ""), place.value("state", "")));
    return fmt::format("{}", fmt::join(list, ", "));
  }
  Json node(const std::string& name) { return item_with(get("overview")["nodes"], "name", name); }
  Json outcome(const std::string& events, const std::string& id) {
    return item_with(get("scenario", {{"events", events}})["services"], "id", id);
  }
  std::vector<std::string> casualties() {
    std::vector<std::string> list;
    for (const Json& each : get("whatif").value("casualties", Json::array()))
      list.push_back(fmt::format("{}: {}", each.value("text", ""), each["lost"].dump()));
    return list;
  }
  void use_host_attributes() {
    settled(
        "node attribute node1 set master-db 10\nnode attribute node2 set master-db 5\n"
        "resource meta box set container-attribute-target host");
  }
  void add_machine() {
    configure("primitive vm Dummy meta remote-node=guest\nlocation host vm 10: node3\nnode guest:remote");
  }
};

TEST_F(Bundles, AMoveToAReplicaMovesThePrimary) {
  for (const char* words : {"box box-1", "db box-1", "box box-1 PT1H"}) {
    EXPECT_THAT(settled(fmt::format("resource move {}", words)), Not(HasSubstr("WARNING"))) << words;
    EXPECT_EQ(places("box"), "node1 unpromoted, node2 promoted") << words;
    settled("resource clear box");
    EXPECT_EQ(places("box"), "node1 promoted, node2 unpromoted") << words;
  }
  EXPECT_THAT(steps(preview({{"action", "move"}, {"resource", "box"}, {"node", "box-1"}})),
              ElementsAre("Demote db:0 box-0>box-0", "Promote db:1 box-1>box-1"));
}

// A script that repeats the move of a container must not cause a switchover.
TEST_F(Bundles, AMoveToAHostLeavesThePrimaryWhereItIs) {
  EXPECT_THAT(settled("resource move box node2"), HasSubstr("To move the primary, name a replica"));
  EXPECT_EQ(places("box"), "node1 promoted, node2 unpromoted");
}

TEST_F(Bundles, AMovePromotesNoReplicaThatItsAgentHoldsBack) {
  for (const char* change : {"delete master-db", "set master-db -5", "set master-db -INFINITY"}) {
    settled("node attribute box-1 set master-db INFINITY\nresource move box box-1");
    EXPECT_EQ(places("box"), "node1 unpromoted, node2 promoted");
    settled(fmt::format("node attribute box-1 {}", change));
    EXPECT_EQ(places("box"), "node1 promoted, node2 unpromoted") << change;
    EXPECT_THAT(refused("resource move box box-1"), HasSubstr("has not given box-1 a promotion score"));
  }
  settled("node attribute box-1 set master-db 0");
  EXPECT_EQ(places("box"), "node1 promoted, node2 unpromoted") << "the DC has ended the earlier move";
  settled("resource move box box-1");
  EXPECT_EQ(places("box"), "node1 unpromoted, node2 promoted");
}

TEST_F(Bundles, AMoveReadsTheScoreOnlyWhereTheAgentWritesIt) {
  settled("node attribute box-1 delete master-db\nnode attribute node2 set master-db 5");
  EXPECT_THAT(refused("resource move box box-1"), HasSubstr("has not given box-1 a promotion score"));

  use_host_attributes();
  settled("node attribute box-1 set master-db 5\nresource move box box-1");
  EXPECT_EQ(places("box"), "node1 unpromoted, node2 promoted");
  settled("node attribute node2 delete master-db");
  EXPECT_EQ(places("box"), "node1 promoted, node2 unpromoted");
  EXPECT_THAT(refused("resource move box box-1"), HasSubstr("has not given box-1 a promotion score"));
}

TEST_F(Bundles, AScoreThatOutlastsThePrimitiveAllowsNoMove) {
  settled("resource ban db box-1");
  EXPECT_THAT(refused("resource move box box-1"), HasSubstr("box-1 is not running"));
}

// The DC ends it: see MarkChanges in controller_test.
TEST_F(Bundles, AMoveOfThePrimaryIsMarked) {
  EXPECT_THAT(settled("resource move box box-1"), HasSubstr("It promotes box-1 only once"));
  EXPECT_THAT(cluster_.document.serialize(), HasSubstr("systole-mark"));
  EXPECT_EQ(item_with(get("overview")["findings"], "kind", "move-constraint").value("remedy", ""),
            "crm resource clear box");
}

TEST_F(Bundles, AMoveOfThePrimaryIsClearedByItsReplicaOrItsHost) {
  for (const bool of_host : {false, true}) {
    if (of_host) use_host_attributes();
    for (const char* name : {"box-1", "node2"}) {
      settled("resource move box box-1");
      settled("resource clear box box-0\nresource clear box node1");
      EXPECT_EQ(places("box"), "node1 unpromoted, node2 promoted") << name << of_host;
      settled(fmt::format("resource clear box {}", name));
      EXPECT_THAT(shown(), Not(HasSubstr("cli-"))) << name << of_host;
    }
  }
}

TEST_F(Bundles, AMoveOfThePrimaryReplacesOnlyTheMovesOfThatRole) {
  configure("location cli-ban-box-on-node2 box role=Promoted -inf: node2");
  settled("resource move db node2 PT1H\nresource move box box-1 PT1H");
  EXPECT_EQ(places("box"), "node1 unpromoted, node2 promoted");
  settled("resource move box box-0");
  EXPECT_EQ(places("box"), "node1 promoted, node2 unpromoted");
  EXPECT_THAT(shown(), AllOf(HasSubstr("location cli-prefer-db "), Not(HasSubstr("on-box-1"))));
}

TEST_F(Bundles, AMovedReplicaStaysWhenThePrimaryFollows) {
  EXPECT_THAT(settled("resource move box node3 PT1H"), Not(HasSubstr("WARNING")));
  ASSERT_THAT(places("box"), HasSubstr("node3"));
  const std::string other = places("box").substr(0, 5);
  const bool first_moved = node("box-0")["host"] == "node3";
  if (places("box").ends_with("node3 promoted"))
    settled(first_moved ? "resource move box box-1" : "resource move box box-0");
  settled(first_moved ? "resource move box box-0 PT1H" : "resource move box box-1 PT1H");
  EXPECT_EQ(places("box"), other + " unpromoted, node3 promoted");
  settled("resource clear box");
  EXPECT_THAT(shown(), Not(HasSubstr("cli-")));
}

TEST_F(Bundles, AMoveThatWouldDoNothingIsRefused) {
  add_machine();
  EXPECT_THAT(refused("resource move box box-0"), HasSubstr("already promoted on box-0"));
  EXPECT_THAT(refused("resource ban box box-0"), HasSubstr("box-0 is a replica of box"));
  EXPECT_THAT(refused("resource move web box-0"), HasSubstr("a replica of the bundle box"));
  EXPECT_THAT(refused("resource move vm guest"), HasSubstr("its own guest node"));
  settled("resource stop box");
  EXPECT_THAT(refused("resource move box box-1"), HasSubstr("box-1 is not running"));

  configure(
      "primitive app Dummy\nbundle plain podman image=x replicas=2 network control-port=3123 primitive app\n"
      "location off plain -inf: node3\nnode plain-0:remote");
  EXPECT_THAT(refused("resource move plain plain-0"), HasSubstr("name a host"));
  EXPECT_THAT(settled("resource move plain node3"), HasSubstr("plain will not move to node3"));
  settled("resource move plain node1");
  EXPECT_THAT(shown(), HasSubstr("cli-prefer-plain plain role=Started inf: node1"));
}

TEST_F(Bundles, ADemotedBundleSaysSoAndAMoveOfItsPrimaryIsRefused) {
  act({{"action", "demote"}, {"resource", "box"}});
  settle();
  EXPECT_EQ(places("box"), "node1 unpromoted, node2 unpromoted");
  EXPECT_EQ(row("box")["demoted"], true);
  EXPECT_THAT(refused("resource move box box-1"), HasSubstr("db will not be promoted on box-1"));
  act({{"action", "promote"}, {"resource", "box"}});
  settle();
  EXPECT_EQ(places("box"), "node1 promoted, node2 unpromoted");
}

TEST_F(Bundles, AGuestIsFencedOnlyByADeviceThatCanDoIt) {
  add_machine();
  EXPECT_THAT(refused("node fence box-1"), HasSubstr("crm resource ban box node2"));
  EXPECT_THAT(refusal({{"action", "fence"}, {"node", "guest"}}, 422), HasSubstr("crm resource restart vm"));
  EXPECT_EQ(node("box-1")["container"], "box");
  EXPECT_EQ(node("box-1")["host"], "node2");
  EXPECT_EQ(node("box-1")["replica"], true);
  EXPECT_EQ(node("guest")["container"], "vm");
  EXPECT_EQ(node("guest")["has_device"], false);
  EXPECT_FALSE(node("node1").contains("has_device"));

  // It would switch some machine, after which the running replica would count as off.
  configure("primitive any stonith:fence_x params pcmk_host_check=none");
  refused("node fence box-1");
  EXPECT_THAT(cluster_.requests, IsEmpty());
  crm("node fence guest");
  configure("primitive named stonith:fence_x params pcmk_host_map=box-1:7");
  crm("node fence box-1");
  EXPECT_THAT(cluster_.requests, ElementsAre("fence guest", "fence box-1"));
  EXPECT_EQ(node("box-1")["has_device"], true);
}

TEST_F(Bundles, OnlyAnOrderedFencingOfAGuestCountsOnItsFailedDevice) {
  add_machine();
  crm("configure\nprimitive pdu stonith:fence_x params pcmk_host_list=guest\n"
      "property stonith-enabled=true\ncommit force\n");
  settle({{"pdu", "start", "node1", 0, 1}, {"pdu", "start", "node2", 0, 1}, {"pdu", "start", "node3", 0, 1}});
  EXPECT_THAT(preview({{"action", "fence"}, {"node", "guest"}})["assumptions"].dump(),
              HasSubstr("guest can be fenced, although device pdu has failed"));
  ASSERT_TRUE(pengine::inject_op(cluster_.document,
                                 {"vm", "monitor", node("guest").value("host", ""), 10'000, 1}, {}));
  EXPECT_THAT(crm("configure\nprimitive more Dummy\ncommit --dry-run\n"),
              AllOf(HasSubstr("Fence (reboot) guest"), Not(HasSubstr("although device"))));
}

TEST_F(Bundles, HealthNeverAdvisesToConfirmAGuestOrAConnectedNode) {
  configure(
      "primitive far ocf:pacemaker:remote\nnode far:remote\nprimitive pdu stonith:fence_x\n"
      "property stonith-enabled=true");
  for (const char* target : {"box-1", "far"}) {
    cluster_.fencing = {{.target = target, .action = "reboot", .completed = 100}};
    const Json finding = item_with(get("overview")["findings"], "kind", "fencing-failed");
    EXPECT_THAT(finding.value("remedy", ""),
                AllOf(HasSubstr("crm fencing cleanup"), Not(HasSubstr("--confirm"))));
  }
}

TEST_F(Bundles, AReplicaWithoutAHostDoesNotKeepTheRoleFromAnother) {
  configure("location off box -inf: node3");
  settled("node standby node1");
  EXPECT_EQ(places("box"), "node2 promoted");
}

TEST_F(Bundles, WhatIfTakesABundleForOneService) {
  configure("location off box -inf: node3\nbundle bare podman image=x replicas=3");
  EXPECT_THAT(casualties(), IsEmpty());
  EXPECT_THAT(get("whatif")["harmless"].dump(), Not(HasSubstr("box-")));
  EXPECT_THAT(crm("whatif 'node1 dies'"), AllOf(HasSubstr("Every service that ran runs again"),
                                                Not(HasSubstr("podman")), Not(HasSubstr("Dead ends"))));
  EXPECT_EQ(outcome("node1 dies", "db")["promoted_after"], Json::array({"box-1"}));
  EXPECT_EQ(outcome("node2 dies", "db")["fate"], "fewer instances");
  EXPECT_EQ(outcome("node2 dies", "bare")["fate"], "fewer instances");
  EXPECT_EQ(outcome("box-1 dies", "db")["fate"], "restarts");
  EXPECT_EQ(outcome("bare fails on node2", "bare")["fate"], "restarts");
}

TEST_F(Bundles, WhatIfNamesABundleThatIsLost) {
  configure(
      "location off box rule -inf: #uname ne node1 and #kind eq cluster\nbundle bare podman image=x\n"
      "location only bare rule -inf: #uname ne node2\nprimitive disk Dummy\n"
      "location here disk rule -inf: #uname ne node2\norder after Mandatory: disk bare");
  EXPECT_THAT(casualties(),
              AllOf(Contains(R"(node1 dies: ["db"])"), Contains(R"(node2 dies: ["bare","disk"])"),
                    Contains(R"(disk fails for good: ["bare","disk"])"),
                    Contains(R"(bare fails for good: ["bare"])")));
}

}  // namespace
}  // namespace systole::web
