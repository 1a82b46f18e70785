// decide() on a model of a few nodes, with faults between any two of the keeper's effects. A node's WAL is a
// list of rows, and a position is their count.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "agents/postgresql/decision/decision.h"

namespace systole::agents::postgresql::model {
namespace {

using Phase = ServerFacts::Phase;
using Step = Decision::Step;

struct Cib {
  std::optional<Record> record;
  unsigned majority_writes = 0;
  std::set<std::string> gone;
  std::map<std::string, Report> reports;
  std::map<std::string, Pulse> pulses;
};

struct Node {
  std::string name;
  // On its disk.
  bool has_data = false;
  std::vector<int> rows;
  std::uint32_t timeline = 1;
  Forks forks;
  std::optional<Record> record;
  bool was_primary = false, clean = false;
  Mark mark;
  Cib cib;

  int partition = 0;  // 0: it is off.
  Life life;
  bool promoted = false, resumes = false;
  bool banned = false;  // From a promotion.
  Phase phase = Phase::kDown;
  Awaited awaited;
  std::optional<Awaited> proven;
  std::string source;
  Memory memory;

  Disk disk = Disk::kWrites;  // While it is sick, the keeper and PostgreSQL stand still.
  Time sick_since{};
  std::optional<Record> journaled;  // The CIB's record at that time.
  SentryMemory sentry;
  std::optional<Life> attempt;
};

class Model {
 public:
  Model(unsigned seed, unsigned size, bool by_majority)
      : random_(seed), by_majority_(by_majority), nodes_(size) {
    for (unsigned i = 0; i < size; ++i) nodes_[i].name = "n" + std::to_string(i + 1);
    nodes_[0].has_data = nodes_[0].was_primary = nodes_[0].clean = true;
    nodes_[0].rows = {0};
    for (Node& node : nodes_) power_on(node, 1);
  }

  void run() {
    for (int i = 0; i < 600 && !testing::Test::HasFailure(); ++i) {
      if (one_in(25)) fault(any());
      if (one_in(8)) fence(any());
      step(any(), true);
    }
    for (Node& node : nodes_) node.disk = Disk::kWrites;
    for (Node& node : nodes_) node.partition != 0 ? move(node, 1) : power_on(node, 1);
    for (int i = 0; i < 600; ++i) step(any(), false);
    const auto primary = std::ranges::find(nodes_, Phase::kPrimary, &Node::phase);
    ASSERT_NE(primary, nodes_.end());
    EXPECT_EQ(primary->record.value_or(Record{}).holders.size(), nodes_.size());
    expect_all_rows(*primary);
  }
  // One disk of a whole cluster falls sick for good, and the first promotion afterwards fails.
  void run_with_sick_disk(Disk disk) {
    for (int i = 0; i < 200; ++i) step(any(), false);
    spoil(any(), disk);
    fails_promotion_ = true;
    const std::size_t before = acknowledged();
    for (int i = 0; i < 600; ++i) step(any(), false);
    EXPECT_GT(acknowledged(), before + 10);
  }
  // One node's disk is put back to a snapshot, perhaps while all nodes are off. Another may not be promoted
  // at first.
  void run_with_snapshot() {
    for (int i = 0; i < 200; ++i) step(any(), false);
    Node& restored = any();
    const Node snapshot = restored;
    for (auto i = random_() % 30; i > 0; --i) step(any(), false);
    const bool blackout = one_in(2);
    for (Node& node : nodes_)
      if (blackout || &node == &restored) power_off(node);
    take_over_data(restored, snapshot);
    std::tie(restored.record, restored.mark, restored.cib) =
        std::tie(snapshot.record, snapshot.mark, snapshot.cib);
    for (Node& node : nodes_)
      if (node.partition == 0) power_on(node, 1);
    Node& banned = any();
    banned.banned = true;
    for (int i = 0; i < 200; ++i) step(any(), false);
    banned.banned = false;
    const std::size_t before = acknowledged();
    for (int i = 0; i < 400; ++i) step(any(), false);
    EXPECT_GT(acknowledged(), before + 10);
  }
  std::size_t acknowledged() const { return acknowledged_.size(); }

