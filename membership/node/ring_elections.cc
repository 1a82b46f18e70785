// RingNode: elections of those whose votes decide (electorate.h), and expected votes set by an administrator.
//
//     the first member proposes ──▶ every member: on disk ──▶ accepted, each its own ──▶ all have: seated
//
// All of these are messages in total order. They count only while the ring stands and goes by the view that
// they are about. Later a member may have given already what it brings into the next view, and what it learns
// then the others would not know of it.
#include "membership/node/ring_node.h"

namespace systole::membership {
namespace {

constexpr Duration kRetryDisk = Seconds(1);  // Until it takes what is to be remembered.

enum Message : std::uint8_t {
  kSetExpectedVotes = 1,  // votes u32
  kRecalculate = 3,       // Of level 2 and before: the sender's own recalculation. Nobody goes by it.
  kPropose = 6,           // electorate
  kAccept = 7,            // ring, round u32
  kCancelWaitForAll = 8,  // nothing
};

}  // namespace

Result<void> RingNode::set_expected_votes(unsigned votes) {
  if (auto may = may_set_expected_votes(quorum_, votes); !may) return may;
  Bytes message;
  Writer w(message);
  w.u8(kSetExpectedVotes);
  w.u32(votes);
  return send_internal(std::move(message));
}

Result<void> RingNode::cancel_wait_for_all() {
  Bytes message;
  Writer(message).u8(kCancelWaitForAll);
  return send_internal(std::move(message));
}

bool RingNode::settled_in_view() const {
  return ring_.state() == RingStatus::State::kOperational && ring_.view().id == judge_.view().id;
}

// False: it is about something else.
bool RingNode::quorum_message(NodeId sender, ByteView message) {
  Reader r(message);
  const std::uint8_t type = r.u8();
  if (type != kSetExpectedVotes && type != kRecalculate && type != kPropose && type != kAccept &&
      type != kCancelWaitForAll)
    return false;
  if (type == kRecalculate || !settled_in_view()) return true;
  if (type == kCancelWaitForAll) {
    if (r.done()) end_waiting_for_all(sender);
    return true;
  }
  if (type == kPropose) {
    const Electorate next = get_electorate(r);
    if (!r.done() || !judge_.propose(next)) return true;
    judge_again();
    to_accept_ = next.round;
    remember_quorum();
    return true;
  }
  if (type == kAccept) {
    const RingId ring = r.ring();
    const std::uint32_t round = r.u32();
    if (!r.done() || ring != judge_.view().id || !judge_.accept(sender, round)) return true;
  } else {
    const std::uint32_t votes = r.u32();
    if (!r.done() || !judge_.set_expected_votes(votes)) return true;
  }
  judge_again();
  remember_quorum();
  ties_may_rest();
  parts_.log.notice("quorum goes by other votes: {} are expected, {} are here, {} are needed",
                    quorum_.expected_votes, quorum_.votes, quorum_.threshold);
  return true;
}

void RingNode::end_waiting_for_all(NodeId sender) {
  const bool enough = judge_.cancel_wait_for_all();
  parts_.log.warning("wait_for_all: node {} asks not to wait for nodes that were not seen yet: {}",
                     raw(sender),
                     enough ? "done" : "the nodes that are here have too few votes, and go on waiting");
  judge_again();
}

// Stores what this node knows of quorum, without holding the ring up, and then says that it has the view's
// proposal: it would know of it after a restart too.
void RingNode::remember_quorum() {
  if (remembering_) return;  // It comes here again.
  const QuorumMemory memory = judge_.memory();
  if (memory == parts_.state.quorum()) return accept_proposal();
  remembering_ = true;
  const auto next = std::make_shared<RingState>(parts_.state);
  const auto outcome = std::make_shared<Result<void>>();
  const auto work = [next, outcome, memory] { *outcome = next->remember(memory); };
  const auto then = [this, alive = alive_, next, outcome] {
    if (*alive) remembered(*next, *outcome);
  };
  if (parts_.aside) return parts_.aside(work, then);
  work();
  then();
}

void RingNode::remembered(const RingState& state, const Result<void>& outcome) {
  remembering_ = false;
  if (outcome) {
    parts_.state = state;
    memory_refused_ = false;
    return remember_quorum();
  }
  if (!std::exchange(memory_refused_, true)) parts_.log.error("{}", outcome.error().message);
  Timers& timers = *parts_.ports.timers;
  timers.cancel(memory_timer_);
  memory_timer_ = timers.after(kRetryDisk, [this] {
    memory_timer_ = 0;
    remember_quorum();
  });
}

void RingNode::accept_proposal() {
  const auto round = std::exchange(to_accept_, {});
  if (!running_ || !round) return;
  Bytes message;
  Writer w(message);
  w.u8(kAccept);
  w.ring(judge_.view().id);
  w.u32(*round);
  (void)send_internal(std::move(message));
}

// All members know what is to be elected; the first proposes it.
void RingNode::arm_election() {
  Timers& timers = *parts_.ports.timers;
  timers.cancel(election_timer_);
  election_timer_ = 0;
  const View& view = judge_.view();
  if (view.level < kElections || view.members.front() != self_) return;
  const auto election = judge_.election();
  if (!election) return;
  election_timer_ = timers.after(election->after, [this, ring = view.id] {
    election_timer_ = 0;
    const auto due = judge_.election();
    if (!running_ || !due || ring != judge_.view().id) return;
    Bytes message;
    Writer w(message);
    w.u8(kPropose);
    put(w, due->next);
    (void)send_internal(std::move(message));
  });
}

}  // namespace systole::membership
