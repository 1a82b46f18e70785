// What the API says and offers while something is wrong.
#include "web/testing/api_test_support.h"

namespace systole::web {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class OutageTest : public ApiTest {
 protected:
  std::string warnings(const Json& action) { return preview(action)["warnings"].dump(); }
  std::string warnings_of_text(const std::string& line) {
    return warnings(text_edit(get("configuration"), "location home", line + "\nlocation home"));
  }
};

TEST_F(OutageTest, AMemberIsPendingAndNothingIsPredictedUntilThereIsADc) {
  crm("configure\nproperty stonith-enabled=true\ncommit force\n");
  cluster_.document.section("status").remove_children();
  cluster_.info.dc.clear();
  cluster_.info.nodes[1].member = cluster_.info.nodes[2].member = cluster_.info.quorate = false;
  const Json nodes = get("overview")["nodes"];
  EXPECT_EQ(nodes[0]["state"], "pending");
  EXPECT_EQ(nodes[1]["state"], "unclean");
  const Json previewed = preview({{"action", "confirm-off"}, {"node", "node2"}});
  EXPECT_EQ(previewed["predicted"], false);
  EXPECT_THAT(previewed["warnings"].dump(), HasSubstr("no DC yet"));
}

TEST_F(OutageTest, OnlyAPartitionWithEnoughVotesMayStopWaiting) {
  const Json action{{"action", "stop-waiting"}};
  EXPECT_THAT(refusal(action, 422), HasSubstr("not waiting"));
  cluster_.info.quorate = false;
  cluster_.info.waiting_for_all = true;
  crm("configure\nproperty stonith-enabled=true\ncommit force\n");
  pengine::inject_node(cluster_.document, "node3", false, false);
  EXPECT_THAT(warnings(action), HasSubstr("node3 is lost and not fenced yet"));
  cluster_.info.votes = 1;
  EXPECT_THAT(refusal(action, 422), HasSubstr("1 of the 2 votes"));
}

TEST_F(OutageTest, VotesAreLoweredOnlyWhenTheMissingNodesAreOff) {
  const Json action{{"action", "expect-votes"}, {"votes", 1U}};
  EXPECT_THAT(refusal(action, 422), HasSubstr("has quorum"));
  cli::ClusterInfo& info = cluster_.info;
  info.nodes[1].member = info.nodes[2].member = info.quorate = false;
  info.votes = 1;
  pengine::inject_quorum(cluster_.document, false);
  pengine::inject_node(cluster_.document, "node2", false, true);
  pengine::inject_node(cluster_.document, "node3", false, false);
  settle();
  EXPECT_THAT(get("overview")["view"]["known_off"], ElementsAre("node2"));
  EXPECT_THAT(refusal(action, 422), HasSubstr("node3 may still be running"));

  pengine::inject_node(cluster_.document, "node3", false, true);
  const Json previewed = preview(action);
  EXPECT_EQ(previewed["command"], "corosync-quorumtool -e 1");
  EXPECT_THAT(steps(previewed), ElementsAre("Start web >node1"));
  EXPECT_THAT(refusal({{"action", "expect-votes"}, {"votes", 2}}, 422), HasSubstr("which is 1, not 2"));
  for (const Json& votes : {Json(), Json("1"), Json(0), Json(-1), Json(1.5), Json(4'294'967'297)})
    refusal({{"action", "expect-votes"}, {"votes", votes}}, 400);

  info.peers = {{.id = 3, .heard = true}};
  EXPECT_THAT(confirm(action, previewed, 409).dump(), HasSubstr("node3 is still heard"));
  EXPECT_THAT(get("overview")["view"]["known_off"], ElementsAre("node2"));
  info.peers.clear();
  info.refused = {{"node 2", "auth", 5}};
  EXPECT_THAT(refusal(action, 422), HasSubstr("node2 is still heard"));
  info.refused.clear();
  info.other_confs[2] = 7;
  EXPECT_THAT(refusal(action, 422), HasSubstr("corosync.conf"));
}

TEST_F(OutageTest, AColdStartNeedsTheNamesOfAllMissingNodes) {
  const auto without = [](const crm::Words& nodes) {
    return Json{{"action", "start-without"}, {"nodes", nodes}};
  };
  const Json action = without({"node2", "node3"});
  EXPECT_THAT(refusal(action, 422), HasSubstr("node2 is a member"));
  cli::ClusterInfo& info = cluster_.info;
  info.nodes[1].member = info.nodes[2].member = info.quorate = false;
  info.votes = 1;
  pengine::inject_quorum(cluster_.document, false);
  for (const char* node : {"node2", "node3"}) pengine::inject_node(cluster_.document, node, false, false);
  settle();
  const Json fixes = item_with(get("overview")["findings"], "kind", "no-quorum")["fixes"];
  ASSERT_EQ(fixes.size(), 1U);
  EXPECT_EQ(fixes[0]["request"], action);
  EXPECT_THAT(steps(preview(action)), ElementsAre("Start web >node1"));
  EXPECT_THAT(refusal(without({"node2"}), 422), HasSubstr("node3 may still be running"));
  EXPECT_THAT(refusal(without({"node2", "node3", "node9"}), 422), HasSubstr("node9 is not a node"));
  info.peers = {{.id = 3, .heard = true}};
  EXPECT_THAT(refusal(action, 422), HasSubstr("node3 is still heard"));
}

TEST_F(OutageTest, StepsAreInTheOrderInWhichTheyRun) {
  crm("configure\nprimitive a Dummy\nprimitive b Dummy\ngroup g a b\nprimitive z Dummy\norder o Mandatory: z "
      "g\n"
      "location l1 g inf: node2\nlocation l2 z inf: node2\n");
  settle();
  EXPECT_THAT(steps(act({{"action", "stop"}, {"resource", "z"}})),
              ElementsAre("Stop b node2>", "Stop a node2>", "Stop z node2>"));
  settle();
  EXPECT_THAT(steps(preview({{"action", "start"}, {"resource", "z"}})),
              ElementsAre("Start z >node2", "Start a >node2", "Start b >node2"));
}

TEST_F(OutageTest, AProbeThatFoundNoAgentIsExpectedToSucceedNextTime) {
  crm("configure\nprimitive a Dummy\nlocation only a rule -inf: #uname ne node2\n");
  settle({{.resource = "a", .task = "monitor", .node = "node2", .rc = 5}});
  for (const char* verb : {"cleanup", "refresh"}) {
    const Json previewed = preview({{"action", verb}, {"resource", "a"}, {"node", "node2"}});
    EXPECT_THAT(steps(previewed), ElementsAre("Start a >node2"));
    EXPECT_THAT(previewed["assumptions"].dump(),
                HasSubstr("probe of a on node2 succeeds, and finds it stopped"));
  }
  EXPECT_THAT(steps(preview({{"action", "refresh"}, {"resource", "a"}, {"node", "node1"}})), IsEmpty());
  crm("configure\nrole team deny ref:a read cib write ref:web\nacl_target dave team\nproperty "
      "enable-acl=true\n");
  user_ = "dave";
  EXPECT_THAT(preview({{"action", "cleanup"}})["assumptions"], IsEmpty());
  refusal({{"action", "expect-votes"}, {"votes", 3}}, 403);
}

TEST_F(OutageTest, WhatDidNotStopIsExpectedToBeRunningAfterItsCleanup) {
  crm("configure\nprimitive a Dummy op stop on-fail=block\nlocation there a 10: node3\n");
  settle();
  crm("resource stop a");
  settle({{.resource = "a", .task = "stop", .node = "node3", .rc = 1}});
  EXPECT_THAT(refusal({{"action", "delete"}, {"resource", "a"}, {"stop", true}}, 422),
              HasSubstr("needs a cleanup"));
  const Json cleanup{{"action", "cleanup"}, {"resource", "a"}};
  EXPECT_THAT(steps(preview(cleanup)), ElementsAre("Stop a node3>"));
  crm("resource start a\nconfigure delete there\nconfigure rsc_defaults resource-stickiness=100");
  EXPECT_THAT(steps(preview(cleanup)), IsEmpty());
}

TEST_F(OutageTest, TheStopOfAnUnmanagedResourceSaysWhyNothingHappens) {
  const Json stop{{"action", "stop"}, {"resource", "web"}};
  EXPECT_EQ(warnings(stop), "[]");
  crm("resource unmanage web");
  EXPECT_THAT(warnings(stop), HasSubstr("web stays on node1, because it is not managed"));
}

TEST_F(OutageTest, ARestartBesideAnUnfencedNodeIsRefusedEverywhere) {
  cluster_.name_releases();
  crm("configure\nproperty stonith-enabled=true\ncommit force\n");
  pengine::inject_node(cluster_.document, "node3", false, false);
  const std::string before = shown();
  EXPECT_THAT(refusal({{"action", "restart"}, {"resource", "web"}}, 422), HasSubstr("node3 is lost"));
  EXPECT_THAT(crm("resource restart web", 1), HasSubstr("node3 is lost"));
  EXPECT_EQ(shown(), before);
}

TEST_F(OutageTest, AnAgentsLinesAreJoinedInAFinding) {
  cluster_.fencing = {
      {.target = "node2", .action = "reboot", .reason = "no route\ngiving up", .completed = 1}};
  EXPECT_THAT(get("overview")["findings"].dump(), HasSubstr("no route giving up"));
}

TEST_F(OutageTest, ConstraintsThatCannotWorkAreWarnedOf) {
  crm("configure\nprimitive a Dummy\nprimitive b Dummy\ngroup g a b\nprimitive c Dummy\nclone cc c\n"
      "primitive p Dummy\nclone pc p meta promotable=true\ncommit force\n");
  for (const auto& [line, expected] : NamedValues{
           {"order o Mandatory: b a", "starts b before a, but their group g starts a first"},
           {"order o Mandatory: web b a", "starts b before a"},
           {"order o Mandatory: a:stop b:stop", "stops a before b"},
           {"colocation x inf: web web", "colocates web with itself"},
           {"colocation x -inf: a b", "keeps a away from b"},
           {"colocation x inf: web g:Promoted", "to g, which is not a promotable clone"},
           {"order o Mandatory: cc:promote web:start", "to cc, which is not a promotable clone"},
           {"location l g rule role=Promoted 10: #uname eq node1", "to g, which is not a promotable clone"}})
    EXPECT_THAT(warnings_of_text(line), HasSubstr(expected)) << line;
  for (const char* line :
       {"order o Mandatory: a b", "rsc_ticket t site: web:Promoted", "order o Mandatory: b:stop a:stop",
        "colocation x inf: b a", "colocation x inf: web pc:Promoted", "order o Mandatory: ( b a ) web"})
    EXPECT_THAT(warnings_of_text(line), Not(HasSubstr("does not work"))) << line;
  crm("configure colocation x inf: web web");
  EXPECT_EQ(item_with(get("health")["findings"], "kind", "idle-constraint")["object"], "x");
}

TEST_F(OutageTest, DeletingADeviceLeavesNoGapInTheLevels) {
  crm("configure\nprimitive bmc stonith:fence_test params command=true\nprimitive pdu stonith:fence_test "
      "params "
      "command=true\nfencing_topology node1: bmc pdu node2: pdu\ndelete bmc\ncommit force\n");
  EXPECT_THAT(shown(), HasSubstr("fencing_topology node1: pdu"));
}

TEST_F(OutageTest, ARefusalByAclsNamesTheObject) {
  crm("configure\nprimitive a Dummy\nrole team read cib write ref:a\nacl_target dave team\nproperty "
      "enable-acl=true\n");
  user_ = "dave";
  EXPECT_THAT(refusal({{"action", "stop"}, {"resource", "web"}}, 403),
              HasSubstr("this change of primitive:web"));
}

}  // namespace
}  // namespace systole::web
