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

TEST(Incidents, AnOutageHasTheUnknownTimeThatTheAvailabilityRecordGivesIt) {
  ipc::Availability record;
  auto& gap = *record.add_gaps();
  gap.set_begin_ms(1'010'000);
  gap.set_end_ms(1'050'000);
  auto& outage = *record.add_resources()->add_outages();
  outage.set_cause("found-stopped");
  outage.set_begin_ms(1'050'000);
  outage.set_unknown_ms(40'000);
  EXPECT_EQ(incidents({}, record, {})[0]["outages"][0]["unknown_seconds"], 40);
}

ipc::Availability::Resource& add_resource(ipc::Availability& record, const char* id,
                                          const char* parent = "") {
  auto& resource = *record.add_resources();
  resource.set_id(id);
  resource.set_parent(parent);
  return resource;
}

// The newest comes first.
ipc::Availability::Outage& add_outage(ipc::Availability::Resource& resource, const char* cause,
                                      std::int64_t begin_ms, std::int64_t end_ms) {
  auto& outage = *resource.add_outages();
  outage.set_cause(cause);
  outage.set_begin_ms(begin_ms);
  outage.set_end_ms(end_ms);
  outage.set_down_ms(end_ms == 0 ? 0 : end_ms - begin_ms);
  return outage;
}

TEST(Incidents, ALossOfQuorumAndTheRecoveryFromItAreOne) {
  ipc::Availability record;
  record.set_recorder("n1");
  auto& gap = *record.add_gaps();
  gap.set_begin_ms(1'001'000);
  gap.set_end_ms(1'080'000);
  auto& device = add_resource(record, "fencing");
  device.set_fence_device(true);
  add_outage(device, "found-stopped", 1'080'000, 1'080'253);
  add_outage(add_resource(record, "shop"), "found-stopped", 1'080'000, 1'080'100).set_unknown_ms(79'000);
  const Json told = incidents(
      {happened(1300, kFailure, "later", "n1", "shop"), happened(1080, kQuorumRegained, "regained", ""),
       happened(1070, kFencing, "confirmed", "n3"), happened(1004, kQuorumLost, "no quorum", ""),
       happened(1000, kNodeLost, "n2 was lost", "n2")},
      record, {});
  ASSERT_EQ(told.size(), 2U);
  EXPECT_EQ(told[1]["title"], "n2 was lost, and quorum was lost");
  EXPECT_THAT(story(told[1]), testing::ElementsAre("n2 was lost", "no quorum", "confirmed", "regained"));
  EXPECT_EQ(told[1]["end"], 1080.1);
  ASSERT_EQ(told[1]["outages"].size(), 1U);
  EXPECT_EQ(told[1]["outages"][0]["text"], "found stopped after the loss of quorum");
  EXPECT_EQ(told[1]["outages"][0]["unknown_seconds"], 79);
}

TEST(Incidents, AMinoritysLossOfQuorumKeepsNoIncidentOpen) {
  EXPECT_EQ(
      incidents({happened(1300, kFailure, "failed", "n1", "shop"), happened(1000, kQuorumLost, "lost", "")},
                {}, {})
          .size(),
      2U);
}

TEST(Incidents, FailuresDuringAnOutageBelongToItAlthoughTheFirstOnesAreForgotten) {
  ipc::Availability record;
  add_outage(add_resource(record, "db"), "failure", 1'000'000, 0);
  add_resource(record, "pg", "db");
  const Json told = incidents({happened(1400, kFailure, "pg failed", "n1", "pg"),
                               happened(1200, kFailure, "mail failed", "n1", "mail")},
                              record, {});
  ASSERT_EQ(told.size(), 2U);
  EXPECT_THAT(story(told[0]), testing::ElementsAre("mail failed"));
  EXPECT_THAT(story(told[1]), testing::ElementsAre("pg failed"));
  EXPECT_EQ(told[1]["begin"], 1000);
  EXPECT_TRUE(told[1]["end"].is_null());
}

TEST(Incidents, ADeviceThatHasNowhereToRunKeepsNoneOpen) {
  ipc::Availability record;
  auto& device = add_resource(record, "bmc-n1");
  device.set_fence_device(true);
  add_outage(device, "node-lost", 100'000, 0);
  add_outage(add_resource(record, "shop"), "node-lost", 100'000, 104'000);
  EXPECT_EQ(incidents({happened(100, kNodeLost, "n2 was lost", "n2")}, record, {})[0]["end"], 104);
}

TEST(Incidents, AFailureDuringARestartLastsUntilTheServiceIsBack) {
  ipc::Availability record;
  auto& shop = add_resource(record, "shop");
  auto& rest = add_outage(shop, "stopped", 100'052, 101'500);
  rest.set_planned(true);
  rest.set_recovered_on("n2");
  add_outage(shop, "failure", 100'000, 100'052);
  const Json outage = incidents({}, record, {})[0]["outages"][0];
  EXPECT_EQ(outage["down_seconds"], 1.5);
  EXPECT_EQ(outage["recovered_on"], "n2");
  rest.set_end_ms(0);
  EXPECT_EQ(incidents({}, record, {})[0]["end"], 100.052) << "it was left stopped on purpose";
}

TEST(Incidents, TheTitleSaysWhyARunningNodeWasFenced) {
  ipc::Availability::Fencing fencing;
  EXPECT_EQ(crm::fenced_text("n3", fencing), "n3 went down while it was being fenced");
  fencing.set_finished(true);
  fencing.mutable_cause()->set_kind("stop-failed");
  fencing.mutable_cause()->set_resource("fs");
  std::vector events{happened(104, kNodeLost, "left", "n3"), happened(101, kFencing, "fenced", "n3"),
                     happened(100, kFailure, "fs failed on n3", "n3", "fs")};
  events[0].headline = crm::fenced_text("n3", fencing);
  const Json told = incidents(events, {}, {});
  EXPECT_EQ(told[0]["title"], "fs failed on n3, and n3 was fenced because fs failed to stop");
  EXPECT_THAT(story(told[0]), testing::ElementsAre("fs failed on n3", "fenced", "left"));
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
  EXPECT_EQ(why("node-joined", "n3"), "moved because n3 joined");
  EXPECT_EQ(why("node-lost", "n3"), "moved because n3 joined") << "as release 0.2.0 has recorded it";
  EXPECT_EQ(why("failure", "", "n2"), "failed on n2");
  EXPECT_EQ(why("failure", ""), "failed on n1") << "an older daemon names no node";
}

TEST(Incidents, ADrillsCutIsToldWithItsResultAndWithoutALossOfQuorum) {
  std::vector events{happened(400, kDrillEnded, "as predicted", "n3"),
                     happened(390, kNodeJoined, "joined", "n3"), happened(106, kQuorumLost, "alone", ""),
                     happened(100, kNodeLost, "n3 was cut off", "n3"),
                     happened(99, kDrillBegan, "began", "n3")};
  events[2].members["partition"] = "n3";
  const Json told = incidents(events, {}, {});
  ASSERT_EQ(told.size(), 1U);
  EXPECT_EQ(told[0]["title"], "n3 was cut off");
  EXPECT_THAT(story(told[0]), testing::ElementsAre("began", "n3 was cut off", "joined", "as predicted"));
  events[2].members["partition"] = "n1, n2";
  EXPECT_EQ(incidents(events, {}, {})[0]["title"], "n3 was cut off, and quorum was lost");
}

TEST(Incidents, TheTitleNamesARollThatIsUnderWay) {
  ipc::Availability record;
  add_outage(add_resource(record, "shop"), "no-quorum", 500'000, 560'000);
  const Json told = incidents({happened(900, kFailure, "later", "n1", "shop"),
                               happened(700, kRollEnded, "", ""), happened(100, kRoll, "", "n2")},
                              record, {});
  EXPECT_EQ(told[0]["title"], "later");
  EXPECT_EQ(told[1]["title"], "shop was down because quorum was lost, during a roll");
}

TEST(Incidents, AnOrderlyShutdownIsNone) {
  EXPECT_EQ(incidents({happened(5, kQuorumLost, "", ""), happened(5, kNodeLeft, "", "n2")}, {}, {}),
            Json::array());
}

}  // namespace
}  // namespace systole::web
