#include "admin/findings/fence_events.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace systole::cli {
namespace {

TEST(FenceEventsTest, HealthNeverAdvisesToConfirmAMember) {
  FenceEvent event{"n1",  "reboot", "", "", "controller on n2", "n1 was missed and is a member again",
                   false, 100};
  ClusterInfo info;
  info.nodes.push_back({.id = 1, .name = "n1", .member = true});
  EXPECT_TRUE(history_findings({event}, info).empty());
  event.failed_attempts = {"level 1 device bmc failed"};
  EXPECT_EQ(history_findings({event}, info).at(0).grade, Finding::Grade::kNote);

  event.reason = "timed out";
  EXPECT_EQ(history_findings({event}, info).at(0).grade, Finding::Grade::kWrong);
  EXPECT_EQ(history_findings({event}, info).at(0).remedy.find("--confirm"), std::string::npos);
  info.nodes[0].member = false;
  EXPECT_NE(history_findings({event}, info).at(0).remedy.find("--confirm"), std::string::npos);
}

FenceEvent waiting_for_head_start() {
  return {.target = "n1",
          .action = "reboot",
          .origin = "controller on n2",
          .wait = FenceWait::kHeadStart,
          .time_left = Milliseconds(3200),
          .since = 100};
}

TEST(FenceEventsTest, AWaitingRequestShowsItsReasonAndTimeLeft) {
  const FenceEvent event = waiting_for_head_start();
  const std::string words =
      "waiting up to 4 s more for the head start of n1 in a fence race (stonith-head-start)";
  EXPECT_EQ(history_line(event), "reboot of n1 pending: client=controller, origin=n2 (" + words + ")");
  EXPECT_THAT(history_json({event}),
              testing::HasSubstr(R"("wait":"head-start","time_left_ms":3200,"since":100)"));
  pugi::xml_document xml;
  add_event_xml(xml, event);
  EXPECT_STREQ(xml.first_child().attribute("status").value(), "pending");
  EXPECT_EQ(xml.first_child().attribute("exit-reason").value(), words);
  EXPECT_FALSE(xml.first_child().attribute("completed"));
}

TEST(FenceEventsTest, WhileARequestWaitsHealthAdvisesNeitherToConfirmNorToStartTheNode) {
  const cib::Document document = cib::Document::empty();
  HealthInput input{.document = &document};
  input.info.nodes.push_back({.id = 1, .name = "n1", .joins = 1});
  input.fencing = {{"n1", "reboot", "", "", "controller on n2", "timed out", false, 90}};
  const auto advises =
      testing::AnyOf(testing::HasSubstr("--confirm"), testing::HasSubstr("crm cluster start"));
  EXPECT_THAT(health_text(check_health(input)), advises);
  input.fencing.push_back(waiting_for_head_start());
  const std::string text = health_text(check_health(input));
  EXPECT_THAT(text, testing::Not(advises));
  EXPECT_THAT(text, testing::HasSubstr("fencing of n1 (reboot) is pending: waiting up to 4 s more"));
  EXPECT_THAT(text, testing::HasSubstr("n1 could not be fenced"));
}

TEST(FenceEventsTest, AMiswiredDeviceIsWrongWhateverHappenedLater) {
  const FenceEvent later{"n2", "reboot", "bmc", "n1", "controller on n1", "", true, 200};
  const FenceEvent hit{.target = "n2",
                       .action = "reboot",
                       .completed = 100,
                       .instead_of = "n3",
                       .miswired = {{"n2", "pdu"}, {"n3", "pdu"}}};
  const std::vector<Finding> findings = history_findings({later, hit}, {});
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].grade, Finding::Grade::kWrong);
  EXPECT_EQ(findings[0].text,
            "n2 went down in place of n3, so the cluster does not use pdu for n2, pdu for n3");
  EXPECT_THAT(findings[0].remedy, testing::EndsWith("crm fencing cleanup n2"));
}

TEST(FenceEventsTest, AFencingThatItsTargetSurvivedIsNotARecentOne) {
  FenceEvent event{.target = "n1", .action = "off", .succeeded = true, .completed = 100};
  EXPECT_TRUE(fenced_since({event}, "n1", "off", 100));
  EXPECT_FALSE(fenced_since({event}, "n1", "off", 101));
  event.survived = true;
  EXPECT_FALSE(fenced_since({event}, "n1", "off", 100));
}

}  // namespace
}  // namespace systole::cli
