#include "web/history/incidents.h"
#include <gmock/gmock.h>
#include "admin/state/figures.h"

namespace systole::web {
namespace {

using enum TimelineEvent::What;

TimelineEvent happened(std::int64_t seconds, TimelineEvent::What what, const char* text, const char* node,
                       const char* resource = "") {
  return {what, seconds * 1000, text, Json::object(), node, resource};
}

std::vector<std::string> story(const Json& incident) {
  std::vector<std::string> texts;
  for (const Json& event : incident["events"]) texts.push_back(event["text"]);
  return texts;
}

TEST(Incidents, OverlappingOnesKeepTheirOwnEvents) {
  ipc::Availability record;
  auto& site = *record.add_resources();
  site.set_id("site");
  auto& outage = *site.add_outages();
  outage.set_begin_ms(1'000'000);
  outage.set_end_ms(1'602'000);
  const Json told =
      incidents({happened(9500, kMove, "planned move", "n1", "site"),
                 happened(9000, kNodeJoined, "joined", "n3"), happened(5000, kCleanup, "cleanup", "", "mail"),
                 happened(1602, kMove, "moved", "n3", "site"), happened(1600, kFencing, "confirmed", "n3"),
                 happened(1300, kFailure, "failed", "n1", "mail"), happened(1000, kNodeLost, "lost", "n3"),
                 happened(990, kChange, "device stopped", ""), happened(10, kChange, "set up", "")},
                record, {});
  ASSERT_EQ(told.size(), 2U);
  EXPECT_THAT(story(told[0]), testing::ElementsAre("failed", "cleanup"));
  EXPECT_THAT(story(told[1]), testing::ElementsAre("device stopped", "lost", "confirmed", "moved", "joined"));
  EXPECT_EQ(told[1]["end"], 1602);
}

TEST(Incidents, OneLastsWhileItsNodeIsNotFenced) {
  const Json told = incidents(
      {happened(900, kNodeLost, "again", "n3"), happened(100, kNodeLost, "lost", "n3")}, {}, {"n3"});
  EXPECT_TRUE(told[0]["end"].is_null());
  EXPECT_EQ(told[1]["end"], 100);
}

TEST(Incidents, AreFoundByAMemberAndByTheExactNode) {
  ipc::Availability record;
  auto& member = *record.add_resources();
  member.set_id("shop");
  member.set_parent("site");
  const Json incident =
      Json::parse(R"({"outages": [{"resource": "site"}], "events": [{"node": "n10", "partition": "n1"}]})");
  EXPECT_TRUE(involves(incident, record, "shop", "n10"));
  EXPECT_FALSE(involves(incident, record, "sit", ""));
  EXPECT_FALSE(involves(incident, record, "", "n1"));
}

TEST(Incidents, TheTimeWithoutQuorumIsTold) {
  ipc::Availability record;
  auto& gap = *record.add_gaps();
  gap.set_begin_ms(1'010'000);
  gap.set_end_ms(1'050'000);
  const Json told = incidents({happened(1050, kQuorumRegained, "", ""), happened(1010, kQuorumLost, "", ""),
                               happened(1000, kNodeLost, "n2 was lost", "n2")},
                              record, {});
  EXPECT_EQ(told[0]["title"], "n2 was lost, and quorum was lost");
  EXPECT_EQ(told[0]["unrecorded_seconds"], 40);
}

TEST(Incidents, WhatWasFoundStoppedMayHaveBeenDownDuringTheGap) {
  ipc::Availability record;
  auto& gap = *record.add_gaps();
  gap.set_begin_ms(1'010'000);
  gap.set_end_ms(1'050'000);
  auto& outage = *record.add_resources()->add_outages();
  outage.set_cause("found-stopped");
  outage.set_begin_ms(1'050'000);
  EXPECT_EQ(incidents({}, record, {})[0]["outages"][0]["unknown_seconds"], 40);
}

TEST(Incidents, ANodeThatSomeoneFencedIsNotCalledLost) {
  std::vector events{happened(101, kFencing, "", "n2"), happened(100, kNodeLost, "n2 was lost", "n2")};
  EXPECT_EQ(incidents(events, {}, {})[0]["title"], "n2 was lost");
  events[0].on_request = true;
  EXPECT_EQ(incidents(events, {}, {})[0]["title"], "n2 was fenced on request");
  events[0].at_ms = 120'000;
  EXPECT_EQ(incidents(events, {}, {})[0]["title"], "n2 was lost");
  events[0].at_ms = 101'000;
  events.push_back(happened(100, kFencing, "failed", "n2"));
  EXPECT_EQ(incidents(events, {}, {})[0]["title"], "n2 was lost");
}

TEST(Incidents, AMoveNamesWhoOrWhatCausedIt) {
  const auto why = [](const char* cause, const char* detail, const char* cause_node = "") {
    ipc::Availability::Event move;
    move.set_from("n1");
    move.set_node("n3");
    move.set_cause(cause);
    move.set_detail(detail);
    move.set_cause_node(cause_node);
    return crm::cause_text(move);
  };
  EXPECT_EQ(why("move", "alice"), "alice moved it");
  EXPECT_EQ(why("node-lost", "n1"), "node n1 was lost");
  EXPECT_EQ(why("node-lost", "n3"), "moved because n3 joined");
  EXPECT_EQ(why("failure", "", "n2"), "failed on n2");
  EXPECT_EQ(why("failure", ""), "failed on n1") << "an older daemon names no node";
}

TEST(Incidents, AnOrderlyShutdownIsNone) {
  EXPECT_EQ(incidents({happened(5, kQuorumLost, "", ""), happened(5, kNodeLeft, "", "n2")}, {}, {}),
            Json::array());
}

}  // namespace
}  // namespace systole::web
