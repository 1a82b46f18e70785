#include "admin/findings/outage.h"

#include <gmock/gmock.h>

#include "cli/fencing/check_report.h"

namespace systole::cli {
namespace {

using testing::HasSubstr;

class OutageTest : public testing::Test {
 protected:
  OutageTest() {
    check.set_enabled(true);
    check.set_usual_detection_ms(3000);
    target.set_node("n1");
    target.set_member(true);
    forecast.set_executor("n2");
    forecast.set_wait(ipc::FenceWait::HEAD_START);
    forecast.set_least_ms(5000);
    forecast.set_most_ms(5000);
  }

  ipc::FenceCheck check;
  ipc::FenceCheck::Target& target = *check.add_targets();
  ipc::FenceCheck::Forecast& forecast = *target.mutable_forecast();
};

TEST_F(OutageTest, AddsItsPartsAndSaysWhatIsNotMeasured) {
  EXPECT_EQ(
      outage_text(check, target),
      "at least 8.0 s until recovery starts: 3.0 s to notice, 5.0 s for the head start of n1 in a fence race "
      "(stonith-head-start), and the devices' time, which is not measured yet");
  forecast.set_wait(ipc::FenceWait::CONFIGURED_DELAY);
  forecast.set_least_ms(1000);
  forecast.set_measured(true);
  forecast.set_device_ms(1500);
  EXPECT_EQ(outage_text(check, target),
            "5.5 s to 9.5 s until recovery starts: 3.0 s to notice, 1.0 s to 5.0 s for the configured "
            "fencing delay, "
            "1.5 s for the devices");
  EXPECT_THAT(check_json(check, {}),
              HasSubstr(R"("expected":{"least_ms":5500,"most_ms":9500,"complete":true)"));
}

TEST_F(OutageTest, WithoutADeviceOnlyAWatchdogGivesOne) {
  forecast.Clear();
  EXPECT_EQ(outage_text(check, target), "");
  target.set_watchdog_ms(10'000);
  EXPECT_THAT(outage_text(check, target), testing::StartsWith("13.0 s until recovery starts"));
}

TEST_F(OutageTest, ThereIsNoneWithoutFencingOrWithoutAForecast) {
  check.set_enabled(false);
  EXPECT_FALSE(expected_outage(check, target));
  check.set_enabled(true);
  target.set_watchdog_ms(10'000);
  target.clear_forecast();
  EXPECT_FALSE(expected_outage(check, target));
}

TEST_F(OutageTest, ASlowDeviceIsANoteWithTheRemedyInHealthAndCheck) {
  EXPECT_EQ(outage_findings(check).size(), 1U);
  forecast.set_measured(true);
  forecast.set_device_ms(7000);
  forecast.set_lead_ms(5000);
  forecast.set_too_slow(true);
  EXPECT_FALSE(any_wrong(outage_findings(check)));
  for (const std::vector<Finding>& findings : {outage_findings(check), check_findings(check)}) {
    EXPECT_THAT(
        findings.back().text,
        HasSubstr(
            "fencing n1 took 7.0 s, but the fencing orders of n1 and n2 can be as little as 5.0 s apart"));
    EXPECT_THAT(findings.back().remedy, HasSubstr("stonith-head-start"));
  }
}

TEST_F(OutageTest, AShortLeadIsNotCalledFreeOfProblems) {
  forecast.set_lead_ms(1000);
  EXPECT_THAT(check_text(check, {}), HasSubstr("can win the race"));
  EXPECT_THAT(check_text(check, {}), HasSubstr("No problems found"));
  forecast.set_too_slow(true);
  EXPECT_THAT(outage_findings(check).back().text, HasSubstr("fencing n1 has not been timed yet, and the"));
  EXPECT_THAT(check_text(check, {}), testing::Not(HasSubstr("No problems found")));
}

TEST_F(OutageTest, ThereIsNoneForANodeThatIsLostOrWhoseDeviceFails) {
  target.set_fencing_ms(60'000);
  ipc::FenceCheck::Reading& reading = *target.add_levels()->add_devices()->add_readings();
  reading.set_from("n2");
  reading.set_state(ipc::FenceCheck::Reading::ON);
  EXPECT_THAT(check_text(check, {}), HasSubstr("at least 8.0 s"));
  reading.set_state(ipc::FenceCheck::Reading::FAILED);
  EXPECT_THAT(check_text(check, {}), HasSubstr("no recovery: no other member can fence it"));
  EXPECT_THAT(check_json(check, {}), HasSubstr(R"("expected":null)"));
  target.set_member(false);
  EXPECT_TRUE(outage_findings(check).empty());
}

TEST_F(OutageTest, WhereNoRecoveryWouldStartTheReasonReplacesTheFigure) {
  target.set_fencing_ms(60'000);
  forecast.Clear();
  EXPECT_EQ(outage_findings(check).at(0).text,
            "if n1 is lost, no recovery starts: no other member can fence it");
  target.clear_forecast();
  ASSERT_EQ(outage_findings(check).size(), 1U);
  EXPECT_EQ(outage_findings(check)[0].grade, Finding::Grade::kNote);
  EXPECT_THAT(check_text(check, {}), HasSubstr("no recovery: the remaining members would have no quorum"));
  EXPECT_THAT(check_text(check, {}), testing::Not(HasSubstr("until recovery starts")));
}

}  // namespace
}  // namespace systole::cli
