// The API's routes on a FakeCluster.
#include <gmock/gmock.h>
#include <fstream>

#include "admin/session/host.h"
#include "cli/crm/testing/cluster_test_support.h"
#include "web/api/json.h"
#include "web/api/routes.h"
#include "web/testing/api_test_support.h"

namespace systole::web {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

TEST_F(ApiTest, OverviewHasOneRowForEachConfiguredResource) {
  crm("configure\nprimitive a Dummy description=\"<b>x</b>\"\nprimitive b Dummy meta "
      "target-role=Stopped\ngroup g a b\n"
      "primitive c Dummy\nclone cc c\nup\nresource move web node2\nnode standby node3\n");
  settle();
  const Json overview = get("overview");
  std::vector<std::string> ids;
  for (const Json& each : overview["resources"]) ids.push_back(each["id"]);
  EXPECT_THAT(ids, ElementsAre("web", "g", "a", "b", "cc", "c"));
  EXPECT_EQ(row("web"),
            Json::parse(R"({"id": "web", "kind": "primitive", "agent": "ocf:heartbeat:Dummy", "moved": true,
                                        "state": "started", "on": [{"node": "node2", "state": "started"}]})"));
  EXPECT_EQ(row("g")["state"], "partial");
  EXPECT_EQ(row("a")["description"], "<b>x</b>");
  EXPECT_EQ(row("b")["disabled"], true);
  EXPECT_EQ(row("c")["on"].size(), 2U);
  EXPECT_EQ(row("c")["parent"], "cc");
  EXPECT_EQ(item_with(overview["nodes"], "name", "node3")["state"], "standby");
  EXPECT_EQ(overview["user"], (Json{{"name", "root"}, {"read_only", false}}));
}

TEST_F(ApiTest, OverviewShowsASplitAndAnUncleanNode) {
  crm("configure\nproperty stonith-enabled=true\ncommit force\n");
  pengine::inject_node(cluster_.document, "node1", false, false);
  cluster_.info.nodes[0].member = cluster_.info.nodes[2].member = cluster_.info.quorate = false;
  cluster_.info.local_node = "node2";
  const Json overview = get("overview");
  EXPECT_EQ(overview["view"]["node"], "node2");
  EXPECT_EQ(overview["view"]["quorate"], false);
  EXPECT_EQ(overview["view"]["absent"], (Json{"node1", "node3"}));
  EXPECT_EQ(overview["nodes"][0]["state"], "unclean");
  EXPECT_EQ(row("web")["on"][0]["state"], "unclean");
  EXPECT_THAT(overview["warnings"].dump(), HasSubstr("no fencing device"));
}

TEST_F(ApiTest, OverviewShowsWhatAFencingRequestWaitsFor) {
  cluster_.fencing = {{.target = "node1",
                       .action = "reboot",
                       .wait = cli::FenceWait::kHeadStart,
                       .time_left = Milliseconds(2500)}};
  const Json overview = get("overview");
  EXPECT_EQ(overview["fencing"][0]["state"], "pending");
  EXPECT_EQ(overview["fencing"][0]["wait"], "head-start");
  EXPECT_EQ(overview["fencing"][0]["time_left_ms"], 2500);
  EXPECT_THAT(overview["warnings"].dump(), HasSubstr("waiting up to 3 s more for the head start of node1"));
}

TEST_F(ApiTest, APreviewChangesNothingAndItsConfirmationDoesWhatTheCommandDoes) {
  const std::string before = cluster_.document.serialize();
  const Json action{{"action", "move"}, {"resource", "web"}, {"node", "node2"}};
  const Json previewed = preview(action);
  EXPECT_EQ(cluster_.document.serialize(), before);
  EXPECT_EQ(previewed["command"], "crm resource move web node2");
  EXPECT_THAT(steps(previewed), ElementsAre("Move web node1>node2"));
  EXPECT_EQ(previewed["difference"][0]["after"], "location cli-prefer-web web role=Started inf: node2");
  confirm(action, previewed);
  const std::string by_web = shown();
  crm("resource clear web\nresource move web node2\n");
  EXPECT_EQ(shown(), by_web);
}

TEST_F(ApiTest, EachActionHasItsCommandAndEffect) {
  const auto check = [&](const char* request, const char* command, const std::vector<std::string>& expected) {
    const Json previewed = act(Json::parse(request));
    EXPECT_EQ(previewed["command"], command);
    EXPECT_EQ(steps(previewed), expected) << command;
    settle();
  };
  check(R"({"action": "stop", "resource": "web"})", "crm resource stop web", {"Stop web node1>"});
  check(R"({"action": "start", "resource": "web"})", "crm resource start web", {"Start web >node1"});
  check(R"({"action": "move", "resource": "web", "lifetime": "1h"})", "crm resource move web 1h",
        {"Move web node1>node2"});
  check(R"({"action": "clear", "resource": "web"})", "crm resource clear web", {"Move web node2>node1"});
  check(R"({"action": "ban", "resource": "web", "node": "node3"})", "crm resource ban web node3", {});
  check(R"({"action": "standby", "node": "node1"})", "crm node standby node1", {"Move web node1>node2"});
  check(R"({"action": "online", "node": "node1"})", "crm node online node1", {"Move web node2>node1"});
  check(R"({"action": "maintenance", "resource": "web", "on": true})", "crm resource maintenance web on", {});
  EXPECT_EQ(row("web")["maintenance"], true);
  check(R"({"action": "undo"})", "crm configure undo", {});
  EXPECT_FALSE(row("web").contains("maintenance"));
  check(R"({"action": "maintenance", "node": "node2", "on": true})", "crm node maintenance node2", {});
  EXPECT_EQ(get("overview")["nodes"][1]["state"], "maintenance");
  check(R"({"action": "maintenance", "node": "node2", "on": false})", "crm node ready node2", {});
  EXPECT_THAT(refusal({{"action", "delete"}, {"resource", "web"}}, 422),
              AllOf(HasSubstr("is still active"), Not(HasSubstr("force"))));
  check(R"({"action": "stop", "resource": "web"})", "crm resource stop web", {"Stop web node1>"});
  check(R"({"action": "delete", "resource": "web"})", "crm configure delete web", {});
  check(R"({"action": "maintenance", "on": true})", "crm configure property maintenance-mode=true", {});
  EXPECT_EQ(get("overview")["properties"]["maintenance"], true);
  EXPECT_THAT(get("overview")["resources"], IsEmpty());
}

TEST_F(ApiTest, AFailureIsShownAndItsCleanupPreviewed) {
  crm("configure\nprimitive db Db params password=hunter22\nlocation there db 10: node2\n");
  settle({{.resource = "db", .task = "start", .node = "node2", .rc = 1}});
  for (const auto& found : cluster_.document.root().select_nodes("//lrm_rsc_op[@rc-code='1']")) {
    found.node().remove_attribute("exit-reason");
    found.node().append_attribute("exit-reason") = "login with hunter22 refused";
  }
  const Json failure = get("overview")["failures"][0];
  EXPECT_EQ(failure["reason"], "login with ****** refused");
  EXPECT_EQ(failure["fail_count"], "INFINITY");
  EXPECT_THAT(get("explanation", {{"resource", "db"}})["text"].dump(),
              HasSubstr("login with ****** refused"));
  const Json action{{"action", "cleanup"}, {"resource", "db"}};
  const Json previewed = preview(action);
  EXPECT_THAT(steps(previewed), ElementsAre(testing::MatchesRegex("Move db node.>node2")));
  EXPECT_THAT(cluster_.requests, IsEmpty());
  confirm(action, previewed);
  EXPECT_THAT(cluster_.requests, ElementsAre("cleanup db "));
  EXPECT_THAT(sent_, Not(HasSubstr("hunter22")));
}

TEST_F(ApiTest, OnlyTheIncarnationThatWasPreviewedIsFenced) {
  const Json action{{"action", "fence"}, {"node", "node1"}};
  const Json previewed = preview(action);
  EXPECT_THAT(steps(previewed), ElementsAre("Fence  node1>", "Start web >node2"));
  EXPECT_THAT(previewed["warnings"].dump(), HasSubstr("This console runs on node1"));
  confirm({{"action", "fence"}, {"node", "node2"}}, previewed, 409);
  ++cluster_.info.nodes[0].incarnation;
  confirm(action, previewed, 409);
  EXPECT_THAT(cluster_.requests, IsEmpty());
  cluster_.info.votes = 2;
  EXPECT_THAT(act(action)["warnings"].dump(), HasSubstr("will lose quorum"));
  EXPECT_THAT(cluster_.requests, ElementsAre("fence node1"));
}

TEST_F(ApiTest, ARealServerIsDrained) {
  crm("configure\nprimitive lb ocf:systole:LVS params ip=192.0.2.1 port=80 "
      "real_servers=\"10.0.0.2:80 10.0.0.3:80\"\ncommit force\n");
  EXPECT_EQ(act({{"action", "drain"}, {"server", "10.0.0.2:80"}})["command"], "crm lvs drain 10.0.0.2:80");
  EXPECT_EQ(get("lvs")["directors"][0]["services"][0]["servers"][0]["state"], "drained");
  EXPECT_THAT(refusal({{"action", "drain"}, {"server", "10.0.0.9"}}, 422), HasSubstr("No load balancer"));
  act({{"action", "undrain"}, {"server", "10.0.0.2:80"}, {"resource", "lb"}});
  EXPECT_THAT(get("overview")["lvs"][0]["drained"], IsEmpty());
}

TEST_F(ApiTest, UnrelatedActivityCausesNoConflict) {
  const Json action{{"action", "stop"}, {"resource", "web"}};
  const Json previewed = preview(action);
  crm("configure primitive other Dummy");
  settle();
  cluster_.before_commit = [this] { cluster_.document.root().attribute("num_updates") = 999; };
  confirm(action, previewed);
  const Json start{{"action", "start"}, {"resource", "web"}};
  cluster_.before_commit = [this] { crm("resource param other set fake 7"); };
  confirm(start, preview(start));
  EXPECT_THAT(shown(), AllOf(HasSubstr("fake=7"), HasSubstr("target-role=Started")));
}

TEST_F(ApiTest, AChangeOfTheSubjectOrOfTheEffectIsAConflict) {
  const Json action{{"action", "stop"}, {"resource", "web"}};
  Json previewed = preview(action);
  cluster_.before_commit = [this] { crm("resource meta web set target-role Started"); };
  confirm(action, previewed, 409);
  previewed = preview(action);
  crm("configure\nprimitive shop Dummy\ncolocation together inf: shop web\n");
  settle();
  EXPECT_THAT(confirm(action, previewed, 409).dump(), HasSubstr("different transition"));
  EXPECT_THAT(shown(), Not(HasSubstr("Stopped")));
}

TEST_F(ApiTest, AFormCreatesAndEditsAResource) {
  const std::string program = path("ocf/resource.d/heartbeat/IPaddr2");
  std::string script = cli::read_file(program).value();
  script.replace(script.find("depth=\"10\""), 10, "depth=\"0\"");
  std::ofstream(program) << script;
  const Json agent = get("agent", {{"name", "ocf:heartbeat:IPaddr2"}});
  EXPECT_EQ(item_with(agent["parameters"], "name", "ip")["required"], true);
  EXPECT_THAT(get("agents")["agents"], testing::Contains("ocf:heartbeat:IPaddr2"));
  Json create{{"action", "create"},
              {"resource", "ip"},
              {"agent", agent["name"]},
              {"operations", agent["operations"]}};
  EXPECT_THAT(refusal(create, 422), HasSubstr("ip"));
  create["parameters"] = {{"ip", "192.0.2.9"}};
  create["description"] = "it's $HOME";
  EXPECT_THAT(
      act(create)["command"].get<std::string>(),
      AllOf(testing::StartsWith("crm configure primitive ip IPaddr2 "),
            HasSubstr("description='it'\\''s $HOME'"), HasSubstr("op monitor interval=10s timeout=20s")));
  EXPECT_THAT(refusal(create, 422), HasSubstr("is in use"));

  const Json form = get("resource", {{"id", "ip"}});
  EXPECT_EQ(form["operations"], agent["operations"]);
  Json edit{{"action", "edit"}, {"resource", "ip"}, {"base", form["base"]}};
  for (const char* field : {"description", "parameters", "meta", "operations"}) edit[field] = form[field];
  EXPECT_THAT(preview(edit)["difference"], IsEmpty());
  edit["parameters"]["nic"] = "eth1";
  edit["operations"] = Json::array();
  const std::string command = act(edit)["command"];
  EXPECT_THAT(command, testing::StartsWith("crm configure load update - <<'EOF'\nprimitive ip"));
  EXPECT_THAT(crm("configure show ip"), AllOf(HasSubstr("nic=eth1"), Not(HasSubstr("op "))));
  edit["parameters"]["nic"] = "eth2";
  EXPECT_THAT(refusal(edit, 409), HasSubstr("nic was set to 'eth2' here and to 'eth1' meanwhile"));
}

TEST_F(ApiTest, AFormKeepsWhatItDoesNotShow) {
  crm("configure\nprimitive r Dummy params rule #uname eq node2 fake=special params fake=usual "
      "op monitor interval=10s OCF_CHECK_LEVEL=10\ngroup g r\n");
  const Json form = get("resource", {{"id", "r"}});
  EXPECT_EQ(form["complete"], false);
  act({{"action", "edit"},
       {"resource", "r"},
       {"base", get("configuration")["base"]},
       {"parameters", {{"fake", "new"}}},
       {"operations", Json::parse(R"([{"name": "monitor", "interval": "30s"}])")}});
  act({{"action", "edit"},
       {"resource", "g"},
       {"base", get("resource", {{"id", "g"}})["base"]},
       {"meta", {{"priority", "3"}}}});
  EXPECT_THAT(shown(), AllOf(HasSubstr("fake=special"), HasSubstr("fake=new"), HasSubstr("interval=30s"),
                             HasSubstr("OCF_CHECK_LEVEL=10"), HasSubstr("group g r"), HasSubstr("priority=3"),
                             HasSubstr("primitive web")));
}

TEST_F(ApiTest, ValuesStayText) {
  int count = 0;
  for (const char* value :
       {"a\nproperty stop-all-resources=true", "x\" meta target-role=Stopped \"", "'; erase #", "\\",
        "<script>&amp;", "\u201cquoted\u201d \u2013 dash", " lead\ttab ", "", "a \\\nb"}) {
    const std::string id = fmt::format("r{}", ++count);
    const Json previewed =
        act({{"action", "create"}, {"resource", id}, {"agent", "Dummy"}, {"parameters", {{"fake", value}}}});
    EXPECT_EQ(previewed["difference"].size(), 1U) << value;
    const Json form = get("resource", {{"id", id}});
    EXPECT_EQ(form["parameters"], (Json{{"fake", value}}));
    EXPECT_THAT(form["meta"], IsEmpty());
  }
  const Json opened = get("configuration");
  EXPECT_THAT(preview({{"action", "text"}, {"base", opened["base"]}, {"text", opened["text"]}})["difference"],
              IsEmpty());
}

TEST_F(ApiTest, TextHoldsDefinitionsAndNoCommands) {
  const Json opened = get("configuration");
  for (const std::string& line :
       {"save " + path("written"), "load update " + path("other"), "filter \"touch " + path("written") + "\"",
        std::string("erase"), std::string("up\nnode fence node2")})
    EXPECT_THAT(refusal(text_edit(opened, "primitive web", line + "\nprimitive web"), 422),
                HasSubstr("line 4"));
  EXPECT_FALSE(std::filesystem::exists(path("written")));
  EXPECT_THAT(cluster_.requests, IsEmpty());
}

TEST_F(ApiTest, ATextEditKeepsTheChangesOfOthersOrConflicts) {
  crm("configure property add-advised-monitors=false\n");
  crm("configure\nprimitive a Dummy params fake=a\nprimitive b Dummy\nprimitive c Dummy\n");
  const Json opened = get("configuration");
  crm("resource param a set fake theirs\nconfigure\ndelete b\nprimitive new Dummy\nproperty batch-limit=4\n");
  EXPECT_THAT(refusal(text_edit(opened, "fake=a", "fake=mine"), 409),
              HasSubstr("primitive:a: fake was set to 'mine' here and to 'theirs' meanwhile"));
  EXPECT_THAT(refusal(text_edit(opened, "primitive b Dummy", "primitive b Dummy meta priority=1"), 409),
              HasSubstr("deleted or moved meanwhile"));
  refusal(text_edit(opened, "primitive c Dummy", "primitive new Dummy meta priority=1"), 409);
  refusal(text_edit(opened, "primitive c Dummy", "property batch-limit=2"), 409);
  act(text_edit(opened, "primitive c Dummy", "primitive d Dummy"));
  EXPECT_THAT(shown(),
              AllOf(HasSubstr("fake=theirs"), HasSubstr("primitive new"), HasSubstr("batch-limit=4"),
                    HasSubstr("primitive d"), Not(HasSubstr("primitive b")), Not(HasSubstr("primitive c"))));
}

TEST_F(ApiTest, AFormChangesAnAgentsStateButUndoAndAWholeTextDoNot) {
  crm("configure primitive db Dummy\nnode standby node3\n");
  cluster_.agent = "db";
  crm("node attribute node2 set copy stale\n");
  cluster_.agent.reset();
  const Json pasted = text_edit(get("configuration"), "copy=stale", "copy=good rack=7");
  EXPECT_THAT(preview(pasted)["warnings"].dump(),
              HasSubstr("attribute copy of node node2 stays as it is now"));
  act(pasted);
  EXPECT_THAT(shown(), HasSubstr("copy=stale rack=7"));
  act({{"action", "undo"}});
  act({{"action", "undo"}});
  EXPECT_THAT(shown(), AllOf(HasSubstr("copy=stale"), Not(HasSubstr("standby"))));
  act({{"action", "attributes"}, {"node", "node2"}, {"values", {{"copy", "repaired"}}}});
  EXPECT_THAT(shown(), HasSubstr("copy=repaired"));
}

TEST_F(ApiTest, TheCommandOfATextEditMakesTheSameChange) {
  crm("configure\nprimitive a Dummy description=\"it's $HOME\"\nprimitive b Dummy\ngroup g a b\n"
      "primitive c Dummy\nclone cc c\norder o Mandatory: cc g\nrsc_defaults priority=1 "
      "resource-stickiness=2\n"
      "property batch-limit=4\nup\nnode attribute node2 set site east\n");
  const cib::Document original = cluster_.document.clone();
  for (const auto& [old, with, verb] : std::vector<std::array<std::string, 3>>{
           {"priority=1", "priority=3", "load"},
           {"batch-limit=4", "batch-limit=5 migration-limit=2", "load"},
           {"priority=1", "", "filter"},
           {"batch-limit=4", "migration-limit=2", "filter"},
           {"site=east", "rack=1", "filter"},
           {"group g a b\n", "", "filter"},
           {"clone cc c\n", "primitive n Dummy description=\"it's $HOME\"\n", "filter"},
           {"order o Mandatory: cc g\n", "", "delete"}}) {
    const std::string command = act(text_edit(get("configuration"), old, with))["command"];
    const std::string by_web = shown();
    cluster_.document = original.clone();
    EXPECT_THAT(command, testing::StartsWith("crm configure " + verb));
    run_in_shell(command);
    EXPECT_EQ(shown(), by_web) << command;
    cluster_.document = original.clone();
  }
}

TEST_F(ApiTest, NoCommandIsOfferedThatWouldAlsoDeleteANamesake) {
  crm("configure primitive node2 Dummy\nnode attribute node2 set site east\n");
  EXPECT_THAT(preview(text_edit(get("configuration"), "site=east", "rack=1"))["command"].get<std::string>(),
              testing::EndsWith("editor:\ncrm configure edit"));
}

TEST_F(ApiTest, AFormNamesWhatItInherits) {
  crm("configure\nrsc_template base Db params host=a password=hunter22\nprimitive db @base\n"
      "group g db params host=b url=u\n");
  const Json form = get("resource", {{"id", "db"}});
  EXPECT_EQ(form["template"], "base");
  EXPECT_EQ(form["inherited"], Json::parse(R"({"host": {"value": "a", "from": "base"},
      "password": {"value": "******", "from": "base"}, "url": {"value": "u", "from": "g"}})"));
}

TEST_F(ApiTest, APreviewWarnsAUserWhoLocksThemselvesOut) {
  crm("configure\nrole admin write cib\nrole viewer read cib\nacl_target eve admin\nacl_target bob admin\n");
  user_ = "eve";
  const auto warnings = [&](const char* old, const char* with) {
    return preview(text_edit(get("configuration"), old, with))["warnings"].dump();
  };
  EXPECT_EQ(warnings("acl_target eve", "acl_target ann"), "[]");
  crm("configure property enable-acl=true");
  EXPECT_THAT(warnings("acl_target eve", "acl_target ann"), HasSubstr("eve will no longer be able to see"));
  EXPECT_THAT(warnings("write xpath", "read xpath"), HasSubstr("able to change anything"));
  EXPECT_EQ(warnings("acl_target bob", "acl_target ann"), "[]");
}

TEST_F(ApiTest, PasswordsAreMaskedAndSurviveEdits) {
  crm("configure\nprimitive db Db params host=a password=hunter22 url=\"pg://u:hunter33@h/d\"\n"
      "primitive two Db params rule #uname eq node1 password=hunter44 params password=hunter55\n"
      "alert hook /bin/true to \"https://example.org/hunter66\"\n");
  const Json form = get("resource", {{"id", "db"}});
  EXPECT_EQ(form["parameters"], (Json{{"host", "a"}, {"password", "******"}, {"url", "pg://u:******@h/d"}}));
  Json edit{
      {"action", "edit"}, {"resource", "db"}, {"base", form["base"]}, {"parameters", form["parameters"]}};
  edit["parameters"]["host"] = "b";
  act(edit);
  const Json opened = get("configuration");
  act(text_edit(opened, "host=b", "host=c"));
  EXPECT_THAT(shown(), AllOf(HasSubstr("host=c"), HasSubstr("password=hunter22"), HasSubstr("u:hunter33@"),
                             HasSubstr("node1 password=hunter44"), HasSubstr("password=hunter55"),
                             HasSubstr("hunter66")));
  EXPECT_THAT(refusal(text_edit(get("configuration"), "//u:", "//v:"), 422), HasSubstr("type it in"));
  EXPECT_THAT(refusal(text_edit(get("configuration"), "eq node1", "eq node2"), 422), HasSubstr("type it in"));

  edit["base"] = get("resource", {{"id", "db"}})["base"];
  edit["parameters"]["password"] = "hunter77";
  EXPECT_EQ(preview(edit)["difference"][0]["change"], "changed");
  EXPECT_THAT(preview(edit)["command"].get<std::string>(),
              testing::StartsWith("# First replace each ******"));
  crm("resource param db set password hunter88");
  refusal(edit, 409);
  preview({{"action", "undo"}});
  act({{"action", "create"}, {"resource", "n"}, {"agent", "Db"}, {"parameters", {{"password", "hunter99"}}}});
  EXPECT_THAT(shown(), HasSubstr("hunter99"));
  EXPECT_THAT(sent_, Not(HasSubstr("hunter")));
}

TEST_F(ApiTest, AclsApplyAtThePreview) {
  crm("configure\nprimitive db Dummy\nrole viewer read cib\nrole operator read cib write ref:web\n"
      "acl_target bob viewer\nacl_target eve operator\nproperty enable-acl=true\n");
  const Json stop{{"action", "stop"}, {"resource", "web"}};
  const Json by_root = preview(stop);
  user_ = "bob";
  EXPECT_EQ(get("overview")["user"]["read_only"], true);
  EXPECT_THAT(refusal(stop, 403), HasSubstr("bob may not change any part"));
  refusal({{"action", "fence"}, {"node", "node2"}}, 403);
  confirm(stop, by_root, 403);
  user_ = "eve";
  EXPECT_EQ(get("overview")["user"]["read_only"], false);
  refusal({{"action", "stop"}, {"resource", "db"}}, 403);
  act(stop);
  EXPECT_THAT(cluster_.journal.back().version.author, testing::StartsWith("eve@"));
}

TEST_F(ApiTest, MalformedRequestsAreRefused) {
  const std::string before = cluster_.document.serialize();
  for (const std::string& body : std::vector<std::string>{
           "", "[]", "{", std::string(100'000, '['), R"({"action": "erase"})", R"({"action": 1})",
           R"({"action": "stop"})", R"({"action": "stop", "resource": ["web"]})",
           R"({"action": "stop", "resource": "web", "extra": 1})",
           R"({"action": "stop", "resource": "web db"})", R"({"action": "stop", "resource": ""})",
           R"({"action": "standby", "node": "--all"})", R"({"action": "cleanup", "node": "node1"})",
           R"({"action": "maintenance", "on": "yes"})", R"({"action": "undo", "version": "--dry-run"})",
           R"({"action": "create", "resource": "x", "agent": "Dummy", "parameters": {"fake": "a\u0000b"}})",
           R"({"action": "create", "resource": "x", "agent": "Dummy", "operations": [1]})",
           R"({"action": "create", "resource": "x", "agent": "ocf:..:../x"})",
           R"({"action": "text", "text": ""})"})
    for (const char* step : {"/api/v1/preview", "/api/v1/confirm"})
      call({.method = "POST", .path = step, .body = body}, 400);
  EXPECT_THAT(refusal({{"action", "stop"}, {"resource", "wbe"}}, 422), HasSubstr("did you mean"));
  refusal({{"action", "standby"}, {"node", "reboot"}}, 422);
  refusal({{"action", "move"}, {"resource", "web"}, {"lifetime", "force"}}, 422);
  get("resource", {}, 400);
  get("resource", {{"id", "none"}}, 404);
  get("explanation", {{"resource", "none"}}, 404);
  get("constraints", {{"resource", "web"}, {"depth", "9"}}, 400);
  get("agent", {{"name", "ocf:heartbeat:../../x"}}, 400);
  get("agent", {{"name", "ocf:heartbeat:None"}}, 404);
  EXPECT_EQ(cluster_.document.serialize(), before);
}

TEST_F(ApiTest, ExplanationAndSingleFailures) {
  crm("configure\nlocation not2 web -inf: node2\nlocation not3 web -inf: node3\n");
  const Json instance = get("explanation", {{"resource", "web"}})["instances"][0];
  EXPECT_EQ(instance["to"], "node1");
  const Json node = item_with(instance["nodes"], "name", "node2");
  EXPECT_EQ(node["score"], "-INFINITY");
  EXPECT_EQ(node["reasons"][0]["id"], "not2");
  EXPECT_THAT(node["ways"].dump(), HasSubstr("crm configure delete not2"));
  const Json survey = get("whatif");
  EXPECT_EQ(item_with(survey["casualties"], "name", "node1")["lost"], Json{"web"});
  EXPECT_EQ(survey["harmless"].size(), 2U);
  EXPECT_EQ(survey["running"], 1);
  crm("resource stop web");
  EXPECT_EQ(get("whatif")["running"], 0);
}

TEST_F(ApiTest, AnExplanationHasTheNodesStateAndKeepsPromotionApart) {
  crm("configure\nprimitive db Dummy\nclone dbs db meta promotable=true\n"
      "location lead dbs role=Promoted 70: node1\nup\nnode standby node3\n");
  const Json instance = item_with(get("explanation", {{"resource", "dbs"}})["instances"], "to", "node1");
  EXPECT_EQ(item_with(instance["nodes"], "name", "node3")["why"], Json{"the node is in standby"});
  const Json chosen = item_with(instance["nodes"], "name", "node1");
  EXPECT_THAT(chosen["why"].dump(), Not(HasSubstr("lead")));
  EXPECT_EQ(item_with(chosen["reasons"], "id", "lead")["promotion"], true);
  EXPECT_THAT(instance["promotion"]["why"].dump(), HasSubstr("lead counts +70"));
  EXPECT_THAT(
      get("explanation", {{"resource", "dbs"}})["text"].get<std::string>(),
      HasSubstr(fmt::format("promoted on node1 (score {})", instance["promotion"].value("score", ""))));
}

TEST_F(ApiTest, TheConstraintGraphReachesAsFarAsAsked) {
  crm("configure\nprimitive a Dummy\nprimitive b Dummy\nprimitive c Dummy\nprimitive d Dummy\nprimitive far "
      "Dummy\n"
      "group g a b\ncolocation with-g inf: web g\norder chain Mandatory: d c g\nlocation also far 5: "
      "node1\n");
  const auto edges = [&](const char* depth) {
    std::vector<std::string> list;
    const Json graph = get("constraints", {{"resource", "web"}, {"depth", depth}});
    for (const Json& edge : graph["edges"])
      list.push_back(
          fmt::format("{} {} {}", edge.value("from", ""), edge.value("label", ""), edge.value("to", "")));
    return list;
  };
  EXPECT_THAT(edges("1"), testing::UnorderedElementsAre(
                              "resource:web prefers node:node1", "resource:web always with resource:g",
                              "resource:g contains resource:a", "resource:g contains resource:b"));
  EXPECT_THAT(edges("2"),
              AllOf(testing::SizeIs(5), testing::Contains("resource:c starts before resource:g")));
  EXPECT_THAT(edges("5"),
              AllOf(testing::SizeIs(6), testing::Contains("resource:d starts before resource:c")));
}

TEST_F(ApiTest, AStoppedDeviceIsNotShownAsWorkingFencing) {
  crm("configure\nprimitive pdu stonith:x params pcmk_host_list=node1,node2,node3\nproperty "
      "stonith-enabled=true\ncommit force\n");
  settle();
  EXPECT_EQ(get("overview")["properties"]["can_fence"], true);
  EXPECT_THAT(act({{"action", "stop"}, {"resource", "pdu"}})["warnings"].dump(),
              HasSubstr("no device can fence node3"));
  EXPECT_EQ(get("overview")["properties"]["can_fence"], false);
  EXPECT_THAT(get("overview")["warnings"].dump(), HasSubstr("device pdu is stopped"));
  for (const char* route : {"overview", "health"})
    EXPECT_EQ(item_with(get(route)["findings"], "kind", "unfenceable")["remedy"], "crm resource start pdu");
}

}  // namespace
}  // namespace systole::web
