// The quorum disk: slots, stories of elections, and random worlds of nodes that crash, hang and tear sectors.
#include "qdevice/disk/disk_election.h"

#include <gmock/gmock.h>

#include <random>

namespace systole::qdevice {
namespace {

using std::chrono::seconds;
using Ms = std::chrono::milliseconds;
using Flag = Slot::Flag;

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t kSeeds = 15;  // Much slower there.
#else
constexpr std::uint64_t kSeeds = 200;
#endif

TEST(DiskSlot, IsReadAsItWasWritten) {
  Slot slot{{NodeId{3}, Incarnation{9}}, 7, {12, NodeId{1}}, Flag::kHolds, 2, 1700000000, {11, NodeId{2}}};
  slot.newest = {4, 5, {NodeId{1}, NodeId{3}, NodeId{128}}};
  slot.listed = true;
  const Bytes sector = encode(slot, "c");
  ASSERT_EQ(sector.size(), kSlotSize);
  const SlotRead read = decode(sector, "c", NodeId{3});
  EXPECT_EQ(read.state, SlotRead::State::kUsable);
  EXPECT_EQ(read.slot, slot);
}

// They end with the term, and are zeros from there on.
TEST(DiskSlot, OneOfAVersionWithoutNodelistsIsRead) {
  Slot slot{{NodeId{3}, Incarnation{9}}, 7, {12, NodeId{1}}, Flag::kHolds, 2, 1700000000, {11, NodeId{2}}, 8};
  const Bytes sector = encode(slot, "c");
  constexpr std::size_t kEnd = 8 + 12 + 8 + 12 + 1 + 2 + 8 + 12 + 8;
  EXPECT_TRUE(std::all_of(sector.begin() + kEnd, sector.end() - 32, [](std::uint8_t b) { return b == 0; }));
  EXPECT_EQ(decode(sector, "c", NodeId{3}).slot, slot);
}

TEST(DiskSlot, TornForeignAndShortOnesAreBroken) {
  const Slot slot{{NodeId{3}, Incarnation{9}}, 7, {12, NodeId{1}}, Flag::kHolds, 2, 1700000000};
  const Bytes good = encode(slot, "c");
  using State = SlotRead::State;
  EXPECT_EQ(decode(good, "another", NodeId{3}).state, State::kBroken);
  EXPECT_EQ(decode(good, "c", NodeId{4}).state, State::kBroken);
  EXPECT_EQ(decode(ByteView(good).first(512), "c", NodeId{3}).state, State::kBroken);
  EXPECT_EQ(decode(Bytes(kSlotSize), "c", NodeId{3}).state, State::kEmpty);
  Slot next = slot;
  next.generation = 8;
  const Bytes newer = encode(next, "c");
  for (std::size_t at = 512; at < kSlotSize; at += 512) {  // The first sectors are new, the rest is old.
    Bytes torn(newer.begin(), newer.begin() + static_cast<std::ptrdiff_t>(at));
    torn.insert(torn.end(), good.begin() + static_cast<std::ptrdiff_t>(at), good.end());
    EXPECT_EQ(decode(torn, "c", NodeId{3}).state, State::kBroken) << at;
  }
}

// Nodes that share a disk in memory.
class DiskWorld {
 public:
  explicit DiskWorld(std::uint32_t nodes, std::uint64_t seed = 0) : random_(seed) {
    for (std::uint32_t i = 1; i <= nodes; ++i) ids_.push_back(NodeId{i});
    for (const NodeId id : ids_) {
      nodes_.emplace(id, Node{DiskElection({id, Incarnation{1}}, seconds(10)), {}, {}});
      sectors_[id] = Bytes(kSlotSize);
    }
    for (const NodeId id : ids_) finish(id, true);  // What an earlier life left.
    pass(kBreakup);
  }

