#include "web/testing/api_test_support.h"

namespace systole::web {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class FormsTest : public ApiTest {
 protected:
  // The action and its command must make the same configuration, which is returned.
  std::string after(const char* request) {
    cib::Document before = cluster_.document.clone();
    run_in_shell(preview(Json::parse(request)).value("command", ""));
    std::string by_command = shown();
    cluster_.document = std::move(before);
    act(Json::parse(request));
    EXPECT_EQ(shown(), by_command) << request;
    return by_command;
  }
};

TEST_F(FormsTest, GroupsAndClones) {
  crm("configure\nprimitive a Dummy\nprimitive b Dummy\n");
  EXPECT_THAT(after(R"({"action": "group", "id": "g", "members": ["b", "a"]})"), HasSubstr("group g b a\n"));
  EXPECT_THAT(after(R"({"action": "create", "resource": "c", "agent": "Dummy", "group": "g"})"),
              HasSubstr("group g b a c\n"));
  EXPECT_THAT(after(R"({"action": "members", "resource": "g", "members": ["c", "b"]})"),
              HasSubstr("group g c b\n"));
  EXPECT_THAT(after(R"({"action": "clone", "id": "as", "resource": "a", "meta": {"clone-max": "2"}})"),
              HasSubstr("clone-max=2"));
  EXPECT_THAT(after(R"({"action": "create", "resource": "d", "agent": "Dummy", "clone": "plain"})"),
              HasSubstr("clone d-clone d"));
  refusal({{"action", "group"}, {"id", "g"}, {"members", {"web"}}}, 422);
  refusal({{"action", "group"}, {"id", "h"}, {"members", {"c"}}}, 422);
  refusal({{"action", "members"}, {"resource", "g"}, {"members", Json::array()}}, 400);
}

TEST_F(FormsTest, Constraints) {
  crm("configure primitive a Dummy");
  EXPECT_THAT(
      after(R"({"action": "location", "id": "l", "resource": "a", "node": "node2", "score": "-INFINITY"})"),
      HasSubstr("location l a -inf: node2"));
  EXPECT_THAT(after(R"({"action": "colocation", "id": "c", "resource": "a", "with": "web", "score": "50"})"),
              HasSubstr("colocation c 50: a web"));
  EXPECT_THAT(after(R"({"action": "order", "id": "o", "first": "web", "first_action": "stop", "next": "a"})"),
              HasSubstr("order o Mandatory: web:stop a:start"));
  const Json constraints = get("settings")["constraints"];
  EXPECT_EQ(constraints.size(), 4U);
  for (const Json& constraint : constraints) {
    Json again = constraint["fields"];
    again["action"] = constraint["kind"];
    refusal(again, 422);
    again["replace"] = true;
    EXPECT_EQ(preview(again)["difference"], Json::array());
  }
  EXPECT_THAT(after(R"({"action": "delete", "object": "c"})"), Not(HasSubstr("colocation")));
  refusal({{"action", "location"}, {"id", "m"}, {"resource", "a"}, {"node", "node2"}, {"score", "high"}},
          400);
}

TEST_F(FormsTest, ValuesAreSetAndDeleted) {
  EXPECT_THAT(after(R"({"action": "properties", "values": {"no-quorum-policy": "freeze"}})"),
              HasSubstr("no-quorum-policy=freeze"));
  EXPECT_THAT(after(R"({"action": "properties", "values": {"no-quorum-policy": ""}})"),
              Not(HasSubstr("no-quorum-policy")));
  EXPECT_THAT(after(R"({"action": "defaults", "values": {"resource-stickiness": "7"}})"),
              HasSubstr("resource-stickiness=7"));
  after(R"({"action": "attributes", "node": "node2", "values": {"site": "two words"}})");
  EXPECT_EQ(get("settings")["nodes"][1]["attributes"]["site"], "two words");
  refusal({{"action", "properties"}, {"values", {{"no-quorum-policy", "panic"}}}}, 422);
  EXPECT_THAT(
      after(R"({"action": "create", "resource": "q", "agent": "Dummy", "parameters": {"fake": "“x”"}})"),
      HasSubstr("“x”"));
}

TEST_F(FormsTest, ValuesLeaveSetsWithRulesAlone) {
  const std::string by_day = "rule date gt 2020-01-01 resource-stickiness=100";
  crm("configure\nrsc_defaults by-day: " + by_day + "\nrsc_defaults usual: resource-stickiness=5\n");
  act({{"action", "defaults"}, {"values", {{"resource-stickiness", "6"}}}});
  EXPECT_EQ(get("settings")["defaults"]["values"]["resource-stickiness"], "6");
  act({{"action", "defaults"}, {"values", {{"resource-stickiness", ""}}}});
  EXPECT_EQ(get("settings")["defaults"]["values"], Json::object());
  EXPECT_THAT(shown(), HasSubstr("resource-stickiness=100"));
}

TEST_F(FormsTest, AFormDoesNotOverwriteWhatOthersChanged) {
  const Json levels{
      {"action", "levels"}, {"node", "node1"}, {"levels", Json::array()}, {"before", Json::array()}};
  preview(levels);
  crm("configure\nprimitive pdu stonith:fence_test params "
      "command=true\nfencing_topology node1: pdu\ncommit force\n");
  EXPECT_THAT(refusal(levels, 409), HasSubstr("Someone has changed"));
}

TEST_F(FormsTest, ARestartIsRefusedWhileAnotherStopsTheResource) {
  crm("resource stop web");
  EXPECT_THAT(refusal({{"action", "restart"}, {"resource", "web"}}, 422), HasSubstr("being stopped"));
  crm("configure group g web");
  EXPECT_THAT(refusal({{"action", "delete"}, {"resource", "g"}, {"stop", true}}, 422),
              HasSubstr("keeps its members"));
}

TEST_F(FormsTest, ARestartAndADeletionPreviewAllSteps) {
  cluster_.name_releases();
  crm("configure\nprimitive a Dummy\ncolocation c inf: a web\norder o Mandatory: web a\nlocation l a 5: "
      "node1\n");
  settle();
  EXPECT_THAT(steps(preview({{"action", "restart"}, {"resource", "web"}})),
              testing::UnorderedElementsAre("Restart a node1>node1", "Restart web node1>node1"));
  const Json deletion = preview({{"action", "delete"}, {"resource", "web"}, {"stop", true}});
  EXPECT_THAT(steps(deletion), ElementsAre("Stop a node1>", "Stop web node1>", "Start a >node1"));
  EXPECT_EQ(item_with(deletion["difference"], "object", "primitive:web")["change"], "removed");
}

// Nothing carries out a transition here.
TEST_F(FormsTest, WhatDidNotStopIsNeitherDeletedNorCalledRestarted) {
  cluster_.name_releases();
  const std::string before = shown();
  const Json restart{{"action", "restart"}, {"resource", "web"}},
      deletion{{"action", "delete"}, {"resource", "web"}, {"stop", true}};
  EXPECT_THAT(confirm(restart, preview(restart), 422).dump(), HasSubstr("web was not restarted"));
  EXPECT_EQ(shown(), before);
  EXPECT_THAT(confirm(deletion, preview(deletion), 422).dump(), HasSubstr("web was not deleted"));
  EXPECT_THAT(shown(), HasSubstr("primitive web"));
}

TEST_F(FormsTest, WhatAnAgentDeclaresPrivateIsMaskedAndKept) {
  act({{"action", "create"},
       {"resource", "db"},
       {"agent", "Db"},
       {"parameters", {{"pin", "Marked1"}, {"host", "old"}}}});
  get("resource", {{"id", "db"}});
  act(text_edit(get("configuration"), "host=old", "host=new"));
  EXPECT_THAT(sent_, Not(HasSubstr("Marked1")));
  EXPECT_THAT(shown(), HasSubstr("pin=Marked1"));
}

TEST_F(FormsTest, SuggestedCommandsQuoteNames) {
  crm("configure\nxml <rsc_ticket id=\"t\" rsc=\"web\" ticket=\"site A; echo\" loss-policy=\"stop\"/>\n");
  settle();
  EXPECT_THAT(get("explanation", {{"resource", "web"}}).dump(),
              HasSubstr("crm_ticket --ticket 'site A; echo' --grant"));
}

TEST_F(FormsTest, AMemberCannotBeConfirmedOff) {
  EXPECT_THAT(refusal({{"action", "confirm-off"}, {"node", "node2"}}, 422), HasSubstr("is a member"));
}

}  // namespace
}  // namespace systole::web
