#include "admin/language/words.h"
#include "admin/operations/change.h"
#include "web/testing/api_test_support.h"

namespace systole::web {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr std::string_view kStandby =
    R"(<transient_attributes id="t"><instance_attributes id="s"><nvpair id="p" name="standby" value="on"/>)"
    "</instance_attributes></transient_attributes>";

class EditsTest : public ApiTest {
 protected:
  Json form(const std::string& id) {
    const Json opened = get("resource", {{"id", id}});
    Json edit{{"action", "edit"}, {"resource", id}};
    for (const char* part : {"base", "parameters", "meta", "operations"}) edit[part] = opened[part];
    return edit;
  }
  static Json won_by(Json action, const char* winner) {
    action["conflicts"] = winner;
    return action;
  }
  std::string line(const std::string& id) {
    return crm::join(crm::split_words(crm::logical_lines(crm("configure show " + id)).at(0).text).value(),
                     " ");
  }
  std::string warnings(const Json& action) { return preview(action)["warnings"].dump(); }
};

TEST_F(EditsTest, AFormKeepsWhatOthersChangedInTheSameResource) {
  crm("configure primitive r Dummy params fake=1 op monitor interval=10s op stop timeout=20s");
  Json edit = form("r");
  edit["operations"][0]["interval"] = "30s";
  edit["meta"]["priority"] = "2";
  crm("configure\nset r.stop.timeout 90s\nset r.monitor.timeout 40s\ncommit\nup\nresource stop r\n");
  EXPECT_THAT(act(edit)["warnings"].dump(), HasSubstr("That change stays"));
  EXPECT_THAT(line("r"),
              AllOf(HasSubstr("op monitor interval=30s timeout=40s op stop interval=0s timeout=90s"),
                    HasSubstr("target-role=Stopped"), HasSubstr("priority=2")));
}

TEST_F(EditsTest, TheWinnerOfAConflictKeepsTheOtherSidesRemainingChanges) {
  for (const char* winner : {"mine", "theirs"}) {
    crm(fmt::format("configure primitive {} Db params host=a", winner));
    Json edit = form(winner);
    edit["parameters"] = {{"host", "mine"}, {"url", "added"}};
    crm(fmt::format("resource param {0} set host theirs\nresource meta {0} set priority 3\n", winner));
    refusal(edit, 409);
    act(won_by(edit, winner));
    EXPECT_THAT(line(winner),
                AllOf(HasSubstr(fmt::format("host={} url=added", winner)), HasSubstr("priority=3")));
  }
}

TEST_F(EditsTest, NumberedPartsAreNotMergedByPosition) {
  crm("configure\nprimitive a stonith:fence_test params command=true\nprimitive b stonith:fence_test params "
      "command=true\nfencing_topology node2: a node3: a\ncommit force\n");
  const Json edit = text_edit(get("configuration"), "node2: a", "node1: a node2: a");
  crm("configure\nfencing_topology node2: b node3: a\ncommit force\n");
  EXPECT_THAT(refusal(edit, 409), HasSubstr("count as one value"));
  crm("configure location l web rule 100: #uname eq node1 rule 50: #uname eq node2");
  const Json swapped = text_edit(get("configuration"), "node1 \\\n\trule 50: #uname eq node2",
                                 "node2 rule 50: #uname eq node1");
  crm("configure\ndelete l\nlocation l web rule -inf: #uname eq node1 rule 50: #uname eq node2\ncommit\n");
  refusal(swapped, 409);
}

TEST_F(EditsTest, ANewSetConflictsWithNoChangeOfAnOperation) {
  const Json edit =
      text_edit(get("configuration"), "params fake=1", "params rule #uname eq node2 fake=2 params fake=1");
  crm("configure set web.monitor.timeout 90s");
  act(edit);
  EXPECT_THAT(line("web"), AllOf(HasSubstr("fake=2 params fake=1"), HasSubstr("timeout=90s")));
}

TEST_F(EditsTest, TheCheckLevelOfAMonitorIsMergedWithItsInterval) {
  crm("configure primitive r Dummy op monitor interval=60s OCF_CHECK_LEVEL=20");
  Json edit = form("r");
  edit["operations"][0]["interval"] = "90s";
  act(text_edit(get("configuration"), "LEVEL=20", "LEVEL=10"));
  act(edit);
  EXPECT_THAT(line("r"), testing::EndsWith("op monitor interval=90s op_params OCF_CHECK_LEVEL=10"));
}

TEST_F(EditsTest, SeveralLinesOfPropertiesAreMergedAsOne) {
  crm("configure property batch-limit=4");
  const Json edit =
      text_edit(get("configuration"), "batch-limit=4", "batch-limit=5\nproperty migration-limit=2");
  crm("configure property no-quorum-policy=freeze");
  act(edit);
  EXPECT_THAT(shown(),
              AllOf(HasSubstr("batch-limit=5"), HasSubstr("migration-limit=2"), HasSubstr("=freeze")));
}

TEST_F(EditsTest, TheFormsOfAConstraintAndOfAGroupKeepWhatOthersChanged) {
  crm("configure\nprimitive a Dummy\nprimitive b Dummy\nprimitive x Dummy\ngroup g a b\n");
  const Json members{
      {"action", "members"}, {"resource", "g"}, {"members", {"b", "a"}}, {"before", Json::array({"a", "b"})}};
  Json home = item_with(get("settings")["constraints"], "id", "home")["fields"];
  home.update({{"before", home}, {"action", "location"}, {"replace", true}, {"score", "20"}});
  crm("configure\nmodgroup g add x\nset home.node node2\n");
  act(members);
  act(home);
  EXPECT_THAT(shown(), AllOf(HasSubstr("group g b a x"), HasSubstr("location home web 20: node2")));
  home["score"] = "30";
  EXPECT_THAT(refusal(home, 409), HasSubstr("score was set to '30' here and to '20' meanwhile"));
  act(won_by(home, "mine"));
  EXPECT_THAT(shown(), HasSubstr("location home web 30: node2"));
  crm("configure delete home");
  refusal(won_by(home, "theirs"), 409);
}

TEST_F(EditsTest, ADeletionEndsIfSomeoneStartsTheResourceDuringItsStop) {
  crm("resource start web");
  const auto deleted = crm::AfterStop{{"web"}}.carry_out(*cluster_.session("root"));
  ASSERT_FALSE(deleted);
  EXPECT_EQ(deleted.error().message, "web was not deleted: someone has started it meanwhile");
}

TEST_F(EditsTest, TheRestartOfAPrimaryDoesNotPromiseItsNode) {
  cluster_.name_releases();
  crm("configure\nprimitive db Dummy\nclone dbs db meta promotable=true\nlocation p dbs role=Promoted 5: "
      "node2\n"
      "commit force\nup\nnode attribute node2 set master-db 10\n");
  settle();
  EXPECT_THAT(preview({{"action", "restart"}, {"resource", "dbs"}})["assumptions"].dump(),
              HasSubstr("same promotion scores"));
}

TEST_F(EditsTest, TwoValuesForOnePropertyConflict) {
  const Json edit{{"action", "properties"},
                  {"values", {{"batch-limit", "5"}, {"migration-limit", "2"}}},
                  {"before", get("settings")["properties"]["values"]}};
  crm("configure property batch-limit=4");
  EXPECT_THAT(refusal(edit, 409), HasSubstr("batch-limit was set to '5' here and to '4' meanwhile"));
  act(won_by(edit, "theirs"));
  EXPECT_THAT(shown(), AllOf(HasSubstr("batch-limit=4"), HasSubstr("migration-limit=2")));
}

TEST_F(EditsTest, AnOperationKeepsItsHiddenPartsAndGivesThemToNoOther) {
  crm("configure primitive r Dummy op monitor interval=10s op monitor interval=60s OCF_CHECK_LEVEL=20");
  Json edit = form("r");
  edit["operations"][1]["interval"] = "90s";
  EXPECT_THAT(preview(edit)["difference"][0]["after"].get<std::string>(),
              HasSubstr("90s op_params OCF_CHECK_LEVEL=20"));
  edit["operations"][1]["replaces"] = "";
  EXPECT_THAT(preview(edit)["difference"][0]["after"].get<std::string>(), Not(HasSubstr("OCF_CHECK_LEVEL")));
  edit["operations"][1]["replaces"] = "2";
  refusal(edit, 422);
}

TEST_F(EditsTest, NoPartOfAMaskBecomesAValue) {
  crm("configure primitive db Db params password=hunter22 host=\"PORT=1 DB_PASSWORD=hunter33 "
      "TOKEN=hunter44\"");
  for (const char* typed : {"*****8", "******8", "8******", "*****", "*******", "**"}) {
    Json edit = form("db");
    edit["parameters"]["password"] = typed;
    EXPECT_THAT(refusal(edit, 422), HasSubstr("type it in")) << typed;
  }
  for (const char* typed :
       {"DB_PASSWORD=*****", "DB_PASSWORD=******8", "SHOWN=******", "DB_PASSWORD=****** TOKEN=****"}) {
    Json edit = form("db");
    edit["parameters"]["host"] = typed;
    EXPECT_THAT(refusal(edit, 422), HasSubstr("type it in")) << typed;
  }
  EXPECT_THAT(refusal(text_edit(get("configuration"), "primitive db", "primitive renamed"), 422),
              HasSubstr("line "));
  Json edit = form("db");
  edit["parameters"]["host"] = "TOKEN=****** PORT=2 DB_PASSWORD=******";
  EXPECT_EQ(act(edit)["difference"][0]["password_changes"], false);
  EXPECT_THAT(shown(), HasSubstr("TOKEN=hunter44 PORT=2 DB_PASSWORD=hunter33"));
  edit = form("db");
  edit["parameters"]["host"] = "TOKEN=****** DB_PASSWORD=hunter55";
  act(edit);
  EXPECT_THAT(shown(), HasSubstr("TOKEN=hunter44 DB_PASSWORD=hunter55"));
  EXPECT_THAT(sent_, Not(HasSubstr("hunter")));
}

TEST_F(EditsTest, APasswordThatSomeoneElseHasChangedStaysOrConflicts) {
  crm("configure primitive db Db params host=a password=hunter22");
  Json edit = form("db");
  edit["parameters"]["host"] = "b";
  crm("resource param db set password hunter33");
  act(edit);
  EXPECT_THAT(line("db"), HasSubstr("host=b password=hunter33"));
  edit["parameters"]["password"] = "hunter44";
  refusal(edit, 409);
  EXPECT_THAT(preview(won_by(edit, "theirs"))["difference"], testing::IsEmpty());
  EXPECT_EQ(act(won_by(edit, "mine"))["difference"][0]["password_changes"], true);
  EXPECT_THAT(line("db"), HasSubstr("password=hunter44"));
  EXPECT_THAT(sent_, Not(HasSubstr("hunter")));
}

TEST_F(EditsTest, ACommentAtTheEndIsStored) {
  const Json opened = get("configuration", {{"id", "home"}});
  act(text_edit(opened, "node1\n", "node1\n# Until the new disk arrives\n"));
  EXPECT_THAT(shown(), HasSubstr("# Until the new disk arrives\nlocation home"));
}

TEST_F(EditsTest, APreviewNamesEachProtectionThatEnds) {
  crm("configure\nproperty enable-acl=true\nprimitive a Dummy\ncolocation with inf: a web\n");
  const auto set = [&](const char* name, const char* value) {
    return warnings({{"action", "properties"}, {"values", {{name, value}}}});
  };
  EXPECT_THAT(set("enable-acl", ""), HasSubstr("switches access control off"));
  EXPECT_THAT(set("no-quorum-policy", "ignore"), HasSubstr("without quorum"));
  EXPECT_EQ(set("no-quorum-policy", "freeze"), "[]");
  crm("resource meta web set health-check tcp://127.0.0.1:9");
  Json edit = form("web");
  edit["operations"] = Json::array();
  edit["meta"] = Json::object();
  EXPECT_THAT(warnings(edit),
              AllOf(HasSubstr("the last monitor of web"), HasSubstr("the health check of web")));
  EXPECT_THAT(
      warnings(
          {{"action", "colocation"}, {"id", "apart"}, {"resource", "web"}, {"with", "a"}, {"score", "-inf"}}),
      HasSubstr("but with demands the opposite"));
}

// Only the status changes, as in a failover.
TEST_F(EditsTest, AConfirmationDisruptsNothingThatItsPreviewDidNotShow) {
  crm("configure location next web 5: node2");
  settle();
  const Json standby{{"action", "standby"}, {"node", "node2"}};
  const Json harmless = preview(standby);
  cluster_.document.root()
      .select_node("status/node_state[@uname='node1']")
      .node()
      .append_buffer(kStandby.data(), kStandby.size());
  settle();
  EXPECT_THAT(confirm(standby, harmless, 409).dump(), HasSubstr("different transition"));
  act(standby);
}

TEST_F(EditsTest, APreviewOfAStartDoesNotCoverAMove) {
  crm("configure\nlocation never web -inf: node3\nup\nnode standby node1\n");
  pugi::xml_node state = cluster_.document.root().select_node("status/node_state[@uname='node2']").node();
  state.append_buffer(kStandby.data(), kStandby.size());
  settle();
  const Json online{{"action", "online"}, {"node", "node1"}};
  const Json starts = preview(online);
  EXPECT_THAT(steps(starts), testing::ElementsAre("Start web >node1"));
  cluster_.document.root().select_node("//nvpair[@id='p']").node().attribute("value") = "off";
  settle();
  confirm(online, starts, 409);
}

}  // namespace
}  // namespace systole::web
