// ACLs, request by request, on a running cluster.
#include <gmock/gmock.h>

#include "base/os/asio_runtime.h"
#include "controller/api/service.h"
#include "controller/testing/cluster_fixture.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

using ipc::Request;
using ipc::Response;
using testing::HasSubstr;
using testing::Not;

constexpr int kDeniedCode = static_cast<int>(Errc::kDenied) + 1;
constexpr const char* kAcls = R"(<acls>
  <acl_target id="reader"><role id="read"/></acl_target>
  <acl_target id="operator"><role id="read"/><role id="operate"/></acl_target>
  <acl_group id="admins"><role id="write"/></acl_group>
  <acl_target id="confirmer"><role id="confirm"/></acl_target>
  <acl_role id="confirm"><acl_permission id="p7" kind="write" xpath="/cib/status"/></acl_role>
  <acl_role id="read"><acl_permission id="p1" kind="read" xpath="/cib"/></acl_role>
  <acl_role id="write"><acl_permission id="p2" kind="write" xpath="/cib"/></acl_role>
  <acl_role id="operate"><acl_permission id="p3" kind="write" xpath="//primitive[@id='r']"/>
    <acl_permission id="p4" kind="write" xpath="//nvpair[@name='load']"/>
    <acl_permission id="p5" kind="deny" xpath="//nvpair[@name='token']"/>
    <acl_permission id="p6" kind="deny" reference="fencing"/></acl_role></acls>)";

Request cib_request(ipc::CibRequest::Kind kind, const std::string& xml, const std::string& xpath = {}) {
  Request request;
  request.mutable_cib()->set_kind(kind);
  request.mutable_cib()->set_xml(xml);
  request.mutable_cib()->set_xpath(xpath);
  return request;
}

Request attribute_request(ipc::AttributeRequest::Kind kind, const std::string& name,
                          const std::string& value = {}, unsigned dampen_ms = 0) {
  Request request;
  request.mutable_attribute()->set_kind(kind);
  request.mutable_attribute()->set_name(name);
  request.mutable_attribute()->set_value(value);
  request.mutable_attribute()->set_dampen_ms(dampen_ms);
  return request;
}

Result<ipc::Availability> two_failures(const ipc::AvailabilityRequest&) {
  ipc::Availability answer;
  for (const char* id : {"r", "fencing"}) {
    ipc::Availability::Resource& resource = *answer.add_resources();
    resource.set_id(id);
    resource.add_outages()->set_exit_reason("token hunter2 was refused");
    ipc::Availability::Event& event = *answer.add_events();
    event.set_resource(id);
    event.set_exit_reason("token hunter2 was refused");
  }
  return answer;
}

class Access : public ClusterTest {
 protected:
  void SetUp() override {
    start(3);
    cluster->primitive("r");
    cluster->configure("acls", kAcls);
    cluster->configure("crm_config",
                       R"(<cluster_property_set id="a"><nvpair id="e" name="enable-acl" value="true"/>)"
                       "</cluster_property_set>");
    ASSERT_TRUE(cluster->settle());
    serve("n2");
  }
  void serve(const std::string& node) {
    service = std::make_unique<Service>(
        Ports{.clock = &cluster->loop, .timers = &cluster->loop, .random = random.get()}, Logger(),
        cluster->node(node),
        [this](std::uint64_t, const Response& response) {
          (response.event() ? events : answers).push_back(response);
        },
        Service::Host{.availability = two_failures});
  }
  void send(const std::string& user, Request request) {
    service->request(1, {user, user == "root", {user == "admin" ? "admins" : "users"}}, std::move(request));
  }
  Response ask(const std::string& user, Request request) {
    answers.clear();
    send(user, std::move(request));
    for (int i = 0; i < 4000 && answers.empty(); ++i) cluster->run_for(Milliseconds(10));
    return answers.at(0);
  }
  bool denied(const std::string& user, const Request& request) {
    return ask(user, request).error() == kDeniedCode;
  }

  std::unique_ptr<Random> random = system_random();
  std::unique_ptr<Service> service;
  std::vector<Response> answers, events;
};

TEST_F(Access, WhoMayConfirmANodeMayAskItsSwitchAndLearnsNothingOfTheDevice) {
  Request request;
  request.mutable_fence()->set_kind(ipc::FenceRequest::CHECK);
  request.mutable_fence()->set_target("n3");
  ASSERT_THAT(ask("root", request).fence_check().SerializeAsString(), HasSubstr("fencing"));
  const Response answer = ask("confirmer", request);
  EXPECT_THAT(answer.fence_check().SerializeAsString(), HasSubstr("device 1"));
  EXPECT_THAT(answer.fence_check().SerializeAsString(), Not(HasSubstr("fencing")));
}

