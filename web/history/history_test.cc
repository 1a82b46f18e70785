#include <gmock/gmock.h>

#include "admin/changes/change_summary.h"
#include "admin/testing/fake_cluster.h"
#include "web/history/routes.h"
#include "web/history/timeline.h"

namespace systole::web {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr std::int64_t kChangeTime = 1'790'000'000;  // Of every change of a FakeCluster.

class RecordedSession : public crm::FakeClusterSession {
 public:
  using FakeClusterSession::FakeClusterSession;

  Result<ipc::Response> ask_daemon(const ipc::Request& request, Duration timeout) override {
    if (!request.has_availability()) return FakeClusterSession::ask_daemon(request, timeout);
    ipc::Response response;
    ipc::Availability& record = *response.mutable_availability();
    record.add_resources()->add_outages()->set_exit_reason("hunter22 was refused");
    for (const auto kind : {ipc::Availability::Event::MOVE, ipc::Availability::Event::FAILURE}) {
      ipc::Availability::Event& event = *record.add_events();
      event.set_kind(kind);
      event.set_at_ms(kChangeTime * 1000 + (kind == ipc::Availability::Event::MOVE ? 9000 : 1000));
      event.set_exit_reason("hunter22 was refused");
    }
    return response;
  }
  Result<std::vector<cli::FenceEvent>> fence_history() override {
    if (denied) return fail(Errc::kDenied, "Permission denied");
    return std::vector<cli::FenceEvent>{{.target = "n2",
                                         .action = "off",
                                         .reason = "bad login hunter22",
                                         .completed = kChangeTime + 5,
                                         .completed_ms = (kChangeTime + 5) * 1000}};
  }
  bool denied = false;
};

class WebHistory : public testing::Test {
 protected:
  void SetUp() override {
    add_history_routes(routes);
    ASSERT_TRUE(
        session.cib({.kind = cib::Op::Kind::kCreate,
                     .section = "resources",
                     .xml = R"(<group id="g"><primitive id="db" class="ocf" provider="p" type="T">)"
                            R"(<instance_attributes id="i"><nvpair id="p" name="password" value="hunter22"/>)"
                            "</instance_attributes></primitive></group>"},
                    false));
  }
  Response get(const std::string& path, const std::map<std::string, std::string>& query = {}) {
    Response response = routes.find("GET", "/api/v1/" + path)->handler({.query = query}, session);
    EXPECT_THAT(response.body, Not(HasSubstr("hunter22")));
    return response;
  }
  std::vector<std::string> kinds(const std::map<std::string, std::string>& query = {}) {
    answer = Json::parse(get("history", query).body);
    std::vector<std::string> found;
    for (const Json& event : answer["events"]) found.push_back(event["kind"]);
    return found;
  }

  crm::FakeCluster cluster;
  RecordedSession session{cluster, "root"};
  RouteTable routes;
  Json answer;
};

TEST_F(WebHistory, MergesItsSourcesNewestFirst) {
  EXPECT_THAT(kinds(), ElementsAre("move", "fencing", "failure", "change"));
  EXPECT_EQ(answer["events"][3]["text"].get<std::string>(), "root created group:g, primitive:db");
  EXPECT_FALSE(answer["more"].get<bool>());
  EXPECT_THAT(kinds({{"limit", "2"}}), ElementsAre("move", "fencing"));
  EXPECT_TRUE(answer["more"].get<bool>());
  EXPECT_THAT(kinds({{"kind", "failure"}}), ElementsAre("failure"));
  EXPECT_THAT(kinds({{"kind", "change"}, {"resource", "db"}}), ElementsAre("change"));
  EXPECT_THAT(kinds({{"kind", "change"}, {"resource", "d"}}), ElementsAre());
}

TEST_F(WebHistory, WhatTheUserMayNotSeeBecomesANote) {
  session.denied = true;
  EXPECT_THAT(kinds(), ElementsAre("move", "failure", "change"));
  EXPECT_THAT(answer["notes"].dump(), HasSubstr("Fencing events are not shown"));
}

TEST_F(WebHistory, DifferencesAndOutagesHaveMaskedPasswords) {
  EXPECT_THAT(get("history/change", {{"entry", "1"}}).body, HasSubstr("******"));
  EXPECT_THAT(get("availability").body, HasSubstr("****** was refused"));
}

TEST_F(WebHistory, BadParametersAreRefused) {
  for (const char* time : {"", "nan", "inf", "-1", "1e99", "5x"})
    EXPECT_EQ(get("availability", {{"since", time}}).status, 400U) << time;
  EXPECT_EQ(get("history", {{"since", "5"}, {"until", "4"}}).status, 400U);
  EXPECT_EQ(get("history", {{"limit", "0"}}).status, 400U);
  EXPECT_EQ(get("history", {{"kind", "other"}}).status, 400U);
  EXPECT_EQ(get("history/change").status, 400U);
}

TEST_F(WebHistory, NamesANodeAndSaysWhatWasDeleted) {
  using Kind = cib::Op::Kind;
  const auto newest = [&](Kind kind, const char* section, const char* xml) {
    EXPECT_TRUE(session.cib({.kind = kind, .section = section, .xml = xml}, false));
    kinds({{"kind", "change"}});
    return answer["events"][0]["text"].get<std::string>();
  };
  EXPECT_EQ(newest(Kind::kCreate, "nodes", R"(<node id="2" uname="n2"/>)"), "root created node:n2");
  EXPECT_EQ(newest(Kind::kModify, "nodes", R"(<node id="2" description="x"/>)"), "root changed node:n2");
  EXPECT_EQ(newest(Kind::kDelete, "resources", R"(<group id="g"/>)"), "root deleted group:g");
}

std::vector<std::string> deeds(const std::string& changes) {
  std::vector<std::string> list;
  for (const crm::PatchedObject& object : crm::patched_objects("<diff>" + changes + "</diff>"))
    list.push_back(fmt::format("{} {}", object.verb, object.name));
  return list;
}

TEST(WebHistoryPatch, NamesTheInnermostObjectOfEachChange) {
  EXPECT_THAT(deeds(R"(<change operation="modify" path="/cib"/>
    <change operation="delete" path="/cib/configuration/resources/clone[@id='c']/primitive[@id='p']/operations"/>
    <change operation="delete" path="/cib/configuration/constraints/rsc_location[@id='l']"/>)"),
              ElementsAre("changed primitive:p", "deleted location:l"));
}

TEST(WebHistoryPatch, AResourceThatEntersOrLeavesAGroupIsNotNew) {
  EXPECT_THAT(deeds(R"(<change operation="delete" path="/cib/configuration/resources/primitive[@id='p']"/>
    <change operation="create" path="/cib/configuration/resources"><group id="g"><primitive id="p"/></group></change>)"),
              ElementsAre("changed primitive:p", "created group:g"));
  EXPECT_THAT(deeds(R"(<change operation="delete" path="/cib/configuration/resources/group[@id='g']"/>
    <change operation="create" path="/cib/configuration/resources"><primitive id="p"/></change>)"),
              ElementsAre("deleted group:g", "changed primitive:p"));
}

}  // namespace
}  // namespace systole::web