 private:
  bool one_in(unsigned count) { return random_() % count == 0; }
  Node& any() { return nodes_[random_() % nodes_.size()]; }
  Node& named(const std::string& name) { return *std::ranges::find(nodes_, name, &Node::name); }
  static bool together(const Node& a, const Node& b) {
    return a.partition != 0 && a.partition == b.partition;
  }
  bool has_majority(const Node& node) const {
    return 2 * std::ranges::count_if(nodes_, [&](const Node& other) { return together(node, other); }) >
           std::ssize(nodes_);
  }
  bool is_quorate(const Node& node) const {
    return node.partition != 0 && (!by_majority_ || has_majority(node));
  }
  void change_cib(const Node& writer, const auto& change) {
    for (Node& node : nodes_)
      if (together(writer, node)) change(node.cib);
  }
  void expect_all_rows(const Node& node) const {
    EXPECT_TRUE(std::ranges::includes(node.rows, acknowledged_)) << node.name << " lacks acknowledged rows";
  }

  void change_members(const Node& node) {
    for (Node& other : nodes_)
      if (together(node, other)) other.attempt.reset();
  }
  void spoil(Node& node, Disk disk) const {
    node.disk = disk;
    node.sick_since = now_;
    node.journaled = node.cib.record;
  }

  // Where a majority is not needed, either CIB may win a merge.
  void move(Node& node, int partition) {
    change_members(node);
    node.partition = partition;
    change_members(node);
    Cib merged = node.cib;
    for (const Node& other : nodes_)
      if (together(node, other) &&
          (by_majority_ ? other.cib.majority_writes > merged.majority_writes : one_in(2)))
        merged = other.cib;
    merged.gone.clear();
    change_cib(node, [&](Cib& cib) { cib = merged; });
  }
  void stop(Node& node) {
    node.promoted = node.resumes = false;
    node.phase = Phase::kDown;
    node.memory = {};
    node.sentry = {};
    node.life.number = static_cast<std::uint64_t>(to_ms((now_ += Milliseconds(1)).time_since_epoch()));
  }
  void power_on(Node& node, int partition) {
    stop(node);
    ++node.life.incarnation;
    move(node, partition);
  }
  void power_off(Node& node) {
    stop(node);
    change_members(node);
    node.partition = 0;
    if (is_sick(std::exchange(node.disk, Disk::kWrites)) && !needs_durable_cib({.by_majority = by_majority_}))
      node.cib.record = node.journaled;
  }

  void fault(Node& node) {
    const int partition = static_cast<int>(1 + random_() % 2);
    if (node.partition == 0) return power_on(node, partition);
    if (is_sick(node.disk) && one_in(2)) return spoil(node, Disk::kWrites);
    switch (random_() % 8) {
      case 0:
        return power_off(node);
      case 1:
        return move(node, partition);
      case 2:
        node.clean |= node.phase != Phase::kDown;
        return stop(node);
      case 3:
        node.promoted = node.resumes = false;  // A demotion.
        node.clean |= node.phase != Phase::kDown;
        node.phase = Phase::kDown;
        [[fallthrough]];
      case 4:
        node.memory = {};
        return;
      case 5:
        return spoil(node, one_in(2) ? Disk::kHangs : Disk::kFails);
      case 6:
        fails_promotion_ = true;
        return;
      default:
        change_members(node);
        ++node.life.incarnation;  // Its daemon restarts.
    }
  }

  void fence(const Node& node) {
    for (Node& other : nodes_) {
      if (!is_quorate(node) || together(node, other) || node.cib.gone.contains(other.name)) continue;
      power_off(other);
      change_cib(node, [&](Cib& cib) { cib.gone.insert(other.name); });
    }
  }

  bool streams(const Node& replica, const Node& primary) const {
    return together(replica, primary) && replica.phase == Phase::kReplica &&
           primary.phase == Phase::kPrimary && replica.source == primary.name &&
           leads_to({replica.timeline, replica.rows.size()}, primary.forks, primary.timeline);
  }
  static void take_over_data(Node& to, const Node& from) {
    to.has_data = true;
    to.rows = from.rows;
    to.timeline = from.timeline;
    to.forks = from.forks;
  }

  void serve(Node& primary, bool faulty) {
    if (one_in(2)) primary.rows.push_back(++last_row_);
    bool confirmed = !primary.awaited.blocked;
    for (Node& replica : nodes_) {
      if (streams(replica, primary) && !is_sick(replica.disk) && (!faulty || !one_in(3))) {
        EXPECT_TRUE(std::ranges::includes(primary.rows, replica.rows)) << "two histories were taken for one";
        take_over_data(replica, primary);
      }
      if (primary.awaited.nodes.contains(replica.name))
        confirmed &= streams(replica, primary) && replica.rows == primary.rows;
    }
    if (!confirmed) return;
    expect_all_rows(primary);
    acknowledged_ = primary.rows;
  }

