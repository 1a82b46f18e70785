#include "controller/health/tracker.h"

#include <gmock/gmock.h>

#include "controller/health/ledger.h"

namespace systole::controller::health {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

Finding outage(const char* kind, bool wrong = true) {
  return {"resource", kind, "db", "", "text", "", wrong};
}

Finding down(const char* id, const std::string& follows = "", bool wrong = true) {
  return {.area = "resource", .kind = "not-running", .object = id, .wrong = wrong, .follows = follows};
}
constexpr const char* kStore = "resource/not-running/store";

class IncidentTracker : public testing::Test {
 protected:
  // One evaluation in each second. Returns "SECOND begin KIND SINCE" and "SECOND end UNTIL".
  std::vector<std::string> lasts(int seconds, std::vector<Finding> findings, bool partial = false) {
    std::vector<std::string> events;
    for (const int end = second + seconds; second < end; ++second) {
      const auto decision = tracker.judge({findings, true, false, {"n1"}, partial}, ledger.ongoing(),
                                          Time(Seconds(second)), WallTime(Seconds(second)));
      for (Incident each : decision.begun) {
        each.id =
            fmt::format("{} begin {} {}", second, each.finding.kind, epoch_seconds(*each.finding.since));
        for (const auto& [subject, effect] : each.effects)
          each.id += (subject == each.effects.begin()->first ? ": " + each.finding.object + " with " : " ") +
                     effect.object;
        events.push_back(each.id);
        ledger.merge({each});
      }
      ledger.merge(decision.eased);
      for (const Tracker::Ending& each : decision.ended) {
        events.push_back(fmt::format("{} end {}", second, epoch_seconds(each.until)));
        ledger.merge({{each.id, {}, each.until}});
      }
    }
    return events;
  }
  int second = 100;
  Tracker tracker;
  Ledger ledger;
};

TEST_F(IncidentTracker, AnOutageHasOneBeginningAndOneEndWhateverItsKinds) {
  EXPECT_THAT(lasts(5, {outage("not-running")}), ElementsAre("102 begin not-running 100"));
  EXPECT_THAT(lasts(60, {outage("not-running", false)}), IsEmpty());
  EXPECT_THAT(lasts(30, {outage("blocked"), outage("not-running")}), IsEmpty());
  EXPECT_THAT(lasts(5, {}), IsEmpty());
  EXPECT_THAT(lasts(30, {outage("no-primary")}), IsEmpty());
  EXPECT_THAT(lasts(60, {}), ElementsAre("240 end 230"));
}

TEST_F(IncidentTracker, AFindingThatFlapsBeginsOnceAndAMomentaryOneNever) {
  EXPECT_THAT(lasts(2, {outage("not-running")}), IsEmpty());
  EXPECT_THAT(lasts(18, {}), IsEmpty());
  std::vector<std::string> events;
  for (int i = 0; i < 20; ++i) {
    std::ranges::copy(lasts(1, {outage("not-running")}), std::back_inserter(events));
    std::ranges::copy(lasts(4, {}), std::back_inserter(events));
  }
  EXPECT_THAT(events, ElementsAre("125 begin not-running 120"));
}

TEST_F(IncidentTracker, ANoteBeginsNothingAndDoesNotProlongAnOutageForEver) {
  EXPECT_THAT(lasts(400, {outage("not-running", false)}), IsEmpty());
  EXPECT_THAT(lasts(10, {outage("not-running")}), ElementsAre("502 begin not-running 500"));
  EXPECT_THAT(lasts(400, {outage("not-running", false)}), ElementsAre("810 end 510"));
}

TEST_F(IncidentTracker, AnAbsentNodeIsAnnouncedWhenItsLinksHaveTimedOut) {
  EXPECT_THAT(lasts(20, {{"nodes", "node-absent", "n2"}}), ElementsAre("110 begin node-absent 100"));
}

TEST_F(IncidentTracker, WithoutQuorumOnlyThatBeginsAndNothingEnds) {
  lasts(5, {outage("blocked")});
  EXPECT_THAT(
      lasts(60, {{"ring", "no-dc", ""}, {"quorum", "no-quorum", ""}, {"nodes", "node-absent", "n2"}}, true),
      ElementsAre("120 begin no-quorum 105"));
  EXPECT_THAT(lasts(20, {}), ElementsAre("175 end 165", "175 end 165"));
}

TEST_F(IncidentTracker, WhatWasNotCheckedIsLeftAlone) {
  const Finding secret{.area = "secrets", .kind = "missing-secret", .object = "bmc", .since = WallTime()};
  ledger.merge({{"1", secret}, {"2", {.area = "disk", .kind = "disk-full", .object = "/", .host = "n2"}}});
  EXPECT_THAT(lasts(30, {{"disk", "disk-full", "/", "n1"}, {"disk", "disk-full", "/", "n3"}}),
              ElementsAre("110 begin disk-full 100"));
}

TEST_F(IncidentTracker, ARecordedBeginningCountsUnlessItIsInTheFuture) {
  Finding early = outage("blocked"), late{"fencing", "unclean", "n2"};
  early.since = WallTime(Seconds(40));
  late.since = WallTime(Seconds(900));
  EXPECT_THAT(lasts(5, {early, late}), ElementsAre("102 begin unclean 100", "102 begin blocked 40"));
}

TEST_F(IncidentTracker, OneCauseIsOneIncidentUntilItsLastEffectHasStarted) {
  EXPECT_THAT(lasts(60, {down("a", kStore), down("b", kStore, false), down("store")}),
              ElementsAre("102 begin not-running 100: store with a b"));
  EXPECT_THAT(lasts(10, {down("a", kStore), down("b", kStore), down("store", "", false)}), IsEmpty());
  tracker = {};  // Another node announces.
  EXPECT_THAT(lasts(100, {down("a", "", false), down("b", "resource/not-running/a", false)}), IsEmpty());
  EXPECT_THAT(lasts(20, {}), ElementsAre("280 end 270"));
}

TEST_F(IncidentTracker, AnEffectThatStaysDownForItsOwnReasonGetsItsIncident) {
  lasts(10, {down("a", kStore), down("b", kStore), down("store")});
  EXPECT_THAT(lasts(30, {down("a"), down("b", "resource/not-running/a")}),
              ElementsAre("112 begin not-running 110: a with b", "123 end 113"));
  EXPECT_THAT(lasts(20, {}), ElementsAre("150 end 140"));
}

TEST_F(IncidentTracker, WhatAnAlertHasNotListedIsNotHiddenBehindIt) {
  const Finding absent{"nodes", "node-absent", "n2"};
  const std::string cause = absent.identity();
  EXPECT_THAT(lasts(20, {absent, down("a", cause)}), ElementsAre("110 begin node-absent 100: n2 with a"));
  EXPECT_THAT(lasts(20, {absent, down("a", cause), down("other")}), ElementsAre("122 begin not-running 120"));
  EXPECT_THAT(lasts(20, {absent, down("other")}), IsEmpty());
  EXPECT_THAT(lasts(20, {absent, down("other"), down("a", cause), down("b", cause)}),
              ElementsAre("162 begin not-running 160: a with b"));
}

TEST_F(IncidentTracker, ACauseThatIsANoteHidesNothing) {
  const Finding roll{.area = "roll", .kind = "roll", .wrong = false};
  EXPECT_THAT(lasts(60, {roll, down("a", roll.identity()), down("b", roll.identity())}),
              ElementsAre("102 begin not-running 100: a with b"));
}

TEST_F(IncidentTracker, LostQuorumEndsWhenItsServicesRunAgain) {
  const Finding quorum{"quorum", "no-quorum", ""};
  EXPECT_THAT(lasts(20, {quorum, down("a", quorum.identity())}, true), testing::SizeIs(1));
  EXPECT_THAT(lasts(60, {down("a", "", false)}), IsEmpty());
  EXPECT_THAT(lasts(20, {}), ElementsAre("190 end 180"));
}

TEST_F(IncidentTracker, ALinkThatCannotBeCheckedIsNotResolved) {
  const Finding link{"links", "link-down", "n2:1", "n1"};
  EXPECT_THAT(lasts(20, {link}), ElementsAre("110 begin link-down 100"));
  EXPECT_THAT(lasts(60, {{.area = "nodes", .kind = "node-absent", .object = "n2", .wrong = false}}),
              IsEmpty());
  EXPECT_THAT(lasts(60, {{"ring", "no-membership", "", "n1"}}), ElementsAre("190 begin no-membership 180"));
  EXPECT_THAT(lasts(20, {link}), ElementsAre("250 end 240"));
  EXPECT_THAT(lasts(20, {{.area = "nodes", .kind = "node-absent", .object = "n", .wrong = false}}),
              ElementsAre("270 end 260"));
}

Incident incident_of(int number, std::optional<int> until, Told told) {
  Incident incident{fmt::format("{:05}", number), outage("blocked"), {}, {{"a", told}}};
  incident.finding.since = WallTime(Seconds(number));
  if (until) incident.until = WallTime(Seconds(*until));
  return incident;
}

TEST(IncidentLedger, ReadsItsFirstFormatAndRefusesALaterOne) {
  const std::string stored =
      R"(<incidents format="1"><incident id="00ff" area="disk" kind="disk-full" object="/var" host="n1" )"
      R"(text="&lt;&quot;é" remedy="free some" since="1000" until="2500"><recipient id="a/r" told="1"/>)"
      R"(</incident></incidents>)";
  Ledger ledger;
  ledger.merge(parse_incidents(stored).value());
  ASSERT_EQ(ledger.owed_to("a/r").size(), 1U);
  EXPECT_EQ(ledger.find("00ff")->finding.text, "<\"é");
  EXPECT_EQ(incidents_text(ledger.all()), stored);
  EXPECT_EQ(parse_incidents(R"(<incidents format="2"/>)").error().code, Errc::kUnsupported);
  EXPECT_EQ(parse_incidents(stored.substr(0, 60)).error().code, Errc::kParse);
  EXPECT_EQ(parse_incidents(R"(<incidents format="1"><incident id="1"/></incidents>)").error().code,
            Errc::kParse);
}

TEST(IncidentLedger, EffectsAreStoredAndOutlastACopyWithoutThem) {
  const Incident bare = incident_of(1, {}, Told::kBeginning);
  Incident whole = bare, eased = bare;
  whole.effects = {{"/outage/a", {"a"}}, {"/outage/b", {"b"}}};
  eased.effects = {{"/outage/a", {"a", true}}, {"/outage/b", {"b"}}};
  for (const auto& copies : {std::vector{bare, whole, eased}, {eased, whole, bare}}) {
    Ledger ledger;
    ledger.merge(copies);
    EXPECT_EQ(parse_incidents(incidents_text(ledger.all())).value().at(0).effects, eased.effects);
  }
}

TEST(IncidentLedger, CopiesMergeInAnyOrder) {
  const std::vector<Incident> copies{incident_of(1, {}, Told::kNothing), incident_of(1, {}, Told::kBeginning),
                                     incident_of(1, 9, Told::kNothing), incident_of(1, 7, Told::kEnd)};
  std::set<std::uint64_t> digests;
  std::vector<std::size_t> order{0, 1, 2, 3};
  do {
    Ledger ledger;
    for (const std::size_t index : order) ledger.merge({copies[index]});
    EXPECT_TRUE(is_settled(*ledger.find("00001")));
    digests.insert(ledger.digest());
  } while (std::ranges::next_permutation(order).found);
  EXPECT_EQ(digests.size(), 1U);
}

TEST(IncidentLedger, AnEndComesBeforeTheNextBeginningEvenIfTheClockWentBack) {
  Ledger ledger;
  ledger.merge({incident_of(1, {}, Told::kNothing), incident_of(5, 6, Told::kBeginning)});
  EXPECT_THAT(ledger.owed_to("a"), ElementsAre(ledger.find("00005")));
  EXPECT_THAT(ledger.owed_to("b"), IsEmpty());
}

TEST(IncidentLedger, IsBoundedAndCountsWhatItDrops) {
  std::vector<Incident> incidents{incident_of(0, {}, Told::kNothing)};
  for (int i = 1; i <= 5003; ++i) incidents.push_back(incident_of(i, i, Told::kNothing));
  for (int i = 6000; i < 8000; ++i) incidents.push_back(incident_of(i, i, Told::kEnd));
  Ledger ledger;
  EXPECT_EQ(ledger.merge(incidents), 3U);
  EXPECT_EQ(ledger.all().size(), 1 + Ledger::kMostSettled + Ledger::kMostUnsettled);
  EXPECT_EQ(ledger.ongoing().size(), 1U);
  EXPECT_EQ(ledger.find("06999"), nullptr);
}

TEST_F(IncidentTracker, TheNoteThatAServiceRanTwiceIsOneIncident) {
  const Finding note{.area = "resource",
                     .kind = "ran-twice",
                     .object = "db",
                     .wrong = false,
                     .since = WallTime(Seconds(99))};
  EXPECT_THAT(lasts(3600, {note}), ElementsAre("102 begin ran-twice 99", "229 end 219"));
}

}  // namespace
}  // namespace systole::controller::health