TEST_F(Access, AReaderCanChangeNothingByAnyRequest) {
  std::vector<Request> changes = {cib_request(ipc::CibRequest::DELETE, R"(<primitive id="r"/>)"),
                                  attribute_request(ipc::AttributeRequest::SET, "a", "1"),
                                  attribute_request(ipc::AttributeRequest::DELETE, "a"),
                                  attribute_request(ipc::AttributeRequest::SET_DAMPENING, "a"),
                                  attribute_request(static_cast<ipc::AttributeRequest::Kind>(99), "a"),
                                  Request()};
  changes.emplace_back(changes[0]).mutable_cib()->set_dry_run(true);
  changes.emplace_back().mutable_cleanup()->set_resource("r");
  changes.emplace_back().mutable_dropped()->add_close("1");
  changes.emplace_back().mutable_secret();
  for (int kind = 0; kind <= ipc::ControlRequest::Kind_MAX + 1; ++kind)
    if (kind != ipc::ControlRequest::WAIT_IDLE && kind != ipc::ControlRequest::CHECK_FILES)
      changes.emplace_back().mutable_control()->set_kind(static_cast<ipc::ControlRequest::Kind>(kind));
  for (int kind = 0; kind <= ipc::FenceRequest::Kind_MAX + 1; ++kind) {
    if (kind == ipc::FenceRequest::HISTORY || kind == ipc::FenceRequest::DEVICES ||
        kind == ipc::FenceRequest::FORECAST || kind == ipc::FenceRequest::HOST)
      continue;
    changes.emplace_back().mutable_fence()->set_kind(static_cast<ipc::FenceRequest::Kind>(kind));
    changes.back().mutable_fence()->set_target("n3");
  }
  const cib::Version before = cluster->node("n1").cib().version();
  for (std::size_t i = 0; i < changes.size(); ++i) EXPECT_TRUE(denied("reader", changes[i])) << i;
  EXPECT_EQ(cluster->node("n1").cib().version(), before);
  EXPECT_TRUE(cluster->fenced.empty());
}

TEST_F(Access, AGroupsRoleLetsItsMembersFence) {
  Request request;
  request.mutable_fence()->set_target("n3");
  EXPECT_TRUE(denied("operator", request));
  EXPECT_EQ(ask("admin", request).error(), 0);
  EXPECT_THAT(cluster->fenced, testing::Contains("n3"));
}

TEST_F(Access, AnOperatorChangesAndCleansUpItsOwnResource) {
  EXPECT_EQ(ask("operator", cib_request(ipc::CibRequest::MODIFY, R"(<primitive id="r" description="mine"/>)"))
                .error(),
            0);
  EXPECT_EQ(cluster->query("n3", "//primitive[@id='r']/@description"), "mine");
  EXPECT_EQ(cluster->query("n3", "/cib/@update-user"), "operator");
  Request cleanup;
  cleanup.mutable_cleanup()->set_resource("r");
  EXPECT_EQ(ask("operator", cleanup).error(), 0);
  cleanup.mutable_cleanup()->set_resource("fencing");
  EXPECT_TRUE(denied("operator", cleanup));
}

TEST_F(Access, AChangeThatIsOvertakenIsJudgedAgain) {
  send("operator", cib_request(ipc::CibRequest::MODIFY, R"(<primitive id="r" description="one"/>)"));
  send("operator", cib_request(ipc::CibRequest::MODIFY, R"(<primitive id="r" description="two"/>)"));
  cluster->run_for(Seconds(2));
  EXPECT_EQ(cluster->query("n1", "//primitive[@id='r']/@description"), "two");
  // The last primitive is the operator's only until the first of these is applied.
  for (int i = 0; i < 2; ++i)
    send("operator", cib_request(ipc::CibRequest::DELETE, "", "//primitive[last()]"));
  cluster->run_for(Seconds(2));
  std::multiset<int> errors;
  for (const Response& answer : answers) errors.insert(answer.error());
  EXPECT_EQ(errors, (std::multiset{0, 0, 0, kDeniedCode}));
  EXPECT_EQ(cluster->query("n1", "//primitive/@id"), "fencing");
}

