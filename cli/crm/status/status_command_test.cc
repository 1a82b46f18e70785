// `crm status` with a name, the JSON of the commands that show the state, and what `crm -w` waits for.
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "cib/reading/nodes.h"
#include "cli/crm/support/waiting.h"
#include "cli/crm/testing/cluster_test_support.h"

namespace systole::crm {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class StatusCommand : public ClusterShellTest {
 protected:
  void SetUp() override {
    ClusterShellTest::SetUp();
    crm("configure\n"
        "primitive web Dummy op monitor interval=10s on-fail=ignore\nlocation l1 web inf: node1\n"
        "primitive ip Dummy\nprimitive app Dummy\ngroup shop ip app\nlocation l2 shop inf: node2\n"
        "primitive tick Dummy meta target-role=Stopped\n"
        "primitive copy Dummy\nclone copies copy meta clone-max=1\nlocation l3 copies inf: node3\n"
        "tag front: web tick\n");
    settle();
  }

  // Which of the primitives a command names.
  Words named_by(const std::string& line) {
    const std::string text = crm(line);
    Words names{"web", "ip", "app", "tick", "copy"};
    std::erase_if(names, [&](const std::string& name) {
      return !text.contains("* " + name + "\t") && !text.contains("[" + name + "]");
    });
    return names;
  }
  nlohmann::json json_of(const std::string& line, const std::string& user = "root") {
    return nlohmann::json::parse(crm(line + " --output-as=json", 0, user));
  }
  void record(const char* node, const char* resource, const char* operation, int status, int code) {
    const pugi::xml_node op =
        cib::node_state(cluster_.document, node)
            .select_node(
                fmt::format(".//lrm_resource[@id='{}']/*[@operation='{}']", resource, operation).c_str())
            .node();
    ASSERT_TRUE(op);
    op.attribute("op-status") = status;
    op.attribute("rc-code") = code;
    op.attribute("transition-magic") =
        fmt::format("{}:{};{}", status, code, op.attribute("transition-key").value()).c_str();
  }
};

TEST_F(StatusCommand, ANameSelectsItsResourcesOrItsNode) {
  EXPECT_THAT(named_by("status"), ElementsAre("web", "ip", "app", "tick", "copy"));
  EXPECT_THAT(named_by("status web"), ElementsAre("web"));
  EXPECT_THAT(named_by("status shop"), ElementsAre("ip", "app"));
  EXPECT_THAT(named_by("status app failcounts"), ElementsAre("app"));
  EXPECT_THAT(named_by("status copies"), ElementsAre("copy"));
  EXPECT_THAT(named_by("status front"), ElementsAre("web", "tick"));
  EXPECT_THAT(named_by("status NODE2"), ElementsAre("ip", "app"));
  EXPECT_THAT(named_by("status front node2"), ElementsAre("tick"));
}

TEST_F(StatusCommand, AnOptionGoesBeforeANameAndANameBeforeAnAbbreviation) {
  EXPECT_THAT(named_by("status tick"), ElementsAre("tick"));
  EXPECT_EQ(crm("status ticke"), crm("status tickets"));
  EXPECT_EQ(crm("status f"), crm("status full"));
  crm("configure primitive inactive Dummy");
  EXPECT_THAT(named_by("status inactive"), ElementsAre("web", "ip", "app", "tick", "copy"));
}

TEST_F(StatusCommand, WhatCannotBeShownIsRefused) {
  EXPECT_THAT(crm("status shopp", 1), AllOf(HasSubstr("shopp does not exist"), HasSubstr("mean shop")));
  EXPECT_THAT(crm("status web shop", 1), HasSubstr("not both web and shop"));
  EXPECT_THAT(crm("status web simple", 1), HasSubstr("whole cluster"));
  EXPECT_THAT(crm("status xml --output-as=json", 1), HasSubstr("another format"));
  EXPECT_THAT(crm("resource locate web shopp --output-as=json", 1), Not(HasSubstr("{")));
}

TEST_F(StatusCommand, NamesAndOptionsAreCompleted) {
  cli::Context c = cluster_context();
  Shell shell(c);
  EXPECT_THAT(shell.complete("status f").candidates, ElementsAre("failcounts", "front", "full"));
  EXPECT_THAT(shell.complete("status shop nod").candidates, ElementsAre("node1", "node2", "node3"));
  EXPECT_THAT(shell.complete("status sh").candidates, ElementsAre("shop"));
  EXPECT_THAT(shell.complete("status l").candidates, ElementsAre());
}

TEST_F(StatusCommand, JsonHasTheVerdictAndXmlHasNot) {
  const auto web = [&] { return json_of("status web")["resources"][0]["resource"][0]; };
  EXPECT_EQ(json_of("status"), nlohmann::json::parse(crm("status json")));
  EXPECT_EQ(web()["state"], "working");
  record("node1", "web", "monitor", 0, 7);
  EXPECT_EQ(web()["failed"], false) << "the failure is ignored";
  EXPECT_EQ(web()["state"], "failed");
  EXPECT_EQ(web()["node"][0]["state"], "failed");
  EXPECT_EQ(json_of("resource locate web")["resources"][0]["instances"][0]["state"], "failed");
  EXPECT_THAT(crm("status web xml"), AllOf(Not(HasSubstr("is_primary")), Not(HasSubstr("state=\"failed"))));
}

TEST_F(StatusCommand, LocateListsEachInstanceAsJson) {
  record("node2", "app", "start", -1, 193);
  EXPECT_EQ(json_of("resource locate shop tick copy"), nlohmann::json::parse(R"({"resources": [
    {"id": "shop", "nodes": ["node2"], "instances": [
      {"resource": "ip", "node": "node2", "state": "working", "is_primary": false},
      {"resource": "app", "node": "node2", "state": "starting", "is_primary": false}]},
    {"id": "tick", "nodes": [], "instances": [
      {"resource": "tick", "node": null, "state": "stopped", "is_primary": false}]},
    {"id": "copy", "nodes": ["node3"], "instances": [
      {"resource": "copy", "node": "node3", "state": "working", "is_primary": false}]}]})"));
  EXPECT_EQ(json_of("resource status"), json_of("resource locate"));
  EXPECT_EQ(json_of("resource status front"), json_of("resource locate web tick"));
}

