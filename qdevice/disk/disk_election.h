// DiskElection: who of the nodes that share a quorum disk has its vote. A pure state machine of rounds; in
// each a node writes its slot, and then reads everybody's.
//
// Exclusion does not rest on time: a node raises its flag in its slot, then reads the others', and holds the
// vote only if it sees no other flag raised, whatever ring that is of. Of two that raise theirs at once at
// least one sees the other's. Time only ends the flags of the dead: a flag counts until its slot has not
// changed for the timeout and a tenth, and a holder counts its vote for the timeout after the beginning of
// its last good write; a round that ends later than that ends its flag. Where other members of its ring may
// count the vote beside it, they go on until they miss the holder: so much earlier the vote ends there, or
// the flag counts longer. A slot whose content makes no sense is a flag, and so is one that has become older
// than it was, or empty: somebody changed the disk, and its node, which does not know that yet, will write it
// anew.
//
// Who gives the vote up, for its heuristics fail, keeps its flag raised for others than its own ring until
// the members of that have noticed: some may have been cut off just before, and still count it.
//
// All the same a holder may find another one: its machine was stopped with all its clocks, and the other took
// the vote meanwhile; or the disk was erased, and a node that had just started saw no flag. The one of the
// later term goes on, the other gives the vote up at once. So does a holder whose slot is not what it wrote.
//
// Who has just started waits: a ring with its earlier life may not have noticed yet. Such a ring may in turn
// be undecided, while its members still go by the last view, only for as long as it knows what is on the
// disk.
//
// A node that missed a change of the nodelist may still believe that it and the disk are a majority. So the
// slots carry on the newest nodelist, and who has another one neither bids nor holds. Newer is what a running
// ring changes its nodelist to, for that takes quorum, and what has a greater config_version. Where that was
// not raised, a nodelist that differs after a restart is newer only if nobody writes that has the newest, and
// if the ring needs no disk for its quorum.
//
// The disk remembers which ring had the vote last: none counts it before its holder's slot says so, and each
// slot carries on what was read in the others, and in its own from an earlier life.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "base/time.h"
#include "qdevice/disk/disk_slot.h"
#include "qdevice/votes/ballot.h"

namespace systole::qdevice {

class DiskElection {
 public:
  // `breakup`: as Settings::breakup.
  DiskElection(NodeLife self, Duration timeout, Duration breakup = kBreakup);

  // `quorate`: without the disk.
  void view(Time now, const RingId& ring, std::vector<NodeId> members, bool quorate = false);
  // This node's nodelist, ascending: first the one that it starts with, then those that its ring changes to.
  void configure(std::uint64_t config_version, std::vector<NodeId> nodes);
  void set_breakup(Duration breakup) { breakup_ = breakup; }
  void set_worthy(bool worthy) { worthy_ = worthy; }  // Heuristics. Who is not gives the vote up.

  // What to write in the coming round; nothing: only read.
  std::optional<Slot> next(WallTime wall);
  // The round's outcome: when its write began, and all slots that are not empty, by node; nothing: the disk
  // failed.
  void round(Time began, Time now, const std::optional<std::map<NodeId, SlotRead>>& slots);

  static constexpr std::uint64_t kAnyRing = UINT64_MAX;
  struct Verdict {
    RingId ring;
    std::optional<bool> casts;  // Nothing: not decided yet.
    Time until;                 // Of a vote; or by when it is no if nothing is decided.
    // Of a vote: the sequence of the last ring that had it before; kAnyRing: a slot that could tell is
    // broken.
    std::uint64_t rival = 0;
    std::uint64_t after = 0;  // Greater than zero: yes, once the ring has a greater sequence than this.
    bool refuses = false;     // With no: another ring has it.
    bool operator==(const Verdict&) const = default;
  };
  Verdict verdict(Time now) const;
  bool pending() const;  // The next round should not wait: the disk does not say yet what this node does.
  Slot::Flag flag() const { return flag_; }
  bool outdated() const { return outdated_; }  // The nodelist is; so this node has no vote.
  const std::vector<NodeId>& newest_nodes() const { return newest_.nodes; }

 private:
  struct Seen {
    SlotRead read;
    Time changed;
    bool accounted = false;  // A broken one: who had the vote by it had it before this node had.
  };
  Duration patience() const;
  Duration lease() const;
  bool live(Time now, const Seen& seen) const { return now < seen.changed + patience(); }
  bool own_slot_is_there(const std::map<NodeId, SlotRead>& slots) const;
  void see(Time now, const std::map<NodeId, SlotRead>& slots);
  void raise(Time now);
  void lower();
  void note_held(const RingId& ring);
  void note_unclear();
  void note_held(const std::map<NodeId, SlotRead>& slots);
  void count(Time now);
  bool newest_is_used(Time now) const;
  void renew_nodelist();
  void compare_nodelists(Time now);
  bool fit() const { return worthy_ && !outdated_; }
  RingId told_ring() const { return fit() ? ring_ : RingId{}; }  // Who is not fit leads no ring.

  NodeLife self_;
  Duration timeout_, breakup_;
  RingId ring_;               // Of the view.
  std::vector<RingId> left_;  // Before it, since and with the last one that had the vote.
  std::vector<NodeId> members_;
  bool quorate_ = false;  // ring_, without the disk.
  bool worthy_ = true;
  std::vector<NodeId> nodes_;  // Configured.
  std::uint64_t config_version_ = 0;
  Nodelist newest_;
  std::optional<Time> differs_;  // Since when nodes_ does from it.
  bool outdated_ = false;
  Slot::Flag flag_ = Slot::Flag::kNone;
  std::uint64_t generation_ = 0;
  std::uint64_t term_ = 0;  // Of this node's vote, if it holds it; else the greatest known.
  Slot written_;            // Last asked to be.
  Time last_good_;          // When the last good write began.
  Time sees_since_;         // When the disk could be read again after a long failure.
  Time viewed_;             // When ring_ came.
  bool failed_ = true;      // The disk did, not only once; or there was no round.
  bool lost_ = false;       // Another ring has the vote.
  bool rivals_ = false;     // Nodes of another ring use the disk.
  bool follows_ = false;    // Another node of the ring has it.
  bool informed_ = false;   // The own slot of an earlier life was read.
  Time may_bid_;
  std::optional<Time> yielded_;  // When the disk began to say so.
  RingId held_;                  // The latest other ring known to have had the vote.
  bool unclear_ = false;         // There may have been others.
  bool had_ = false;             // ring_ has had it, by any member.
  RingId counts_;                // That has it by this node.
  std::uint64_t rival_ = 0;
  std::map<NodeId, Seen> seen_;
};

}  // namespace systole::qdevice