TEST_F(Access, AHiddenValueIsInNoAnswerAndNoEvent) {
  std::vector<Request> reads = {cib_request(ipc::CibRequest::QUERY, ""),
                                attribute_request(ipc::AttributeRequest::QUERY, "token"),
                                attribute_request(ipc::AttributeRequest::WAITING, "")};
  reads.emplace_back().mutable_history();
  reads.emplace_back().mutable_history()->set_entry(1);
  reads.emplace_back().mutable_dropped();
  reads.emplace_back().mutable_input();
  Request subscribe;
  subscribe.mutable_subscribe()->set_cib(true);
  ASSERT_EQ(ask("operator", subscribe).error(), 0);
  Request permanent = attribute_request(ipc::AttributeRequest::SET, "token", "sesame");
  permanent.mutable_attribute()->set_permanent(true);
  for (const Request& set : {permanent, attribute_request(ipc::AttributeRequest::SET, "token", "sesame"),
                             attribute_request(ipc::AttributeRequest::SET, "token", "sesame2", 600'000)})
    ASSERT_EQ(ask("root", set).error(), 0);
  for (std::size_t i = 0; i < reads.size(); ++i) {
    EXPECT_THAT(ask("operator", reads[i]).SerializeAsString(), Not(HasSubstr("sesame"))) << i;
    if (i < 4)
      EXPECT_THAT(ask("reader", reads[i]).SerializeAsString(), HasSubstr("sesame")) << i;
    else
      EXPECT_TRUE(denied("operator", reads[i])) << i;
  }
  EXPECT_FALSE(events.empty());
  for (const Response& event : events) EXPECT_EQ(event.text(), "");
  Request devices;
  devices.mutable_fence()->set_kind(ipc::FenceRequest::DEVICES);
  EXPECT_EQ(ask("operator", devices).items_size(), 0);
  EXPECT_EQ(ask("reader", devices).items_size(), 1);
}

TEST_F(Access, ASubscriptionEndsWithItsRole) {
  Request subscribe;
  subscribe.mutable_subscribe()->set_cib(true);
  ASSERT_EQ(ask("reader", subscribe).error(), 0);
  ask("root", attribute_request(ipc::AttributeRequest::SET, "a", "first"));
  EXPECT_THAT(events.at(0).text(), HasSubstr("first"));
  events.clear();
  ask("root", cib_request(ipc::CibRequest::DELETE, R"(<acl_target id="reader"/>)"));
  ask("root", attribute_request(ipc::AttributeRequest::SET, "a", "second"));
  EXPECT_TRUE(events.empty());
}

TEST_F(Access, AttributesAreWrittenByName) {
  EXPECT_EQ(ask("operator", attribute_request(ipc::AttributeRequest::SET, "load", "3")).error(), 0);
  EXPECT_EQ(ask("operator", attribute_request(ipc::AttributeRequest::QUERY, "load")).text(), "3");
  EXPECT_EQ(ask("operator", attribute_request(ipc::AttributeRequest::SET, "load", "3", 100)).error(), 0);
  EXPECT_EQ(ask("operator", attribute_request(ipc::AttributeRequest::DELETE, "load")).error(), 0);
  EXPECT_TRUE(denied("operator", attribute_request(ipc::AttributeRequest::SET, "terminate", "true")));
}

TEST_F(Access, OnlyAnUnrestrictedUserActsAsAnother) {
  Request request = cib_request(ipc::CibRequest::QUERY, "");
  request.set_user("root");
  EXPECT_THAT(ask("reader", request).message(), HasSubstr("user reader may not act as another user"));
}

TEST_F(Access, ANodeWithAnOldCibWaitsForTheClustersAcls) {
  service.reset();
  cluster->configure("crm_config", R"(<nvpair id="e" value="false"/>)");
  ASSERT_TRUE(cluster->settle());
  cluster->crash("n3");
  ASSERT_TRUE(cluster->settle());
  cluster->configure("crm_config", R"(<nvpair id="e" value="true"/>)");
  cluster->boot("n3");
  serve("n3");
  EXPECT_TRUE(denied("reader", attribute_request(ipc::AttributeRequest::SET, "terminate", "true")));
}

TEST_F(Access, AvailabilityLeavesOutUnreadableResourcesAndWhatMayQuoteThem) {
  Request request;
  request.mutable_availability();
  EXPECT_EQ(ask("stranger", request).error(), kDeniedCode);
  EXPECT_EQ(ask("reader", request).availability().SerializeAsString(), two_failures({})->SerializeAsString());
  const ipc::Availability part = ask("operator", request).availability();
  EXPECT_EQ(std::pair(part.resources_size(), part.events_size()), std::pair(1, 1));
  EXPECT_THAT(part.SerializeAsString(), testing::AllOf(Not(HasSubstr("fencing")), Not(HasSubstr("hunter2"))));
  request.mutable_availability()->add_resources("fencing");
  EXPECT_EQ(ask("operator", request).error(), kDeniedCode);
}

TEST_F(Access, ADirectorsStatusNeedsReadAccessToItsResource) {
  Request request;
  request.mutable_director()->add_resources("fencing");
  EXPECT_EQ(ask("stranger", request).error(), kDeniedCode);
  EXPECT_EQ(ask("operator", request).error(), kDeniedCode);
  EXPECT_EQ(ask("reader", request).error(), 0);
}

}  // namespace
}  // namespace systole::controller
