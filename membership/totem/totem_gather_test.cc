// TotemRing while it gathers, against peers that are scripted.
#include <gmock/gmock.h>

#include "membership/totem/totem_ring.h"

namespace systole::membership {
namespace {

NodeLife life(std::uint32_t id) { return {NodeId{id}, Incarnation{1}}; }

class Heard : public RingOutput {
 public:
  void send(NodeId, ByteView) override {}
  void broadcast(const std::vector<NodeId>&, ByteView frame) override {
    if (auto join = decode_join(frame)) joins.push_back(std::move(*join));
  }
  Stored store_sequence(std::uint64_t) override { return full ? Stored::kNo : Stored::kYes; }
  void deliver(Delivered) override {}
  std::vector<Join> joins;
  bool full = false;
};

class Gathering : public ::testing::Test {
 protected:
  Gathering() {
    RingParameters parameters;
    for (std::uint32_t id = 1; id <= 5; ++id) parameters.nodes.push_back(NodeId{id});
    ring = std::make_unique<TotemRing>(
        parameters, life(1), 0, heard,
        Logger([this](Level, auto, auto text) { log.emplace_back(text); }, "ring"));
    ring->start(now);
  }
  // Peers 3 to 5 agree to whatever was said last; 2 is well and heard, but always of its own mind.
  void run(Duration time) {
    for (const Time end = now + time; now < end; now += Milliseconds(1)) {
      if (ring->deadline() <= now) ring->advance(now);
      for (std::uint32_t id = 2; id <= 5; ++id) say(id);
    }
  }
  // Peer 2 and ours, as one join of it tells.
  void two_says(std::uint8_t of_us) {
    Join join{++number, 0, {{life(1), of_us}, {life(2), Opinion::kCandidate | Opinion::kHeard}}};
    Bytes frame;
    encode(frame, join);
    ring->receive(now, life(2), frame);
    ring->advance(now += Milliseconds(20));
  }
  void say(std::uint32_t id) {
    Join join{++number, 0, {}};
    for (std::uint32_t other = 1; other <= 5; ++other) {
      std::uint8_t flags = Opinion::kHeard;
      if (id == 2 && other == 2) flags |= Opinion::kCandidate;
      if (id != 2 && !heard.joins.empty()) flags |= said(other);
      join.nodes.push_back({life(other), flags});
    }
    Bytes frame;
    encode(frame, join);
    ring->receive(now, life(id), frame);
  }
  // Of our last join, about this node.
  std::uint8_t said(std::uint32_t id) const {
    for (const Opinion& o : heard.joins.back().nodes) {
      if (o.life == life(id)) return o.flags & (Opinion::kCandidate | Opinion::kFailed);
    }
    return 0;
  }

  // Peer 2 and 3 are a ring; 2 hears us, and we never hear 3.
  void beats_of_two(Duration time) {
    for (const Time end = now + time; now < end; now += Milliseconds(100)) {
      constexpr std::uint8_t kMember = Opinion::kHeard | Opinion::kMember;
      Bytes frame;
      encode(frame,
             Heartbeat{++number, {7, NodeId{2}}, true, {{life(1), Opinion::kHeard}, {life(3), kMember}}});
      ring->receive(now, life(2), frame);
      if (ring->deadline() <= now) ring->advance(now);
    }
  }

  Heard heard;
  std::vector<std::string> log;
  std::unique_ptr<TotemRing> ring;
  Time now{Seconds(1)};
  std::uint64_t number = 0;
};

TEST_F(Gathering, WhoNeverAgreesIsGivenUpAndNobodyElse) {
  run(Milliseconds(1000));
  for (std::uint32_t id = 2; id <= 5; ++id) EXPECT_EQ(said(id), Opinion::kCandidate) << id;
  run(Milliseconds(300));  // Beyond `consensus`.
  EXPECT_EQ(said(2), Opinion::kCandidate | Opinion::kFailed);
  for (std::uint32_t id = 3; id <= 5; ++id) EXPECT_EQ(said(id), Opinion::kCandidate) << id;
}

// Else two that have each given up the other only in answer would stay so until all give up all.
TEST_F(Gathering, WhoHadGivenUsUpAndTriesAnewIsACandidateAgain) {
  constexpr std::uint8_t kJoins = Opinion::kCandidate | Opinion::kHeard;
  two_says(kJoins);
  ASSERT_EQ(said(2), Opinion::kCandidate);
  two_says(kJoins | Opinion::kFailed);
  EXPECT_EQ(said(2), Opinion::kCandidate | Opinion::kFailed);
  two_says(kJoins);
  EXPECT_EQ(said(2), Opinion::kCandidate);
  two_says(kJoins | Opinion::kFailed | Opinion::kInAnswer);  // To what we said before.
  EXPECT_EQ(said(2), Opinion::kCandidate);
}

TEST_F(Gathering, WhoseDiskIsFullSaysThatItDoesNotCome) {
  heard.full = true;
  run(Milliseconds(1500));
  EXPECT_EQ(said(1), Opinion::kCandidate | Opinion::kFailed);
}

TEST_F(Gathering, WhoIsKeptOutByAPartialCutIsToldOfOnce) {
  beats_of_two(Seconds(4));
  ASSERT_EQ(ring->state(), RingStatus::State::kOperational);
  EXPECT_THAT(log, ::testing::IsEmpty());
  beats_of_two(Seconds(60));
  EXPECT_THAT(log, ::testing::ElementsAre(::testing::HasSubstr("node 2 runs and is heard here")));
  EXPECT_THAT(log, ::testing::ElementsAre(::testing::HasSubstr("nodes 1 and 3 do not hear each other")));
}

}  // namespace
}  // namespace systole::membership
