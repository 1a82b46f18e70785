#include "membership/node/elections.h"

#include "base/codec.h"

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

Result<void> Elections::set_expected_votes(unsigned votes) {
  if (auto may = may_set_expected_votes(context_.quorum, votes); !may) return may;
  Bytes message;
  Writer w(message);
  w.u8(kSetExpectedVotes);
  w.u32(votes);
  return context_.send(std::move(message));
}

Result<void> Elections::cancel_wait_for_all() {
  Bytes message;
  Writer(message).u8(kCancelWaitForAll);
  return context_.send(std::move(message));
}

bool Elections::take_message(NodeId sender, ByteView message) {
  Reader r(message);
  const std::uint8_t type = r.u8();
  if (type != kSetExpectedVotes && type != kRecalculate && type != kPropose && type != kAccept &&
      type != kCancelWaitForAll)
    return false;
  if (type == kRecalculate || !context_.settled()) return true;
  if (type == kCancelWaitForAll) {
    if (r.done()) end_waiting_for_all(sender);
    return true;
  }
  if (type == kPropose) {
    const Electorate next = get_electorate(r);
    if (!r.done() || !context_.judge.propose(next)) return true;
    context_.host.judge_again();
    to_accept_ = next.round;
    remember();
    return true;
  }
  if (type == kAccept) {
    const RingId ring = r.ring();
    const std::uint32_t round = r.u32();
    if (!r.done() || ring != context_.judge.view().id || !context_.judge.accept(sender, round)) return true;
  } else {
    const std::uint32_t votes = r.u32();
    if (!r.done() || !context_.judge.set_expected_votes(votes)) return true;
  }
  context_.host.judge_again();
  remember();
  context_.host.votes_changed();
  context_.log.notice("Quorum votes changed: {} expected, {} present, {} needed",
                      context_.quorum.expected_votes, context_.quorum.votes, context_.quorum.threshold);
  return true;
}

void Elections::end_waiting_for_all(NodeId sender) {
  const bool enough = context_.judge.cancel_wait_for_all();
  context_.log.warning("Node {} asked to cancel wait_for_all: {}", raw(sender),
                       enough ? "done" : "refused, because the present nodes have too few votes");
  context_.host.judge_again();
}

void Elections::view_installed() {
  to_accept_.reset();
  remember();
}

void Elections::stop() {
  election_timer_.cancel();
  retry_timer_.cancel();
}

void Elections::remember() {
  if (storing_) return;  // It comes here again.
  const QuorumMemory memory = context_.judge.memory();
  if (memory == state_.quorum()) return accept_proposal();
  storing_ = true;
  const auto next = std::make_shared<RingState>(state_);
  const auto outcome = std::make_shared<Result<void>>();
  const auto work = [next, outcome, memory] { *outcome = next->remember(memory); };
  const auto then = [this, alive = alive_.watch(), next, outcome] {
    if (alive) remembered(*next, *outcome);
  };
  if (aside_) return aside_(work, then);
  work();
  then();
}

void Elections::remembered(const RingState& state, const Result<void>& outcome) {
  storing_ = false;
  if (outcome) {
    state_ = state;
    store_failed_ = false;
    return remember();
  }
  if (!std::exchange(store_failed_, true)) context_.log.error("{}", outcome.error().message);
  retry_timer_.start(kRetryDisk, [this] { remember(); });
}

void Elections::accept_proposal() {
  check(!storing_ && state_.quorum() == context_.judge.memory(),
        "a proposal is accepted only once it is on disk");
  const auto round = std::exchange(to_accept_, {});
  if (!context_.host.running() || !round) return;
  Bytes message;
  Writer w(message);
  w.u8(kAccept);
  w.ring(context_.judge.view().id);
  w.u32(*round);
  (void)context_.send(std::move(message));
}

// All members know what is to be elected; the first proposes it.
void Elections::schedule() {
  election_timer_.cancel();
  const View& view = context_.judge.view();
  if (view.members.front() != context_.self) return;
  const auto election = context_.judge.election();
  if (!election) return;
  election_timer_.start(election->after, [this, ring = view.id] {
    const auto due = context_.judge.election();
    if (!context_.host.running() || !due || ring != context_.judge.view().id) return;
    Bytes message;
    Writer w(message);
    w.u8(kPropose);
    put(w, due->next);
    (void)context_.send(std::move(message));
  });
}

}  // namespace systole::membership