  Situation situation(const Node& node) {
    Situation at{.policy = {.disk_timeout = Seconds(20)},
                 .cluster = {.self = node.name,
                             .record = node.cib.record,
                             .by_majority = by_majority_,
                             .has_majority = by_majority_ && has_majority(node),
                             .unix_time = 1},
                 .server = {.phase = node.phase,
                            .position = {node.timeline, node.rows.size()},
                            .forks = node.forks,
                            .newest_timeline = node.timeline,
                            .replayed_all = true,
                            .rewindable = true,
                            .proven = node.proven},
                 .promoted = node.promoted,
                 .life = node.life,
                 .now = now_,
                 .attempt = node.attempt};
    at.disk = node.disk == Disk::kHangs ? DiskFacts{.waiting = now_ - node.sick_since} : DiskFacts{node.disk};
    at.mark = node.mark;
    at.resumes = node.resumes;
    at.server.durable = node.rows.size();
    if (node.has_data)
      at.data = {.kind = DataFacts::Kind::kDatabase,
                 .system = "db",
                 .record = node.record,
                 .clean = node.clean,
                 .was_primary = node.was_primary,
                 .wal = {at.server.position, node.forks, node.timeline}};
    for (const Node& other : nodes_) {
      if (&other == &node) continue;
      ClusterFacts::Peer& peer = at.cluster.peers[other.name];
      peer.gone = node.cib.gone.contains(other.name);
      if (!together(node, other)) continue;
      peer.incarnation = other.life.incarnation;
      if (const auto report = node.cib.reports.find(other.name);
          report != node.cib.reports.end() && report->second.life.incarnation == peer.incarnation)
        peer.report = report->second;
      if (const auto pulse = node.cib.pulses.find(other.name);
          pulse != node.cib.pulses.end() && pulse->second.incarnation == peer.incarnation)
        peer.pulse = pulse->second;
      if (streams(other, node)) at.server.senders[other.name] = {true, other.rows.size(), other.rows.size()};
      if (streams(node, other)) at.server.streams_timeline = node.timeline;
    }
    return at;
  }

  // The node can be cut off before the CIB has the record, and lose its power before its own disk has it.
  bool write(Node& node, const Record& record, bool faulty) {
    if (faulty && one_in(10)) move(node, 3 - node.partition);
    change_cib(node, [&](Cib& cib) {
      cib.record = record;
      cib.majority_writes = has_majority(node) ? writes_ + 1 : cib.majority_writes;
    });
    ++writes_;
    if (faulty && one_in(10)) power_off(node);
    if (!is_quorate(node)) return false;
    node.record = record;
    return true;
  }

  bool may_promote(const Node& node) const {
    return is_quorate(node) && !node.banned && std::ranges::all_of(nodes_, [&](const Node& other) {
             return together(node, other) ? !other.promoted : node.cib.gone.contains(other.name);
           });
  }

  void watch(Node& node) {
    Situation at = situation(node);
    if (!is_sick(node.disk)) at.disk.proven = now_;
    SentryFacts facts;
    for (const auto& [name, peer] : at.cluster.peers)
      if (peer.report && peer.report->promotable) facts.successor.node = name;
    const SentryDecision decision = decide(at, facts, node.sentry);
    if (decision.end_life) ++node.life.number;
    change_cib(node, [&](Cib& cib) { cib.pulses[node.name] = decision.pulse; });
    if (!decision.failure) return;
    EXPECT_TRUE(is_sick(node.disk));
    expect_all_rows(named(facts.successor.node));
    stop(node);
    change_cib(node,
               [&](Cib& cib) { cib.reports[node.name] = {.life = node.life, .system = kUnknownSystem}; });
  }

  void promote(Node& node, const Record& record, bool faulty) {
    node.attempt = node.attempt.value_or(node.life);
    if (std::exchange(fails_promotion_, false)) return stop(node);
    node.promoted = write(node, record, faulty);
    node.resumes = node.promoted && node.phase == Phase::kDown;
  }