  void view(const std::vector<std::uint32_t>& members) {
    std::vector<NodeId> list;
    list.reserve(members.size());
    for (const std::uint32_t m : members) list.push_back(NodeId{m});
    for (const NodeId id : list) sequence_ = std::max(sequence_, nodes_.at(id).election.verdict(now_).after);
    const RingId ring{++sequence_, list.front()};
    for (const NodeId id : list) {
      nodes_.at(id).election.view(now_, ring, list, 2 * list.size() > ids_.size());
      nodes_.at(id).members = members;
      if (nodes_.at(id).phase == Node::kIdle) nodes_.at(id).due = now_;  // As DiskDevice hurries.
    }
  }
  // One whole round of `node`.
  void round(std::uint32_t id) {
    write(NodeId{id});
    finish(NodeId{id}, true);
  }
  void write(NodeId id) {
    Node& node = nodes_.at(id);
    node.began = now_ - node.behind;
    sectors_[id] = encode(*node.election.next(WallTime{}), "c");
  }
  void finish(NodeId id, bool good) {
    Node& node = nodes_.at(id);
    const Time now = now_ - node.behind;
    if (!good) return node.election.round(node.began, now, {});
    node.election.round(node.began, now, read());
  }
  std::map<NodeId, SlotRead> read() const {
    std::map<NodeId, SlotRead> slots;
    for (const auto& [other, sector] : sectors_) slots[other] = decode(sector, "c", other);
    return slots;
  }
  void pass(Duration time) { now_ += time; }
  // Its machine stands still for so long, with all its clocks.
  void stop(std::uint32_t id, Duration time) { nodes_.at(NodeId{id}).behind += time; }
  std::optional<bool> casts(std::uint32_t id) const { return verdict(id).casts; }
  void worthy(std::uint32_t id, bool is) { nodes_.at(NodeId{id}).election.set_worthy(is); }
  DiskElection::Verdict verdict(std::uint32_t id) const {
    const Node& node = nodes_.at(NodeId{id});
    return node.election.verdict(now_ - node.behind);
  }
  void restart(std::uint32_t id) {
    nodes_.at(NodeId{id}).election = DiskElection({NodeId{id}, Incarnation{2}}, seconds(10));
  }
  // The first time it is what the node has started with.
  void configure(const std::vector<std::uint32_t>& whom, const std::vector<std::uint32_t>& nodes,
                 std::uint64_t version = 0) {
    std::vector<NodeId> list;
    list.reserve(nodes.size());
    for (const std::uint32_t node : nodes) list.push_back(NodeId{node});
    for (const std::uint32_t id : whom) nodes_.at(NodeId{id}).election.configure(version, list);
  }
  void set_breakup(Duration breakup) {
    for (auto& [id, node] : nodes_) node.election.set_breakup(breakup);
  }
  Time now() const { return now_; }
  bool outdated(std::uint32_t id) const { return nodes_.at(NodeId{id}).election.outdated(); }
  Bytes& sector(std::uint32_t id) { return sectors_[NodeId{id}]; }
  std::map<NodeId, Bytes> sectors() const { return sectors_; }
  void put(std::map<NodeId, Bytes> sectors) { sectors_ = std::move(sectors); }
  void erase() {
    for (auto& [id, sector] : sectors_) sector = Bytes(kSlotSize);
  }
  // `meddled`: somebody erases the disk now and then, or puts back what was there before; it is quick then,
  // for who has not written for long is not known on such a disk.
  void wander(bool meddled);
  // Whether somebody gets the vote once all nodes have been started anew with one nodelist.
  bool recovers();

