#include "controller/availability/record.h"

#include <gtest/gtest.h>

#include <random>

#include "controller/availability/cluster_events.h"
#include "controller/availability/encoding.h"
#include "controller/availability/exchange.h"
#include "controller/availability/summary.h"
#include "ipc/systole.pb.h"
#include "tests/fixtures/fixtures.h"

namespace systole::controller::availability {
namespace {

constexpr std::int64_t kEpoch = 1'800'000'000'000;

TEST(AvailabilityRecord, AnyOrderOfArrivalGivesTheSameBoundedRecord) {
  const RecordLimits limits{.entries = 30, .states_of_one = 12, .events_of_one = 4, .spans = 1000};
  for (unsigned seed = 0; seed < 20; ++seed) {
    std::mt19937 random(seed);
    Batch all;
    for (int i = 0; i < 200; ++i) {
      const auto at = static_cast<std::int64_t>(random() % 300) * 3'600'000;
      const auto state = static_cast<State>(random() % 5);
      all.entries.push_back({at, fmt::format("r{}", random() % 5),
                             state == State::kDeleted ? State::kFailedOperation : state, "c",
                             fmt::format("n{}", random() % 2)});
      all.spans.push_back({at, at + 3'600'000, static_cast<std::int64_t>(random() % 2)});
    }
    Record one(limits), other(limits);
    one.merge(all);
    std::ranges::shuffle(all.entries, random);
    std::ranges::shuffle(all.spans, random);
    other.merge(all);
    ASSERT_EQ(one.everything(), other.everything()) << seed;
    EXPECT_EQ(one.digests(), other.digests());
    EXPECT_LE(one.size(), 30U + 5U);
    EXPECT_TRUE(one.merge(all).empty());
  }
}

TEST(AvailabilityRecord, AFlappingResourceDisplacesOnlyItsOwnPast) {
  Record record({.entries = 100, .states_of_one = 10});
  record.add({1, "calm", State::kUnplanned});
  record.add({2, "calm", State::kUp});
  for (std::int64_t at = 10; at < 1000; ++at)
    record.add({at, "flaps", at % 2 == 0 ? State::kUp : State::kUnplanned});
  EXPECT_EQ(record.states().at("calm").size(), 2U);
  EXPECT_EQ(record.states().at("flaps").size(), 10U);
}

TEST(AvailabilityRecord, APresentStateIsKeptButADeletedResourceIsForgotten) {
  Record record({.entries = 3});
  record.merge({{{1, "old", State::kUp}, {2, "gone", State::kUp}, {3, "gone", State::kDeleted}}, {}});
  for (std::int64_t at = 10; at < 20; ++at) record.add({at, "busy", State::kUp});
  EXPECT_NE(record.latest("old"), nullptr);
  EXPECT_EQ(record.latest("gone"), nullptr);
}

TEST(AvailabilityFile, EveryTruncationAndEveryFlippedByteLeavesAPrefix) {
  const std::vector<Batch> batches = {
      {{{5, "r", State::kUp, "", "n1"}}, {{0, 10, 0}}},
      {{{15, "r", State::kUnplanned, "failure", "n1", "d", "e"}}, {{10, 20, 0}}}};
  Bytes file = file_header();
  std::vector<std::size_t> ends;
  for (const Batch& batch : batches) {
    std::ranges::copy(file_frames(batch), std::back_inserter(file));
    ends.push_back(file.size());
  }
  const auto whole_frames = [&ends](std::size_t good) {
    return static_cast<std::size_t>(
        std::ranges::count_if(ends, [good](std::size_t end) { return end <= good; }));
  };
  for (std::size_t size = 0; size <= file.size(); ++size) {
    const auto torn = read_file("f", ByteView(file).first(size));
    ASSERT_TRUE(torn);
    EXPECT_EQ(torn->record.size(), whole_frames(size));
    EXPECT_EQ(torn->record.end(), 10 * static_cast<std::int64_t>(whole_frames(size)));
    if (size == file.size()) break;
    Bytes damaged = file;
    damaged[size] ^= 0x40;
    const auto flipped = read_file("f", damaged);
    ASSERT_TRUE(flipped);
    EXPECT_EQ(flipped->record.size(), whole_frames(size));
    EXPECT_GT(flipped->damaged_bytes, 0U);
  }
}

TEST(AvailabilityFile, Version1KeepsItsBytes) {
  const Batch batch{{{5, "r", State::kUnplanned, "c", "n", "d", "e"}}, {{1, 9, -2}}};
  EXPECT_EQ(as_text(file_header()), "systole-availability 1\n");
  EXPECT_EQ(fmt::format("{:02x}", fmt::join(file_frames(batch), "")),
            "420000005e7f41b60100000005000000000000000100000072030100000063010000006e01000000"
            "6401000000650100000001000000000000000900000000000000feffffffffffffff");
}

TEST(AvailabilityFile, ANewerFormatIsRefused) {
  const auto read = read_file("/x", as_bytes("systole-availability 2\nanything"));
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, Errc::kUnsupported);
}

TEST(AvailabilityFile, ValuesOutOfRangeAreRefused) {
  EXPECT_FALSE(decode(encode(Batch{{{-1, "r"}}, {}})));
  EXPECT_FALSE(decode(encode(Batch{{{1, "r", State{9}}}, {}})));
  EXPECT_FALSE(decode(encode(Batch{{}, {{5, 4, 0}}})));
  EXPECT_FALSE(decode(encode(Batch{{}, {{0, INT64_MAX, 0}}})));
}

TEST(AvailabilityExchange, TheBestInformedRecords) {
  Exchange exchange;
  exchange.add(NodeId{1}, {.watching = true, .record_end = 5});
  exchange.add(NodeId{3}, {.watching = true, .record_end = 9});
  exchange.add(NodeId{2}, {.watching = true, .record_end = 9});
  EXPECT_EQ(exchange.recorder(), NodeId{2});
  exchange.add(NodeId{1}, {.watching = true, .watched_ms = 1000});
  EXPECT_EQ(exchange.recorder(), NodeId{1});
}

class AvailabilitySummary : public testing::Test {
 protected:
  void SetUp() override {
    for (Entry entry : std::vector<Entry>{{0, "r", State::kUp, "", "n1"},
                                          {100, "r", State::kUnplanned, "failure", "n1"},
                                          {110, "r", State::kUp, "", "n1"},
                                          {200, "r", State::kPlanned, "move", "n1"},
                                          {205, "r", State::kUp, "", "n2"},
                                          {390, "r", State::kUnplanned, "node-lost", "n2"},
                                          {520, "r", State::kUp, "", "n1"}}) {
      entry.at += kEpoch;
      record.add(entry);
    }
    record.merge({{}, {{kEpoch, kEpoch + 400, 0}, {kEpoch + 500, kEpoch + 1000, 0}}});
  }
  Result<ipc::Availability> ask(std::int64_t since, std::int64_t until, const char* resource = "r") {
    ipc::AvailabilityRequest request;
    request.set_since_ms(since);
    request.set_until_ms(until);
    request.add_resources(resource);
    request.set_most_outages(10);
    request.set_most_events(10);
    return summarize(record, {}, {kEpoch + 1000, kEpoch + 1000, 0}, request);
  }
  Record record;
};

TEST_F(AvailabilitySummary, TimeOutsideTheSpansIsUnknownEvenWithinAnOutage) {
  const ipc::Availability answer = *ask(0, 0);
  const auto& r = answer.resources(0);
  EXPECT_EQ(std::tuple(r.up_ms(), r.unplanned_ms(), r.planned_ms(), r.unknown_ms()),
            std::tuple(855, 40, 5, 100));
  EXPECT_EQ(std::tuple(r.unplanned_outages(), r.planned_outages()), std::tuple(2U, 1U));
  EXPECT_EQ(std::tuple(r.outages(0).down_ms(), r.outages(0).unknown_ms(), r.outages(0).recovered_on()),
            std::tuple(30, 100, "n1"));
  ASSERT_EQ(answer.gaps_size(), 1);
  EXPECT_EQ(answer.gaps(0).begin_ms(), kEpoch + 400);
  EXPECT_EQ(answer.gaps(0).end_ms(), kEpoch + 500);
  ASSERT_EQ(answer.events_size(), 2);
  EXPECT_EQ(std::tuple(answer.events(1).from(), answer.events(1).node(), answer.events(1).cause()),
            std::tuple("n1", "n2", "move"));
}

TEST_F(AvailabilitySummary, AMoveHasTheCauseOfTheUnplannedPartOfItsOutage) {
  record.add({kEpoch + 600, "r", State::kPlanned, "stopped", "n1"});
  record.add({kEpoch + 610, "r", State::kUnplanned, "failure", "n2", "start: error"});
  record.add({kEpoch + 615, "r", State::kPlanned, "stopped", "n2"});
  record.add({kEpoch + 620, "r", State::kUp, "", "n3"});
  const ipc::Availability::Event move = ask(0, 0)->events(0);
  EXPECT_EQ(std::tuple(move.from(), move.cause(), move.cause_node(), move.detail()),
            std::tuple("n1", "failure", "n2", "start: error"));
}

TEST_F(AvailabilitySummary, AMembersMovesFromBeforeItWasGroupedStayListed) {
  const Catalog catalog(*cib::Document::parse(
      R"(<cib><configuration><resources><group id="g"><primitive id="r" class="ocf" type="Dummy"/></group>)"
      "</resources></configuration><status/></cib>"));
  record.add({kEpoch + 600, "g", State::kUp, "", "n1"});
  for (const char* id : {"r", "g"}) {
    record.add({kEpoch + 700, id, State::kPlanned, "move", "n1"});
    record.add({kEpoch + 710, id, State::kUp, "", "n3"});
  }
  ipc::AvailabilityRequest request;
  request.set_most_events(10);
  const auto answer = summarize(record, catalog, {kEpoch + 1000, kEpoch + 1000, 0}, request);
  std::string moves;
  for (const auto& event : answer->events())
    moves += event.resource() + " " + event.from() + " " + event.node() + ",";
  EXPECT_EQ(moves, "g n1 n3,r n2 n1,r n1 n2,");
}

TEST_F(AvailabilitySummary, APeriodCutsOutagesAtItsEdges) {
  const auto r = ask(kEpoch + 105, kEpoch + 202)->resources(0);
  EXPECT_EQ(std::tuple(r.up_ms(), r.unplanned_ms(), r.planned_ms()), std::tuple(90, 5, 2));
  EXPECT_EQ(r.state(), ipc::Availability::PLANNED);
  EXPECT_EQ(r.outages(0).end_ms(), 0);
  EXPECT_EQ(r.outages(1).begin_ms(), kEpoch + 100);
  EXPECT_EQ(ask(0, kEpoch + 450)->resources(0).state(), ipc::Availability::UNKNOWN);
  EXPECT_EQ(ask(kEpoch + 5000, 0)->resources(0).up_ms(), 0);
}

TEST_F(AvailabilitySummary, WhatIsFoundStoppedHasTheUnknownTimeSinceItWasLastSeenUp) {
  record = Record();
  record.merge({{}, {{kEpoch, kEpoch + 5000, 0}, {kEpoch + 32'000, kEpoch + 60'000, 0}}});
  record.add({kEpoch, "r", State::kUp, "", "n1"});
  record.add({kEpoch + 32'050, "r", State::kUnknown, "not-probed"});
  record.add({kEpoch + 32'250, "r", State::kUnplanned, "found-stopped"});
  record.add({kEpoch + 32'750, "r", State::kUp, "", "n1"});
  record.add({kEpoch + 50'000, "r", State::kUnplanned, "found-stopped"});
  record.add({kEpoch + 50'100, "r", State::kUp, "", "n1"});
  const auto since = [&](std::int64_t time) {
    ipc::AvailabilityRequest request;
    request.set_since_ms(time);
    request.set_most_outages(10);
    return summarize(record, {}, {kEpoch + 60'000, kEpoch + 60'000, 0}, request)->resources(0);
  };
  const auto r = since(0);
  EXPECT_EQ(std::tuple(r.outages(1).down_ms(), r.outages(1).unknown_ms()), std::tuple(500, 27'200));
  EXPECT_EQ(r.unknown_ms(), 27'200);
  EXPECT_EQ(r.outages(0).unknown_ms(), 0) << "it was seen up after the gap";
  EXPECT_EQ(since(kEpoch + 30'000).outages(1).unknown_ms(), 2200);
}

TEST_F(AvailabilitySummary, BadRequestsAreRefused) {
  EXPECT_EQ(ask(0, 0, "other").error().code, Errc::kNotFound);
  EXPECT_EQ(ask(-1, 0).error().code, Errc::kInvalidArgument);
  EXPECT_EQ(ask(INT64_MAX, 0).error().code, Errc::kInvalidArgument);
  EXPECT_EQ(ask(kEpoch + 2, kEpoch + 1).error().code, Errc::kInvalidArgument);
}

TEST(AvailabilityRecord, ALossThatTheLastReleaseRecordedIsGivenNoFencing) {
  const auto stored =
      read_file("availability",
                to_bytes(fixtures::read_file(SYSTOLE_SOURCE_DIR "/tests/fixtures/893dac9d/availability")));
  ASSERT_TRUE(stored);
  EXPECT_EQ(stored->damaged_bytes, 0U);
  const std::vector<Entry> entries = stored->record.everything().entries;
  EXPECT_GE(std::ranges::count(entries, std::string(causes::kNodeLost), &Entry::cause), 3);
  for (const Entry& entry : entries) EXPECT_FALSE(fencing_of(entry)) << entry.resource;
}

TEST(AvailabilityRecord, ClusterEventsFitIntoTheFileOfAnEarlierRelease) {
  Bytes content = to_bytes(fixtures::read_file(SYSTOLE_SOURCE_DIR "/tests/fixtures/33fda857/availability"));
  const Bytes added = file_frames({{cleanup_entry("app", "", "alice@n1")}, {}});
  content.insert(content.end(), added.begin(), added.end());
  const auto stored = read_file("availability", content);
  ASSERT_TRUE(stored);
  EXPECT_EQ(stored->damaged_bytes, 0U);
  ASSERT_EQ(stored->record.states().at("app").size(), 3U);
  EXPECT_EQ(stored->record.states().at("app")[1]->cause, "stopped");
  EXPECT_EQ(stored->record.states().size(), 2U)
      << "an older daemon would list any other as a deleted resource";
  EXPECT_EQ(cluster_event_of(*stored->record.events().at("#cleanup").front()).value_or(ClusterEvent()).by(),
            "alice@n1");
}

}  // namespace
}  // namespace systole::controller::availability
