#include "admin/findings/fence_events.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "admin/session/plain_answers.h"
#include "ipc/systole.pb.h"

namespace systole::cli {
namespace {

ipc::FenceOutcome& add_reboot(ipc::Response& answer, const char* origin, bool succeeded,
                              const char* reason = "") {
  ipc::FenceOutcome& event = *answer.add_fencing();
  event.set_target("n2");
  event.set_action("reboot");
  event.set_origin(origin);
  event.set_succeeded(succeeded);
  event.set_executed_by(succeeded ? "n1" : "");
  event.set_reason(reason);
  event.set_completed(1000 - answer.fencing_size());
  return event;
}

TEST(FenceEventsTest, AnEventOfTheLastReleaseKeepsWhoAskedAndGetsNoCause) {
  ipc::Response answer;
  add_reboot(answer, "stonith_admin by root on n1", true);
  add_reboot(answer, "controller on n3", false, "n3 has lost quorum since it was asked to fence n2");
  add_reboot(answer, "alice", true, "manual confirmation by alice");
  const std::vector<FenceEvent> events = plain_events(answer);
  EXPECT_EQ(events[0].requester, (FenceRequester{"stonith_admin", "root", "n1"}));
  EXPECT_THAT(history_line(events[0]), testing::HasSubstr("client=stonith_admin by root, origin=n1,"));
  EXPECT_THAT(history_line(events[0]), testing::Not(testing::HasSubstr("cause")));
  EXPECT_EQ(events[1].requester, (FenceRequester{"controller", "", "n3"}));
  EXPECT_TRUE(events[1].withdrawn && !events[1].cause.known());
  EXPECT_TRUE(events[2].confirmed());
  EXPECT_THAT(history_line(events[2]), testing::HasSubstr("client=systoled, origin=alice,"));
}

TEST(FenceEventsTest, TheSentencesOfAnEventWithACauseAreNotRead) {
  ipc::Response answer;
  auto& cause =
      *add_reboot(answer, "controller on n1", false, "bmc: admin is a member of no group").mutable_cause();
  cause.set_kind("stop-failed");
  cause.set_resource("fs");
  const FenceEvent event = plain_events(answer).at(0);
  EXPECT_FALSE(event.withdrawn);
  EXPECT_THAT(history_line(event), testing::HasSubstr(", cause='fs failed to stop'"));
  EXPECT_THAT(history_json({event}), testing::HasSubstr(R"("cause":"stop-failed","cause_resource":"fs")"));
  cause.set_kind("of-a-later-release");
  EXPECT_FALSE(plain_events(answer).at(0).cause.known());
}

TEST(FenceEventsTest, OnlyALaterFencingThatWorkedMakesAFailureGood) {
  ipc::Response answer;
  add_reboot(answer, "controller on n1", true).set_action("on");
  add_reboot(answer, "controller on n1", true).set_survived(true);
  add_reboot(answer, "controller on n1", false);
  add_reboot(answer, "controller on n1", true).set_action("off");
  add_reboot(answer, "controller on n1", false);
  add_reboot(answer, "controller on n1", false).set_called_off(true);
  add_reboot(answer, "alice", true, "manual confirmation by alice");
  add_reboot(answer, "controller on n1", false);
  const std::vector<FenceEvent> events = plain_events(answer);
  EXPECT_FALSE(events[2].later_success);
  EXPECT_THAT(history_line(events[4]), testing::EndsWith("(a later attempt from n1 succeeded)"));
  EXPECT_THAT(history_line(events[5]), testing::StartsWith("reboot of n2 cancelled:"));
  EXPECT_THAT(history_line(events[7]), testing::EndsWith("(n2 was later confirmed to be off)"));
}

TEST(FenceEventsTest, ANodeThatWasFencedWhileItRanHasNotFlapped) {
  const WallTime now{Seconds(130)};
  FenceEvent event{.target = "n3", .action = "reboot", .succeeded = true, .completed = 100};
  EXPECT_EQ(unexplained_departures({event}, "n3", 1, now), 1U);
  event.cause.kind = FenceCause::Kind::kNodeLost;
  EXPECT_EQ(unexplained_departures({event}, "n3", 1, now), 1U);
  event.cause = {FenceCause::Kind::kStopFailed, "fs"};
  EXPECT_EQ(unexplained_departures({event}, "n3", 1, now), 0U);
  EXPECT_EQ(unexplained_departures({event}, "n3", 2, now), 1U);
  EXPECT_EQ(unexplained_departures({event}, "n2", 1, now), 1U);
  EXPECT_EQ(unexplained_departures({event}, "n3", 1, now + Seconds(60)), 1U);
}

TEST(FenceEventsTest, HealthNeverAdvisesToConfirmAMember) {
  FenceEvent event{"n1",  "reboot", "", "", "controller on n2", "n1 was missed and is a member again",
                   false, 100};
  event.withdrawn = true;
  ClusterInfo info;
  info.nodes.push_back({.id = 1, .name = "n1", .member = true});
  EXPECT_TRUE(history_findings({event}, info).empty());
  event.failed_attempts = {"level 1 device bmc failed"};
  EXPECT_EQ(history_findings({event}, info).at(0).grade, Finding::Grade::kNote);

  event.withdrawn = false;
  EXPECT_EQ(history_findings({event}, info).at(0).grade, Finding::Grade::kWrong);
  EXPECT_EQ(history_findings({event}, info).at(0).remedy.find("start-without"), std::string::npos);
  info.nodes[0].member = false;
  EXPECT_NE(history_findings({event}, info).at(0).remedy.find("start-without"), std::string::npos);
}

FenceEvent waiting_for_head_start() {
  return {.target = "n1",
          .action = "reboot",
          .origin = "controller on n2",
          .wait = FenceWait::kHeadStart,
          .time_left = Milliseconds(3200),
          .since = 100,
          .requester = {.program = "controller", .node = "n2"}};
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

TEST(FenceEventsTest, ANodeThatWasNotSwitchedOnAgainIsWrongUntilALaterSuccess) {
  const auto event = [](const char* action, bool succeeded, const char* device, std::int64_t second) {
    FenceEvent made{
        .target = "n1", .action = action, .device = device, .succeeded = succeeded, .completed = second};
    made.completed_ms = second * 1000;
    return made;
  };
  const FenceEvent left_off = event("on", false, "bmc", 220), reboot = event("reboot", true, "bmc", 100);
  const std::vector<Finding> findings = history_findings({left_off, reboot}, {});
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].grade, Finding::Grade::kWrong);
  EXPECT_EQ(findings[0].identity(), "fencing/device-failed/bmc");
  EXPECT_THAT(findings[0].text,
              testing::HasSubstr("n1 was switched off for a reboot, and device bmc has not"));
  for (const char* action : {"on", "off", "reboot"})
    EXPECT_TRUE(history_findings({event(action, true, "", 230), left_off, reboot}, {}).empty()) << action;
  // It does not hide that the fencing itself has failed.
  EXPECT_TRUE(has_finding(history_findings({left_off, event("reboot", false, "", 100)}, {}),
                          Finding::Kind::kFencingFailed, "n1"));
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
