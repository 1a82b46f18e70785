// Changes on a node that has just started or has no quorum, through the local API.
#include "base/os/asio_runtime.h"
#include "controller/api/service.h"
#include "controller/testing/test_cluster.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

// Node n3 has just started and is alone.
class ProvisionalChanges : public testing::Test {
 protected:
  void SetUp() override {
    for (const char* name : {"n1", "n2", "n3"}) cluster_.boot(name);
    ASSERT_TRUE(cluster_.settle());
    cluster_.configure("crm_config", R"(<cluster_property_set id="cib-bootstrap-options">
        <nvpair id="s" name="stonith-enabled" value="false"/></cluster_property_set>)");
    cluster_.crash("n3");
    cluster_.boot("n3");
    cluster_.partition({{"n1", "n2"}, {"n3"}});
    Ports ports;
    ports.clock = &cluster_.loop;
    ports.timers = &cluster_.loop;
    static const std::unique_ptr<Random> kRandom = system_random();
    ports.random = kRandom.get();
    service_ =
        std::make_unique<Service>(ports, Logger(), cluster_.node("n3"),
                                  [this](std::uint64_t, const ipc::Response& r) { answers_.push_back(r); });
  }
  void send(const ipc::Request& request, Duration wait) {
    service_->request(1, {"root", true}, request);
    cluster_.run_for(wait);
  }
  static ipc::Request create_resource() {
    ipc::Request request;
    request.mutable_cib()->set_kind(ipc::CibRequest::CREATE);
    request.mutable_cib()->set_section("resources");
    request.mutable_cib()->set_xml(R"(<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>)");
    return request;
  }
  static ipc::Request set_attribute(bool permanent) {
    ipc::Request request;
    request.mutable_attribute()->set_kind(ipc::AttributeRequest::SET);
    request.mutable_attribute()->set_name("rack");
    request.mutable_attribute()->set_value("1");
    request.mutable_attribute()->set_permanent(permanent);
    return request;
  }
  void merge() {
    cluster_.partition({{"n1", "n2", "n3"}});
    ASSERT_TRUE(cluster_.settle());
  }
  void expect_answers(std::size_t count, ipc::Response::Acceptance acceptance) {
    EXPECT_EQ(answers_.size(), count);
    for (const ipc::Response& answer : answers_) {
      EXPECT_EQ(answer.error(), 0) << answer.message();
      EXPECT_EQ(answer.acceptance(), acceptance);
    }
  }

  TestCluster cluster_{3};
  std::unique_ptr<Service> service_;
  std::vector<ipc::Response> answers_;
};

TEST_F(ProvisionalChanges, WaitUntilTheNodeHasJoined) {
  send(create_resource(), Seconds(1));
  send(set_attribute(true), Seconds(1));
  EXPECT_TRUE(answers_.empty());
  merge();
  expect_answers(2, ipc::Response::NORMAL);
  EXPECT_NE(cluster_.query("n1", "//primitive[@id='web']"), "");
  EXPECT_TRUE(cluster_.node("n1").cib().dropped_changes().empty());
}

TEST_F(ProvisionalChanges, AreAcceptedWithAWarningAfterTheWaitAndReportedWhenDropped) {
  send(create_resource(), Seconds(16));
  send(set_attribute(true), Seconds(1));
  expect_answers(2, ipc::Response::WITHOUT_QUORUM);
  merge();
  for (const char* name : {"n1", "n2", "n3"})
    EXPECT_EQ(cluster_.node(name).cib().dropped_changes().size(), 2U);
}

TEST_F(ProvisionalChanges, WaitNoLongerThanTheirTimeoutAllows) {
  ipc::Request request = create_resource();
  request.set_timeout_ms(2000);
  send(request, Seconds(2));
  expect_answers(1, ipc::Response::WITHOUT_QUORUM);
}

TEST_F(ProvisionalChanges, OfTheStatusNeitherWaitNorWarn) {
  send(set_attribute(false), Seconds(1));
  expect_answers(1, ipc::Response::NORMAL);
}

}  // namespace
}  // namespace systole::controller