 private:
  struct Node {
    DiskElection election;
    Time began;
    Duration behind{};                     // Its clock, for as long as its machine stood still.
    std::vector<std::uint32_t> members{};  // Of its ring.
    bool dead = false;
    enum { kIdle, kWrites, kReads } phase = kIdle;
    Time due;
    Bytes slot;
    std::map<NodeId, SlotRead> slots;
  };
  std::mt19937_64 random_;
  std::vector<NodeId> ids_;
  std::map<NodeId, Node> nodes_;
  std::map<NodeId, Bytes> sectors_;
  Time now_{seconds(1000)};
  std::uint64_t sequence_ = 0;
};

TEST(DiskElection, OneOfARingHoldsTheVoteAndKeepsItWhenTheRingSplits) {
  DiskWorld world(2);
  world.view({1, 2});
  for (int i = 0; i < 4; ++i) {
    world.round(1);
    world.round(2);
    world.pass(seconds(1));
  }
  EXPECT_EQ(world.casts(1), true);
  EXPECT_EQ(world.casts(2), false);  // Node 1 says it for both.
  world.view({1});
  world.view({2});
  for (int i = 0; i < 15; ++i) {
    world.round(2);
    world.round(1);
    EXPECT_EQ(world.casts(1), true);
    world.pass(seconds(1));
  }
  EXPECT_EQ(world.casts(2), false);
}

TEST(DiskElection, ADeadHoldersVoteIsTakenAfterItsTimeout) {
  DiskWorld world(2);
  world.view({1, 2});
  for (int i = 0; i < 3; ++i) {
    world.round(1);
    world.round(2);
    world.pass(seconds(1));
  }
  ASSERT_EQ(world.casts(1), true);
  world.view({2});
  int took = 0;
  for (; took < 20 && world.casts(2) != true; ++took) {
    world.round(2);
    EXPECT_NE(world.casts(2), false) << "undecided: node 1 may be dead";
    EXPECT_FALSE(world.casts(2) == true && world.casts(1) == true);
    world.pass(seconds(1));
  }
  EXPECT_GE(took, 10);
  EXPECT_LE(took, 14);
}

// They hear of it from the holder alone, and go on until they miss it.
TEST(DiskElection, ADeadHoldersVoteIsTakenOnceNoMemberOfItsRingCountsIt) {
  for (const Duration breakup : {kBreakup, seconds(12), seconds(60)}) {
    DiskWorld world(3);
    world.configure({1, 2, 3}, {1, 2, 3});
    world.set_breakup(breakup);
    world.view({1, 2});
    world.view({3});
    for (int i = 0; i < 3; ++i) {
      for (const std::uint32_t node : {1U, 2U, 3U}) world.round(node);
    }
    ASSERT_EQ(world.casts(1), true);
    const Time until = world.verdict(1).until;
    EXPECT_GE(until, world.now() + seconds(5)) << "the disk may be slow";
    while (world.casts(3) != true && world.now() < until + seconds(100)) {
      world.pass(Ms(100));
      world.round(3);
      if (world.verdict(3).after > 0) world.view({3});
    }
    EXPECT_GE(world.now(), until + breakup);
    EXPECT_LE(world.now(), until + breakup + seconds(1));
  }
}

// The others may have the vote before the disk answers again.
TEST(DiskElection, WhoIsUndecidedAndDoesNotHearOfTheDiskHasNoVote) {
  DiskWorld world(2);
  world.view({1, 2});
  for (int i = 0; i < 3; ++i) {
    world.round(1);
    world.round(2);
  }
  world.view({2});
  world.round(2);
  EXPECT_EQ(world.casts(2), std::nullopt);
  world.pass(seconds(1));
  EXPECT_EQ(world.casts(2), std::nullopt);
  world.pass(seconds(1));
  EXPECT_EQ(world.casts(2), false);
  world.round(2);
  EXPECT_EQ(world.casts(2), std::nullopt);
}

// Its members go by the last view until then.
TEST(DiskElection, OneErrorDecidesNothing) {
  DiskWorld world(2);
  world.view({1, 2});
  for (int i = 0; i < 3; ++i) {
    world.round(1);
    world.round(2);
  }
  world.pass(seconds(1));
  world.view({2});
  world.write(NodeId{2});
  world.finish(NodeId{2}, false);
  EXPECT_EQ(world.casts(2), std::nullopt);
  world.pass(seconds(1));
  world.round(2);
  EXPECT_EQ(world.casts(2), std::nullopt);
  for (int i = 0; i < 2; ++i) {
    world.pass(seconds(1));
    world.finish(NodeId{2}, false);
  }
  EXPECT_EQ(world.casts(2), false);
}

// Node 3 sees that the dead holder's flag is over a moment before node 2 does, which will take the vote.
TEST(DiskElection, WhoFollowsIsUndecidedUntilItsLeaderHasTheVote) {
  DiskWorld world(3);
  world.view({1, 2, 3});
  for (int i = 0; i < 3; ++i) {
    for (const std::uint32_t node : {1U, 2U, 3U}) world.round(node);
  }
  ASSERT_EQ(world.casts(1), true);
  EXPECT_EQ(world.casts(3), false);
  world.view({2, 3});
  for (int i = 0; i < 30 && world.casts(2) != true; ++i) {
    EXPECT_EQ(world.casts(3), std::nullopt) << i;
    world.pass(Ms(500));
    world.round(3);
    world.pass(Ms(500));
    world.round(2);
  }
  EXPECT_EQ(world.casts(2), true);
  world.round(3);
  EXPECT_EQ(world.casts(3), false);
}

TEST(DiskElection, WhoTakesTheVoteKnowsWhichRingHadItLast) {
  DiskWorld world(2);
  world.view({1, 2});
  for (int i = 0; i < 3; ++i) world.round(1);
  EXPECT_EQ(world.casts(1), true);
  world.view({1});
  EXPECT_EQ(world.casts(1), std::nullopt) << "the disk does not say so yet";
  world.round(1);
  EXPECT_EQ(world.casts(1), true);
  EXPECT_EQ(world.verdict(1).rival, 1U);
  world.restart(1);  // Its slot is all that knows of ring 2.
  world.finish(NodeId{1}, true);
  for (int i = 0; i < 3; ++i) world.round(1);
  EXPECT_NE(world.casts(1), true) << "node 2 may not know yet that it has died";
  world.view({2});
  for (int i = 0; i < 3; ++i) world.round(2);
  EXPECT_EQ(world.casts(2), true);
  EXPECT_EQ(world.verdict(2).rival, 2U);
}

TEST(DiskElection, ARingThatIsNotLaterMustBeFormedAnew) {
  DiskWorld world(2);
  world.view({2});
  world.view({1});
  for (int i = 0; i < 3; ++i) world.round(1);
  world.worthy(1, false);
  world.round(1);
  world.pass(kBreakup);
  for (int i = 0; i < 3; ++i) world.round(1);
  for (int i = 0; i < 3; ++i) world.round(2);
  EXPECT_EQ(world.casts(2), std::nullopt);
  EXPECT_EQ(world.verdict(2).after, 2U);
  world.view({2});
  world.round(2);
  EXPECT_EQ(world.casts(2), true);
}

TEST(DiskElection, ABadDiskMeansNoVote) {
  DiskWorld world(2);
  world.view({1});
  EXPECT_NE(world.casts(1), true);
  world.write(NodeId{1});
  world.finish(NodeId{1}, false);
  EXPECT_EQ(world.casts(1), false);
  for (int i = 0; i < 3; ++i) world.round(1);
  EXPECT_EQ(world.casts(1), true);
  world.pass(seconds(10));  // It hangs.
  EXPECT_NE(world.casts(1), true);
  world.round(1);
  EXPECT_NE(world.casts(1), true);
}

// Node 1 starts alone and takes the vote: later than which ring it has to be for that.
std::uint64_t wants_later_ring(DiskWorld& world) {
  world.restart(1);
  world.finish(NodeId{1}, true);
  world.view({1});
  for (int i = 0; i < 30 && world.verdict(1).after == 0; ++i) {
    world.pass(seconds(1));
    world.round(1);
    EXPECT_NE(world.casts(1), true);
  }
  return world.verdict(1).after;
}

// Whatever was unclear when the ring was too early still is when a later one counts the vote.
TEST(DiskElection, ATornSlotIsRememberedUntilTheVoteCounts) {
  DiskWorld world(2);
  world.view({2});
  world.view({1});
  for (int i = 0; i < 3; ++i) world.round(1);
  world.worthy(1, false);
  world.round(1);
  world.pass(kBreakup);
  for (int i = 0; i < 3; ++i) world.round(1);
  for (int i = 0; i < 2; ++i) world.round(2);
  const Bytes whole = world.sector(1);
  world.sector(1)[100] ^= 1;
  world.round(2);
  world.sector(1) = whole;
  ASSERT_GT(world.verdict(2).after, 0U);
  world.view({2});
  world.round(2);
  EXPECT_EQ(world.casts(2), true);
  EXPECT_EQ(world.verdict(2).rival, DiskElection::kAnyRing);
}

// The one who had it last was writing when it lost its power, and nobody else has read its slot before.
TEST(DiskElection, WhoTakesAVoteThatATornSlotHadFormsAMuchLaterRing) {
  DiskWorld world(2);
  world.view({2});
  for (int i = 0; i < 3; ++i) world.round(2);
  ASSERT_EQ(world.casts(2), true);
  world.sector(2) = Bytes(kSlotSize, 7);
  EXPECT_GT(wants_later_ring(world), kAhead);
  world.view({1});
  for (int i = 0; i < 3; ++i) world.round(1);
  EXPECT_EQ(world.casts(1), true);
  EXPECT_EQ(world.verdict(1).rival, DiskElection::kAnyRing);
}

// It writes its slot anew before anybody else has seen that it was torn.
TEST(DiskElection, WhoseOwnSlotWasTornTellsOthersThatTheyNeedAMuchLaterRing) {
  DiskWorld world(2);
  world.view({2});
  for (int i = 0; i < 3; ++i) world.round(2);
  ASSERT_EQ(world.casts(2), true);
  world.sector(2) = Bytes(kSlotSize, 7);
  world.restart(2);
  world.finish(NodeId{2}, true);
  world.round(2);
  EXPECT_GE(wants_later_ring(world), kAhead);
}

// Reads and writes of a sector may cross.
TEST(DiskElection, ASlotThatIsReadWhileItIsWrittenAsksForNoLaterRing) {
  DiskWorld world(2);
  world.view({1, 2});
  for (int i = 0; i < 10; ++i) {
    const Bytes whole = world.sector(2);
    if (i >= 2) world.sector(2)[100] ^= 1;  // Node 1 has its flag up.
    world.round(1);
    EXPECT_EQ(world.verdict(1).after, 0U);
    world.sector(2) = whole;
    world.round(2);
    world.pass(seconds(1));
  }
  EXPECT_EQ(world.casts(1), true);
}

TEST(DiskElection, ASectorThatMakesNoSenseIsAFlagForAWhile) {
  DiskWorld world(2);
  world.sector(2)[100] = 1;
  world.view({1});
  for (int i = 0; i < 10; ++i) {
    world.round(1);
    EXPECT_NE(world.casts(1), true);
    world.pass(seconds(1));
  }
  for (int i = 0; i < 5; ++i) {
    world.round(1);
    world.pass(seconds(1));
  }
  world.view({1});  // A much later ring: it may have told of any.
  world.round(1);
  EXPECT_EQ(world.casts(1), true);
}

class TwoApart : public ::testing::Test {
 protected:
  // Node 1 holds the vote, and its ring has split.
  TwoApart() : world_(2) {
    world_.view({1, 2});
    run(3);
    world_.view({1});
    world_.view({2});
    run(3);
    EXPECT_EQ(world_.casts(1), true);
    EXPECT_EQ(world_.casts(2), false);
  }
  void run(int rounds) {
    for (int i = 0; i < rounds; ++i) {
      world_.round(1);
      second();
    }
  }
  // A round of node 2, whose ring is formed anew where it must be.
  void second() {
    world_.round(2);
    if (world_.verdict(2).after > 0) world_.view({2});
    world_.pass(seconds(1));
  }
  DiskWorld world_;
};

TEST_F(TwoApart, AHolderThatStoodStillGivesTheVoteUpWhenItReadsOfAnother) {
  for (int i = 0; i < 20; ++i) second();
  ASSERT_EQ(world_.casts(2), true);
  world_.stop(1, seconds(20));
  world_.round(1);
  EXPECT_EQ(world_.casts(1), false);
  for (int i = 0; i < 20; ++i) {
    run(1);
    EXPECT_EQ(world_.casts(1), false);
    EXPECT_EQ(world_.casts(2), true) << "it is not disturbed";
  }
}

TEST_F(TwoApart, ADiskThatIsErasedOrRolledBackHasOneHolderStill) {
  const auto old = world_.sectors();
  for (int i = 0; i < 10; ++i) {
    run(2);
    if (i % 2 == 0) world_.erase();
    if (i % 2 == 1) world_.put(old);
    world_.round(2);
    world_.round(2);
    EXPECT_NE(world_.casts(2), true);
    EXPECT_EQ(world_.casts(1), true);
  }
}

TEST_F(TwoApart, WhoStartsOnAnErasedDiskDoesNotStayBesideTheHolder) {
  world_.stop(1, seconds(6));  // It does not write for so long.
  world_.restart(2);
  world_.erase();
  world_.finish(NodeId{2}, true);
  world_.view({2});
  world_.pass(seconds(5));
  for (int i = 0; i < 4; ++i) second();
  ASSERT_EQ(world_.casts(2), true);
  run(2);
  EXPECT_NE(world_.casts(1), world_.casts(2));
  run(20);
  EXPECT_NE(world_.casts(1), world_.casts(2));
}

TEST_F(TwoApart, AHolderWhoseSlotIsNotWhatItWroteHasNoVote) {
  world_.write(NodeId{1});
  world_.sector(1) = Bytes(kSlotSize);
  world_.finish(NodeId{1}, true);
  EXPECT_EQ(world_.casts(1), false);
}

TEST(DiskElection, WhoseHeuristicsFailGivesTheVoteUp) {
  DiskWorld world(2);
  world.view({1});
  for (int i = 0; i < 3; ++i) world.round(1);
  ASSERT_EQ(world.casts(1), true);
  world.worthy(1, false);
  EXPECT_EQ(world.casts(1), false);
  world.view({2});
  const auto both = [&] {
    for (int i = 0; i < 5; ++i) {
      world.round(1);
      world.round(2);
    }
  };
  both();
  EXPECT_NE(world.casts(2), true);  // A third one may have been cut off just before, and still count it.
  world.pass(kBreakup);
  both();
  EXPECT_EQ(world.casts(2), true);
}

TEST(DiskElection, WhoseHeuristicsFailLeavesTheVoteToItsRingAtOnce) {
  DiskWorld world(2);
  world.view({1, 2});
  for (int i = 0; i < 3; ++i) world.round(1);
  ASSERT_EQ(world.casts(1), true);
  world.worthy(1, false);
  for (int i = 0; i < 3; ++i) {
    world.round(1);
    world.round(2);
  }
  EXPECT_EQ(world.casts(2), true);
  world.worthy(1, true);
  world.pass(kBreakup);
  for (int i = 0; i < 3; ++i) world.round(1);
  EXPECT_NE(world.casts(1), true);  // It leaves it there.
}

// Node 2 was replaced by node 3 while it was away, and all of its configuration is as it was.
class Replaced : public ::testing::Test {
 protected:
  Replaced() : world_(3) {
    world_.configure({1, 2}, {1, 2});
    world_.view({1, 2});
    run({1, 2}, 3);
    EXPECT_EQ(world_.casts(1), true);
    world_.view({1});
    run({1}, 3);
    world_.configure({1}, {1, 3});
    world_.configure({3}, {1, 3});
    world_.view({1, 3});
    run({1, 3}, 15);
    EXPECT_EQ(world_.casts(1), true);
  }
  void run(const std::vector<std::uint32_t>& nodes, int rounds) {
    for (int i = 0; i < rounds; ++i) {
      for (const std::uint32_t node : nodes) {
        world_.round(node);
        if (world_.verdict(node).after > 0) world_.view({node});
      }
      world_.pass(seconds(1));
    }
  }
  void start(std::uint32_t node, const std::vector<std::uint32_t>& nodes, std::uint64_t version = 0) {
    world_.restart(node);
    world_.configure({node}, nodes, version);
    world_.finish(NodeId{node}, true);
    world_.view({node});
  }
  DiskWorld world_;
};

TEST_F(Replaced, ANodeThatMissedAChangeOfTheNodelistGetsNoVote) {
  start(2, {1, 2});
  world_.view({3});
  run({2, 3}, 20);  // Node 1 is away.
  EXPECT_EQ(world_.casts(2), false);
  EXPECT_TRUE(world_.outdated(2));
  EXPECT_EQ(world_.casts(3), true);
  run({2}, 20);
  EXPECT_EQ(world_.casts(2), false) << "nobody else writes";
  start(2, {1, 3});
  run({2}, 20);
  EXPECT_EQ(world_.casts(2), true) << "it has the new one";
}

TEST_F(Replaced, AChangeWhileAllNodesAreDownCountsOnceAllAreHere) {
  world_.pass(seconds(60));
  start(1, {1, 2});
  run({1}, 20);
  EXPECT_TRUE(world_.outdated(1)) << "it may be the one that missed something";
  start(2, {1, 2});
  world_.view({1, 2});
  run({1, 2}, 15);
  EXPECT_EQ(world_.casts(1), true);
  start(3, {1, 3});
  run({1, 2, 3}, 3);
  EXPECT_TRUE(world_.outdated(3));
}

TEST_F(Replaced, AGreaterConfigVersionIsNewerOnceNobodyUsesTheOther) {
  world_.pass(seconds(60));
  start(2, {1, 2}, 1);
  run({2}, 20);
  EXPECT_EQ(world_.casts(2), true);
  start(3, {1, 3});
  run({3}, 1);
  EXPECT_TRUE(world_.outdated(3));
}

// Its file is there before the cluster has read it, and the disk fails for a while.
TEST_F(Replaced, ANewNodeThatIsAheadAndSeesTheDiskFirstTakesNoVoteFromTheCluster) {
  start(2, {1, 2, 3}, 5);
  run({1, 2}, 15);
  EXPECT_EQ(world_.casts(1), true);
  for (int i = 0; i < 20; ++i) {
    world_.finish(NodeId{1}, false);
    world_.finish(NodeId{2}, false);
    world_.pass(seconds(1));
  }
  world_.round(2);
  run({2, 1}, 15);
  EXPECT_TRUE(world_.outdated(2));
  EXPECT_EQ(world_.casts(1), true);
}

TEST_F(Replaced, AHolderKeepsTheVoteWhileItsRingChangesTheNodelist) {
  world_.configure({3}, {1, 2, 3});
  run({3, 1}, 2);
  EXPECT_EQ(world_.casts(1), true);
  world_.configure({1}, {1, 2, 3});
  run({3, 1}, 10);
  EXPECT_EQ(world_.casts(1), true);
  world_.configure({3}, {1, 3});  // Node 1 misses this one.
  run({3, 1}, 15);
  EXPECT_TRUE(world_.outdated(1));
  EXPECT_EQ(world_.casts(3), true);
}

// Steps of random nodes at random times: writes and reads that take long, nodes that stop for any time, torn
// sectors, views that change. Never do two rings count the vote, and who counts it knows of all that did.
void DiskWorld::wander(bool meddled) {
  const auto below = [&](std::uint64_t bound) { return random_() % bound; };
  std::size_t held = 0;
  std::uint64_t last = 0;  // The ring that counted it.
  std::map<NodeId, Bytes> old;
  for (int step = 0; step < 4000; ++step) {
    now_ += Ms(below(80));
    if (meddled && step > 500 && below(200) == 0) old = sectors_;
    if (meddled && step > 500 && below(300) == 0) old.empty() || below(2) == 0 ? erase() : put(old);
    if (below(150) == 0) {
      std::map<std::uint64_t, std::vector<std::uint32_t>> partitions;
      for (const NodeId id : ids_) partitions[below(3)].push_back(raw(id));
      for (const auto& [number, members] : partitions) view(members);
    }
    if (below(300) == 0) {  // A ring changes its nodelist, and some of its members miss it.
      std::vector<std::uint32_t> list;
      for (const NodeId id : ids_) {
        if (below(4) > 0) list.push_back(raw(id));
      }
      for (const std::uint32_t id : list) {
        if (below(4) > 0) configure({id}, list);
      }
    }
    const NodeId id = ids_[below(ids_.size())];
    Node& node = nodes_.at(id);
    if (node.due > now_) continue;
    const Ms takes(!meddled && below(20) == 0 ? below(25000) : below(300));
    switch (node.phase) {
      case Node::kIdle:
        node.began = now_;
        node.slot = encode(*node.election.next(WallTime{}), "c");
        node.phase = Node::kWrites;
        node.due = now_ + takes;
        break;
      case Node::kWrites:
        sectors_[id] = node.slot;
        if (below(300) == 0) sectors_[id][200] ^= 1;
        node.phase = Node::kReads;
        node.slots = read();
        node.due = now_ + takes;
        break;
      case Node::kReads:
        node.election.round(node.began, now_,
                            below(50) == 0 ? std::optional<std::map<NodeId, SlotRead>>() : node.slots);
        node.phase = Node::kIdle;
        if (node.election.verdict(now_).after > 0) view(std::vector(node.members));
        node.due = now_ + (node.election.pending() ? Ms(0) : Ms(1000));
        break;
    }
    std::set<NodeId> counting;
    for (const auto& [other, n] : nodes_) {
      const DiskElection::Verdict verdict = n.election.verdict(now_);
      if (verdict.casts != true) continue;
      counting.insert(other);
      if (meddled) continue;  // Nobody can know it of a disk that was erased.
      ASSERT_GE(verdict.ring.sequence, last) << "step " << step;
      ASSERT_TRUE(verdict.ring.sequence == last || verdict.rival >= last) << "step " << step;
      last = verdict.ring.sequence;
    }
    ASSERT_LE(counting.size(), 1U) << "step " << step;
    held += counting.size();
  }
  EXPECT_GT(held, 10U);  // The vote is not merely never given.
}

bool DiskWorld::recovers() {
  std::vector<std::uint32_t> all;
  for (const NodeId id : ids_) all.push_back(raw(id));
  for (const std::uint32_t id : all) restart(id);
  configure(all, all);
  for (const NodeId id : ids_) finish(id, true);
  view(all);
  for (int i = 0; i < 40; ++i) {
    for (const std::uint32_t id : all) {
      round(id);
      if (verdict(id).after > 0) view(all);
      if (casts(id) == true) return true;
    }
    pass(seconds(1));
  }
  return false;
}

TEST(DiskElection, NeverHasTwoHolders) {
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    DiskWorld world(2 + seed % 4, seed);
    world.wander(false);
    EXPECT_TRUE(world.recovers()) << "seed " << seed;
    if (::testing::Test::HasFatalFailure()) FAIL() << "seed " << seed;
  }
}

TEST(DiskElection, NeverHasTwoHoldersThoughTheDiskIsErased) {
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    DiskWorld world(2 + seed % 4, seed);
    world.wander(true);
    if (::testing::Test::HasFatalFailure()) FAIL() << "seed " << seed;
  }
}

}  // namespace
}  // namespace systole::qdevice
