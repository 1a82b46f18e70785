#include "pengine/analysis/vrrp/agents.h"
#include "web/testing/api_test_support.h"

namespace systole::web {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class SightTest : public ApiTest {
 protected:
  void become_dave(const std::string& role) {
    crm("configure\nprimitive payroll Dummy\nprimitive ledger Dummy\ncolocation covert inf: payroll "
        "web\norder veiled Mandatory: ledger web\n"
        "location shunned web -inf: node2\nrole team " +
        role + "\nacl_target dave team\nproperty enable-acl=true\n");
    settle();
    user_ = "dave";
    sent_.clear();
  }

  void TearDown() override {
    for (const char* hidden : {"payroll", "ledger", "covert", "veiled", "shunned"})
      EXPECT_THAT(sent_, Not(HasSubstr(hidden)));
    ApiTest::TearDown();
  }

  static constexpr const char* kTeam =
      "write ref:web read xpath:/cib/status read xpath:/cib/configuration/nodes";
};

TEST_F(SightTest, APreviewTellsWhatReallyHappens) {
  become_dave(kTeam);
  const Json previewed = act({{"action", "stop"}, {"resource", "web"}});
  EXPECT_EQ(previewed["predicted"], true);
  EXPECT_THAT(steps(previewed), ElementsAre("Stop web node1>", "Stop (hidden) >"));
  settle();
  EXPECT_EQ(row("web")["state"], "stopped");
  EXPECT_THAT(crm("whatif node1 dies", 1, "dave"), HasSubstr("cannot be predicted"));
}

TEST_F(SightTest, PredictionsHeedHiddenConstraints) {
  become_dave(kTeam);
  const Json overview = get("overview");
  EXPECT_EQ(overview["resources"].size(), 1U) << "what is hidden is no orphan";
  EXPECT_THAT(overview.dump(), Not(HasSubstr("resources are not started")));
  EXPECT_EQ(get("scenario", {{"events", "node1 dies"}})["services"][0]["after"], Json{"node3"});
  EXPECT_EQ(
      item_with(get("explanation", {{"resource", "web"}})["instances"][0]["nodes"], "name", "node2")["score"],
      "-INFINITY");
  EXPECT_EQ(item_with(get("whatif")["harmless"], "name", "node1")["text"], "node1 dies");
  get("explanation", {{"resource", "payrol"}}, 404);
  get("scenario", {{"events", "payrol fails"}}, 404);
}

TEST_F(SightTest, AHiddenCauseOfAnOutageIsNotNamed) {
  become_dave(kTeam);
  crm("resource stop ledger");
  get("explanation", {{"resource", "web"}});
  settle();
  EXPECT_THAT(item_with(get("health")["findings"], "object", "web").dump(),
              HasSubstr("web is not running, for a reason that your ACLs hide"));
  get("explanation", {{"resource", "web"}});
  get("overview");
  preview({{"action", "start"}, {"resource", "web"}});
}

TEST_F(SightTest, TheWordsOfATrackersScriptAreMaskedOrHidden) {
  crm("configure primitive db Db params password=hunter22");
  crm("configure\nprimitive check ocf:systole:vrrp-track params name=up script=true\ncommit force\n");
  crm("configure location needs web rule -inf: up eq 0");
  pengine::VrrpAgent attribute;
  for (const auto& [name, value] : {std::pair("up", "0"), std::pair("up-reason", "hunter22 cannot log in")}) {
    attribute.name = name;
    pengine::publish(cluster_.document, attribute, "node3", value);
  }
  settle();
  const auto answers = [this] {
    return std::vector{get("health").dump(), get("overview").dump(),
                       get("explanation", {{"resource", "web"}}).dump()};
  };
  EXPECT_THAT(answers(), testing::Each(HasSubstr("****** cannot log in")));
  become_dave(std::string(kTeam) +
              " read ref:check read ref:needs deny xpath:\"//nvpair[@name='up-reason']\"");
  EXPECT_THAT(answers(), testing::Each(Not(HasSubstr("cannot log in"))));
}

TEST_F(SightTest, AHiddenStateIsUnknown) {
  become_dave("write ref:web");
  EXPECT_EQ(row("web")["state"], "unknown");
  EXPECT_EQ(get("overview")["nodes"][0]["state"], "unknown");
  EXPECT_EQ(preview({{"action", "stop"}, {"resource", "web"}})["predicted"], false);
  EXPECT_EQ(get("explanation", {{"resource", "web"}})["predicted"], false);
  get("scenario", {{"events", "node1 dies"}}, 403);
}

TEST_F(SightTest, NoAnswerConfirmsAGuess) {
  crm("configure primitive db Db params password=hunter22");
  become_dave(std::string(kTeam) + " read ref:db deny xpath:\"//nvpair[@name='password']\"");
  const auto answers = [this](const std::string& guess) {
    return Json{get("explanation", {{"resource", "db"}, {"node", guess}}, 404),
                get("scenario", {{"events", guess + " fails"}}, 404)};
  };
  EXPECT_EQ(answers("hunter22"), answers("hunter23"));
  EXPECT_EQ(answers("payroll"), answers("payrall"));
}

TEST_F(SightTest, AHiddenPasswordCausesNoRestartAndHasNoDigest) {
  crm("configure primitive db Db params password=hunter22");
  become_dave("read cib deny xpath:\"//nvpair[@name='password']\"");
  EXPECT_EQ(get("explanation", {{"resource", "db"}})["actions"].size(), 0U);
  const auto seen = cluster_.session("dave")->document();
  EXPECT_FALSE(seen->root().select_node("//lrm_resource[@id='db']/*[@op-digest]"));
  EXPECT_TRUE(seen->root().select_node("//lrm_resource[@id='web']/*[@op-digest]"));
}

}  // namespace
}  // namespace systole::web