  void step(Node& node, bool faulty) {
    now_ += Milliseconds(200);
    if (node.partition == 0) return;
    watch(node);
    if (is_sick(node.disk)) return;
    if (node.phase == Phase::kPrimary) serve(node, faulty);
    Decision decision = decide(situation(node), node.memory);
    node.mark = decision.mark;
    if (node.phase == Phase::kReplica) decision.report.port = 1;
    ASSERT_FALSE(decision.report.disputes || (faulty && decision.report.gone_back)) << node.name;
    if (decision.follow && decision.identity == Decision::Identity::kNone)
      catch_up(node, decision.report.nodes);
    if (decision.awaited && std::exchange(node.awaited, *decision.awaited) != *decision.awaited)
      node.proven.reset();
    if (decision.store) node.record = decision.store;
    if (decision.write && !write(node, *decision.write, faulty)) return;
    const std::string primary = decision.source.value_or(Report{}).record.value_or(Record{}).primary;
    if (decision.follow || decision.unfollow) node.source = primary;
    EXPECT_FALSE(decision.disown);
    if (decision.checkpoint) node.proven = node.awaited;
    change_cib(node, [&](Cib& cib) { cib.reports[node.name] = decision.report; });
    if (decision.promotion && may_promote(node)) promote(node, *decision.promotion, faulty);
    if (node.promoted && decision.score == Decision::kNever) stop(node);
    if (node.partition != 0) take(node, decision.step, primary);
  }

  void catch_up(Node& node, const std::set<std::string>& newer) {
    for (const std::string& name : newer)
      if (const Node& other = named(name); together(node, other) && other.phase == Phase::kReplica &&
                                           other.timeline == node.timeline &&
                                           other.rows.size() > node.rows.size())
        take_over_data(node, other);
  }

  void take(Node& node, Step step, const std::string& primary) {
    if (step == Step::kResume) {
      expect_all_rows(node);
      node.clean = node.resumes = false;
      node.phase = Phase::kPrimary;
    } else if (step == Step::kStart) {
      node.clean = node.was_primary = false;
      node.phase = Phase::kReplica;
      node.awaited = {.blocked = true};
      node.source.clear();
    } else if (step == Step::kNewLife) {
      ++node.life.number;
    } else if (step == Step::kPromote) {
      expect_all_rows(node);
      node.forks.push_back({node.timeline, node.rows.size()});
      node.timeline = node.record.value_or(Record{}).timeline;
      node.phase = Phase::kPrimary;
      node.was_primary = true;
    } else if ((step == Step::kRewind || step == Step::kCopy) && named(primary).phase == Phase::kPrimary) {
      take_over_data(node, named(primary));
      node.record = named(primary).record;
      node.phase = Phase::kDown;
      node.clean = node.memory.has_run = false;
    }
  }

  std::mt19937 random_;
  bool by_majority_;
  std::vector<Node> nodes_;
  Time now_{Seconds(1)};
  bool fails_promotion_ = false;  // The next one.
  int last_row_ = 0;
  unsigned writes_ = 0;
  std::vector<int> acknowledged_;
};

void try_seeds(unsigned size, bool by_majority) {
  constexpr unsigned kSeeds = 80;
  std::size_t rows = 0;
  for (unsigned seed = 1; seed <= kSeeds && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Model model(seed, size, by_majority);
    model.run();
    rows += model.acknowledged();
  }
  EXPECT_GT(rows, 50 * kSeeds);
}

TEST(PostgresModel, TwoNodesThatEachHaveQuorumAloneLoseNoRow) { try_seeds(2, false); }
TEST(PostgresModel, ThreeNodesThatEachHaveQuorumAloneLoseNoRow) { try_seeds(3, false); }
TEST(PostgresModel, ThreeNodesWithAMajorityLoseNoRow) { try_seeds(3, true); }
TEST(PostgresModel, FiveNodesWithAMajorityLoseNoRow) { try_seeds(5, true); }

TEST(PostgresModel, ARestoredSnapshotLosesNoRowWhileTheOtherNodesArePresent) {
  for (unsigned seed = 1; seed <= 90 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Model(seed, seed % 3 == 0 ? 2 : 3, seed % 3 == 1).run_with_snapshot();
  }
}

TEST(PostgresModel, WritesReturnWhileOneDiskStaysSick) {
  for (unsigned seed = 1; seed <= 36; ++seed) {
    SCOPED_TRACE(seed);
    Model(seed, seed % 3 == 0 ? 2 : 3, seed % 3 == 1)
        .run_with_sick_disk(seed % 2 == 0 ? Disk::kHangs : Disk::kFails);
  }
}

}  // namespace
}  // namespace systole::agents::postgresql::model
