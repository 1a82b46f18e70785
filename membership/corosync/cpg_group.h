// CpgGroup: views and totally ordered messages on top of a process group of a running Corosync
// (cpg_overview(3)), as a state machine without I/O: the engine's events in; frames for the group and
// deliveries out, through GroupOutput.
//
//      members changed              all have heard all hellos          members changed, one excluded
//   ───────────────────▶  SYNCING  ─────────────────────▶  INSTALLED  ───────────────────────────────▶
//   SYNCING
//
// Corosync orders messages and tells members in the same place of that order at every member; what it does
// not know is which life of systoled a member is, and whether that life still breathes. So:
//  - After each change every member says hello with its life; the view is installed where the last hello
//  stands.
//  - A sign of life before each hello has the sender's protocol level. Releases before 0.3.0 send none.
//  - No view is installed with a process whose level is too old. Corosync gives it the same quorum as this
//    one, so only one of the two may stay: a member of a view with quorum excludes it, and any other member
//    gives way, which means that it leaves the group for good.
//  - A message carries the view that it was sent in. What is ordered after that view has ended is dropped by
//  all, and
//    sent again by its sender in the next view: delivered once, in order, and never to those who do not share
//    the view.
//  - A safe message, and what follows it, is held until every member has said that it holds it too.
//  - Who has been silent (its process stopped, though its Corosync runs) is excluded by an ordered frame: the
//    view goes on without it, and it joins anew when it breathes again. Who joins meanwhile is told so with
//    each hello. No phase waits for ever.
//  - Quorum is Corosync's, and counts only for the ring that it was told of. Until a new ring's is known, the
//    partition loses quorum if a message of that ring comes, or if members have changed and the wait lasts.
//
// Thread: one.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "base/log.h"
#include "base/time.h"
#include "membership/membership.h"

namespace systole::membership {

// A process in the group.
struct GroupMember {
  NodeId node{};
  std::uint32_t pid = 0;
  auto operator<=>(const GroupMember&) const = default;
};

class GroupOutput {
 public:
  virtual ~GroupOutput() = default;
  // In the order of the calls. False: the engine takes nothing now; CpgGroup::pump() is called when it does.
  virtual bool send(ByteView frame) = 0;
  // Durable before it returns. False: the disk refused.
  virtual bool store_sequence(std::uint64_t ring_sequence) = 0;
  // Leaves the group and joins it again.
  virtual void rejoin() = 0;
  // This process gives way to the too old one on `node`. rejoin() follows, and may_join() stays false.
  virtual void gave_way(NodeId node) = 0;
  virtual void transitional(const View& surviving) = 0;
  virtual void view(const View& view, const Quorum& quorum) = 0;
  virtual void quorum(const Quorum& quorum) = 0;
  virtual void message(NodeId sender, ByteView message) = 0;
};

class CpgGroup {
 public:
  static constexpr std::size_t kChunk = 128 << 10;     // Bytes of a message in one frame.
  static constexpr std::size_t kQueueBytes = 8 << 20;  // Accepted and not yet ordered.
  static constexpr Duration kAlive = Seconds(1);       // At the latest after this a member says something.
  static constexpr Duration kSilent = Seconds(5);      // Nobody is excluded for a shorter silence.
  // How long a member that cannot exclude a too old process waits for another one to do so.
  static constexpr Duration kGiveWay = Seconds(1);

  // `ring_sequence`: no view of an earlier life of this node had a greater one.
  CpgGroup(NodeLife self, std::uint64_t ring_sequence, GroupOutput& output, Logger log);

  // The engine's events, in its order. `own` is this process; members not containing it end this membership.
  void members(Time now, GroupMember own, std::vector<GroupMember> members);
  void message(Time now, GroupMember from, ByteView frame);
  void totem_ring(RingId ring);
  bool awaits_quorum() const { return quorum_ring_ < totem_ring_; }  // Of the newest ring.
  void quorum(RingId ring, const Quorum& quorum);
  // The engine has ended: this node is alone, without quorum, until members() is called again.
  void lost();
  // To be asked before joining: whether the disk takes the sequence that it refused last. A member that
  // cannot install a view would hold up the others'.
  bool may_join();
  // Call at least every kAlive / 2, after all events that were waiting.
  void advance(Time now);
  // A process that stands still for less than `patience` stays a member, as its Corosync would.
  void set_patience(Duration patience) { silent_ = std::max(kSilent, patience + 2 * kAlive); }
  Duration silent_until_excluded() const { return silent_ + kAlive / 2; }  // At most.

