// Replacements through the local API, which keep the state that agents have written.
#include <gmock/gmock.h>

#include "base/os/asio_runtime.h"
#include "controller/api/service.h"
#include "controller/testing/test_cluster.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// The administrator works on n1. The attribute db-data-status is an agent's by its name.
class AgentStateGuard : public testing::Test {
 protected:
  void SetUp() override {
    for (const char* name : {"n1", "n2", "n3"}) cluster_.boot(name);
    ASSERT_TRUE(cluster_.settle());
    cluster_.configure("crm_config", R"(<cluster_property_set id="cib-bootstrap-options">
        <nvpair id="s" name="stonith-enabled" value="false"/></cluster_property_set>)");
    cluster_.primitive("db");
    ASSERT_TRUE(cluster_.settle());
    cluster_.change(agent_sets("good"));
  }
  static cib::Op agent_sets(const std::string& value) {
    return {.kind = cib::Op::Kind::kModify,
            .xpath = "//nodes/node[@uname='n3']",
            .xml = fmt::format(R"(<node><instance_attributes id="of-n3">
                <nvpair id="state" name="db-data-status" value="{}"/></instance_attributes></node>)",
                               value)};
  }
  std::string state() { return cluster_.query("n2", "//nvpair[@id='state']"); }
  // The section `nodes` with that state, and with a change that is the administrator's.
  std::string nodes_with(const char* value) {
    const cib::Document copy = cluster_.node("n1").cib().document().clone();
    copy.root().select_node("//nvpair[@id='state']").node().attribute("value") = value;
    pugi::xml_node first = copy.section("nodes").first_child();
    first.remove_attribute("description");
    first.append_attribute("description") = ++edits_;
    return cib::to_xml(copy.section("nodes"));
  }
  // Returns the warnings of the answer.
  std::vector<std::string> replace(const std::string& xml, bool dry_run = false) {
    Ports ports;
    ports.clock = &cluster_.loop;
    ports.timers = &cluster_.loop;
    static const std::unique_ptr<Random> kRandom = system_random();
    ports.random = kRandom.get();
    std::optional<ipc::Response> answer;
    Service service(ports, Logger(), cluster_.node("n1"),
                    [&](std::uint64_t, const ipc::Response& r) { answer = r; });
    cluster_.run_for(Seconds(1));
    for (int i = 0; i < 4; ++i) keep_status_busy();
    if (overtaking_)
      cluster_.node("n2").cib().submit(*std::exchange(overtaking_, std::nullopt), [](const auto&) {});
    ipc::Request request;
    request.mutable_cib()->set_kind(ipc::CibRequest::REPLACE);
    request.mutable_cib()->set_xml(xml);
    request.mutable_cib()->set_dry_run(dry_run);
    service.request(1, {"root", true}, request);
    cluster_.run_for(Seconds(1));
    if (!answer || answer->error() != 0) return {answer ? answer->message() : "no answer"};
    EXPECT_EQ(cluster_.query("n2", fmt::format("//node[@description='{}']", edits_)).empty(), dry_run);
    return {answer->items().begin(), answer->items().end()};
  }
  // Each change of the status is followed at once by another, until `status_changes_` are used up.
  void keep_status_busy() {
    if (status_changes_ == 0) return;
    cluster_.node("n2").cib().submit({.kind = cib::Op::Kind::kModify,
                                      .xpath = "//node_state",
                                      .xml = fmt::format(R"(<node_state note="{}"/>)", status_changes_--)},
                                     [this](const Result<cib::Applied>& applied) {
                                       if (applied) cluster_.loop.post([this] { keep_status_busy(); });
                                     });
  }
  static auto says_kept() { return ElementsAre(HasSubstr("db-data-status of node n3 stays as it is now")); }

  TestCluster cluster_{3};
  std::optional<cib::Op>
      overtaking_;  // It is ordered before the next replacement, and applied after its arrival.
  int edits_ = 0, status_changes_ = 0;
};

TEST_F(AgentStateGuard, ASectionChangesTheStateOnlyToAValueThatItNeverHad) {
  cluster_.change(agent_sets("stale"));
  EXPECT_THAT(replace(nodes_with("good"), true), says_kept());
  EXPECT_THAT(replace(nodes_with("good")), says_kept());
  EXPECT_THAT(state(), HasSubstr("stale"));
  EXPECT_THAT(replace(nodes_with("repaired")), ElementsAre());
  EXPECT_THAT(state(), HasSubstr("repaired"));
}

TEST_F(AgentStateGuard, ANodeThatMissedVersionsTakesNoValueForNew) {
  cluster_.crash("n1");
  ASSERT_TRUE(cluster_.settle());
  for (const char* value : {"missed", "stale"}) cluster_.change(agent_sets(value));
  cluster_.boot("n1");
  ASSERT_TRUE(cluster_.settle());
  EXPECT_THAT(replace(nodes_with("missed")), says_kept());
  EXPECT_THAT(state(), HasSubstr("stale"));
}

TEST_F(AgentStateGuard, AnAgentsWriteThatOvertakesAReplacementSurvives) {
  overtaking_ = agent_sets("stale");
  EXPECT_THAT(replace(nodes_with("good")), says_kept());
  EXPECT_THAT(state(), HasSubstr("stale"));
}

TEST_F(AgentStateGuard, AChangeOfTheStatusDoesNotFailAReplacement) {
  overtaking_ = {.kind = cib::Op::Kind::kModify, .xpath = "//node_state", .xml = R"(<node_state note="1"/>)"};
  EXPECT_THAT(replace(nodes_with("good")), ElementsAre());
}

TEST_F(AgentStateGuard, AReplacementGetsThroughAStatusThatNeverRests) {
  cluster_.change(agent_sets("stale"));
  status_changes_ = 2000;
  EXPECT_THAT(replace(nodes_with("good")), says_kept());
  EXPECT_THAT(state(), HasSubstr("stale"));
}

}  // namespace
}  // namespace systole::controller
