#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "admin/state/figures.h"
#include "cli/crm/availability/availability_text.h"
#include "cli/crm/commands/explain_time.h"

namespace systole::crm {
namespace {

constexpr std::int64_t kMarch1Ms = 1'772'323'200'000;

LocalTime one_hour_east(WallTime time) { return {time, Seconds(3600)}; }

ipc::Availability sample_record() {
  ipc::Availability record;
  record.set_since_ms(kMarch1Ms);
  record.set_until_ms(kMarch1Ms + 7'200'000);
  record.set_recorder("n1");
  for (const char* id : {"site", "db"}) {
    ipc::Availability::Resource& resource = *record.add_resources();
    resource.set_id(id);
    if (record.resources_size() == 2) resource.set_parent("site");
    resource.set_state(ipc::Availability::UP);
    resource.set_up_ms(6'000'000);
    resource.set_unplanned_ms(1);
    resource.set_unplanned_outages(1);
    resource.set_unknown_ms(1'199'999);
    ipc::Availability::Outage& outage = *resource.add_outages();
    outage.set_begin_ms(kMarch1Ms + 60'000);
    outage.set_end_ms(kMarch1Ms + 60'001);
    outage.set_down_ms(1);
    outage.set_cause("failure");
    outage.set_node("n2");
    outage.set_detail("monitor: error");
    outage.set_exit_reason("{0}\x1b[2J");
  }
  record.add_resources()->set_id("idle");
  record.mutable_resources(2)->set_state(ipc::Availability::NEVER_STARTED);
  return record;
}

TEST(AvailabilityText, ListsAContainersOutagesOnceAndNeverRoundsUpTo100Percent) {
  EXPECT_EQ(availability_text(sample_record(), false, one_hour_east),
            "From 2026-03-01 01:00:00 to 2026-03-01 03:00:00\n\n"
            "RESOURCE  STATE          AVAILABILITY    MTBF  MTTR  UNPLANNED  PLANNED  UNKNOWN\n"
            "site      up                 99.9999%  1h 40m   1ms    1ms (1)        -  19m 59s\n"
            "  db      up                 99.9999%  1h 40m   1ms    1ms (1)        -  19m 59s\n"
            "idle      never started             -       -     -          -        -        -\n\n"
            "BEGAN                DOWN  RESOURCE  KIND       CAUSE\n"
            "2026-03-01 01:01:00   1ms  site      unplanned  failed on n2 (monitor: error): {0}\\x1b[2J\n");
}

TEST(AvailabilityFigures, PlannedAndUnknownTimeAreLeftOut) {
  ipc::Availability::Resource resource;
  resource.set_up_ms(900);
  resource.set_planned_ms(800);
  resource.set_unknown_ms(5000);
  EXPECT_EQ(figures_of(resource).availability, 1);
  EXPECT_EQ(figures_of(resource).mtbf_ms, std::nullopt);
  resource.set_unplanned_ms(100);
  resource.set_unplanned_outages(2);
  const Figures figures = figures_of(resource);
  EXPECT_EQ(std::tuple(figures.mtbf_ms, figures.mttr_ms, figures.availability, figures.with_planned),
            std::tuple(450, 50, 0.9, 0.5));
}

TEST(AvailabilityFigures, WhatNeverRanHasNoMtbf) {
  ipc::Availability::Resource resource;
  resource.set_unplanned_ms(100);
  resource.set_unplanned_outages(1);
  EXPECT_EQ(figures_of(resource).mtbf_ms, std::nullopt);
  EXPECT_EQ(figures_of(resource).availability, 0);
}

TEST(AvailabilityFigures, JsonHasSecondsAndNullForWhatIsNotKnown) {
  const auto json = availability_json(sample_record());
  EXPECT_EQ(json["resources"][0]["outages"][0]["end"].dump(), "1772323260.001");
  EXPECT_TRUE(json["resources"][2]["availability"].is_null());
  EXPECT_EQ(json["resources"][2]["state"].dump(), "\"never-started\"");
}

TEST(AvailabilitySince, MeansTheBeginningOfTheDayOrMinute) {
  const auto since = [](const char* text) {
    const WallTime now(Milliseconds(kMarch1Ms + 7'200'000));
    return to_ms(parse_past_time(text, now, one_hour_east, TimeEdge::kBegin)->time_since_epoch()) - kMarch1Ms;
  };
  EXPECT_EQ(since("2026-03-01"), -3'600'000);
  EXPECT_EQ(since("01:02"), 120'000);
}

}  // namespace
}  // namespace systole::crm