  bool has_room(std::size_t size) const {
    return pending_bytes_ == 0 || pending_bytes_ + size <= kQueueBytes;
  }
  void enqueue(Bytes message, bool safe);
  void pump();

  const View& view() const { return view_; }
  const Quorum& quorum() const { return told_; }
  RingStatus::State state() const;
  const RingStatus::Counters& counters() const { return counters_; }
  // The nodes on which a daemon that is too old has lately tried to join.
  const std::map<NodeId, RingStatus::Peer>& too_old() const { return too_old_; }

 private:
  enum class Phase { kAlone, kSyncing, kInstalled };
  struct Hello {
    NodeLife life;
    std::uint64_t sequence = 0;
    std::uint8_t level = 3;  // That of a process that announces none.
  };
  struct Pending {
    Bytes message;
    bool safe = false;
    std::uint64_t number = 0;
  };
  struct Assembly {
    std::uint64_t number = 0;
    std::size_t size = 0;
    Bytes bytes;
  };
  struct Held {
    GroupMember from;
    Bytes bytes;
    bool safe = false;
    std::uint64_t position = 0;
  };

  std::vector<GroupMember> active() const;
  void begin_sync();
  void try_install();
  void exclude_older_lives();
  void install();
  void be_alone();
  void leave_for_disk();
  bool store(std::uint64_t sequence);  // And goes on from it.
  void on_hello(GroupMember from, ByteView body);
  void keep_out(GroupMember from, const Hello& hello);
  void give_way_if_due(Time now);
  void on_ready(GroupMember from, ByteView body);
  void on_chunk(GroupMember from, ByteView body);
  void on_ack(GroupMember from, ByteView body);
  void on_exclude(ByteView body);
  void exclude(const std::vector<GroupMember>& named);
  void complete(GroupMember from, ByteView bytes, bool safe);
  void release();
  void deliver(const Held& held);
  void tell_quorum(bool overdue = false);
  Quorum effective_quorum() const;
  void send_control(Bytes frame);
  bool send_next_chunk();
  void judge_silence(Time now);

  NodeLife self_;
  std::uint64_t sequence_;
  std::uint64_t refused_sequence_ = 0;  // By the disk; 0: none.
  GroupOutput& output_;
  Logger log_;

  Phase phase_ = Phase::kAlone;
  GroupMember own_;
  std::vector<GroupMember> members_;  // As the engine tells them.
  std::set<GroupMember> excluded_;
  std::map<GroupMember, Hello> hellos_;
  std::map<GroupMember, std::uint8_t> levels_;  // Announced since the members last changed.
  std::uint64_t hello_sequence_ = 0;    // Of the last hello said here.
  std::map<GroupMember, Bytes> ready_;  // Which hellos each member has heard, as it said last.
  Bytes said_ready_;
  std::map<GroupMember, NodeLife> lives_;  // Of the installed view.
  View view_;

  std::map<GroupMember, Hello> low_hellos_;  // With too old a level, since the members last changed.
  // A too old process that is ready. No view is installed until it is excluded or has left.
  struct Obstacle {
    NodeId node;
    Time since;
  };
  std::optional<Obstacle> obstacle_;
  std::map<NodeId, RingStatus::Peer> too_old_;
  std::map<NodeId, Time> too_old_heard_;  // When each of them last tried to join.
  bool had_quorum_ = false;               // In the last installed view, when the members began to change.
  bool gave_way_ = false;

  RingId totem_ring_, quorum_ring_;
  bool was_in_doubt_ = false;  // At the last advance().
  Quorum engine_quorum_, told_;

  std::deque<Bytes> control_;  // Goes before messages.
  std::deque<Pending> pending_;
  std::size_t pending_bytes_ = 0;
  std::size_t next_pending_ = 0, next_offset_ = 0;  // What is sent next in this view.
  std::uint64_t next_number_ = 1;

  std::map<GroupMember, Assembly> assemblies_;
  std::deque<Held> held_;
  std::map<std::uint64_t, std::set<GroupMember>> acks_;
  std::uint64_t ordered_ = 0;  // Messages of this view.

  std::map<GroupMember, Time> heard_;
  Duration silent_ = kSilent;  // Nothing heard for this long: excluded.
  Time sent_at_{}, advanced_at_{}, judged_at_{};
  bool said_something_ = false;
  RingStatus::Counters counters_;
};

}  // namespace systole::membership
