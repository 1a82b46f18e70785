// Elections of the voter set (quorum/electorate.h), expected votes set by an administrator, and the quorum
// state on disk that both change.
//
//     the first member proposes ──▶ every member stores it ──▶ each accepts ──▶ all have accepted: committed
//
// All of these are messages in total order. They count only while the ring of their view stands: later a
// member may already have given its facts for the next view, and the others would not know what it learns
// after that.
#pragma once

#include <optional>

#include "base/lifetime.h"
#include "base/timer.h"
#include "membership/node/ring_host.h"
#include "membership/totem/life.h"

namespace systole::membership {

class Elections {
 public:
  Elections(const RingContext& context, RingState state, Reserve::Aside aside)
      : context_(context),
        state_(std::move(state)),
        aside_(std::move(aside)),
        election_timer_(*context.ports.timers),
        retry_timer_(*context.ports.timers) {}

  Result<void> set_expected_votes(unsigned votes);
  Result<void> cancel_wait_for_all();
  bool take_message(NodeId sender, ByteView message);  // False: it is of another kind.

  void view_installed();
  // Stores the judge's memory without holding the ring up, and only then accepts the view's proposal.
  void remember();
  // On the first member, schedules the election that the judge wants.
  void schedule();
  bool scheduled() const { return election_timer_.pending(); }
  void stop();

 private:
  void end_waiting_for_all(NodeId sender);
  void remembered(const RingState& state, const Result<void>& outcome);
  void accept_proposal();

  const RingContext& context_;
  RingState state_;  // As on disk.
  Reserve::Aside aside_;
  bool storing_ = false;
  bool store_failed_ = false;               // The log has said so.
  std::optional<std::uint32_t> to_accept_;  // The round of the view's proposal, until it is stored.
  Timer election_timer_, retry_timer_;
  Lifetime alive_;
};

}  // namespace systole::membership