TEST_F(StatusCommand, AclsHideAResourceFromNamesAndFromJson) {
  crm("configure\nrole most deny ref:tick read cib\nacl_target bob most\nproperty enable-acl=true\n");
  EXPECT_THAT(crm("status tickk", 1, "bob"), Not(HasSubstr("mean tick?")));
  EXPECT_THAT(json_of("resource status", "bob").dump(), AllOf(HasSubstr("web"), Not(HasSubstr("tick"))));
  EXPECT_THAT(json_of("status", "bob")["resources"].dump(), AllOf(HasSubstr("web"), Not(HasSubstr("tick"))));
}

TEST_F(StatusCommand, TheHistorysLogIsJsonToo) {
  crm("resource start tick");
  const cli::JournalVersion& newest = cluster_.journal.back().version;
  const nlohmann::json expected{{"version", newest.version},
                                {"entry", newest.entry},
                                {"time", 1'790'000'000},
                                {"user", "root"},
                                {"author", "root@node1 via crm resource start"},
                                {"note", ""},
                                {"journal", ""},
                                {"lost", false},
                                {"login", ""},
                                {"objects", {"primitive:tick"}}};
  EXPECT_EQ(json_of("history log 1")["versions"], nlohmann::json::array({expected}));
  EXPECT_EQ(json_of("history show")["versions"].size(), cluster_.journal.size());
}

class WaitReports : public StatusCommand {
 protected:
  // Each wait ends with a timeout after the next of these steps. After the last, the cluster is idle.
  struct BusySession : FakeClusterSession {
    explicit BusySession(WaitReports& owner) : FakeClusterSession(owner.cluster_, "root"), test(owner) {}
    Result<void> wait_idle(Duration) override {
      if (test.steps_.empty()) return {};
      test.steps_.front()();
      test.steps_.erase(test.steps_.begin());
      return fail(Errc::kTimeout, "busy");
    }
    WaitReports& test;
  };
  struct ErrorsApart : FakeConsole {
    void err(std::string_view text) override { errors += text; }
    std::string errors;
  };

  cli::Context busy_context(Words args) {
    cli::Context c = context(std::move(args));
    c.console = &streams_;
    c.open = [this](const cli::SessionChoice&) -> std::unique_ptr<cli::Session> {
      return std::make_unique<BusySession>(*this);
    };
    return c;
  }

  std::vector<std::function<void()>> steps_;
  ErrorsApart streams_;
};

TEST_F(WaitReports, EachNewReasonGoesToStandardErrorOnce) {
  steps_ = {[&] { record("node2", "app", "start", -1, 193); }, [] {},
            [&] { cluster_.fencing = {{.target = "node3", .action = "reboot"}}; },
            [&] {
              cluster_.fencing.clear();
              record("node2", "app", "start", 0, 0);
            }};
  cli::Context c = busy_context({"-w", "resource", "start", "shop"});
  EXPECT_EQ(crm_tool(c), 0);
  EXPECT_EQ(streams_.errors,
            "Waiting for the start of app on node2\n"
            "Waiting for the fencing of node3, the start of app on node2\n"
            "Waiting for the DC node1 to finish its work\n");
  EXPECT_EQ(streams_.all, "");
}

TEST_F(WaitReports, AShortWaitIsSilentAndALongOneEndsAtItsLimit) {
  cli::Context c = busy_context({"-w", "resource", "start", "shop"});
  EXPECT_EQ(crm_tool(c), 0);
  EXPECT_EQ(streams_.errors, "");
  steps_ = {[] {}, [] {}};
  Shell shell(c);
  EXPECT_EQ(wait_idle_and_report(shell, Seconds(0)).error().code, Errc::kTimeout);
}

}  // namespace
}  // namespace systole::crm
