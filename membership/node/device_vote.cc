#include "membership/node/device_vote.h"

#include "base/codec.h"

namespace systole::membership {
namespace {

constexpr Milliseconds kOthersWord{1000};  // See set().

enum DeviceMessage : std::uint8_t {
  kDeviceVote = 2,  // ring, flags u8: 1 casts, 2 master_wins, 4 rival u64 follows
  kAwake = 9,       // ring, number u64: the sender has slept, and asks whether the ring still stands
};

// After a view has come. The arbitrator hears of it once its members' heuristics have run, and waits for a
// node that has fallen silent (Arbiter::settling()): the ring has missed that one for a token's time already.
Milliseconds time_to_decide(const ClusterConfig& config) {
  const DeviceOptions& device = config.quorum.device;
  Milliseconds time{};
  if (device.heuristics.mode != DeviceOptions::Heuristics::Mode::kOff) time = device.heuristics.sync_timeout;
  if (device.model == DeviceOptions::Model::kDisk) return time;
  return std::max(time, device.timeout / 4 - std::chrono::floor<Milliseconds>(ring_parameters(config).token));
}

}  // namespace

Result<void> DeviceVote::set(const RingId& view, const QuorumDeviceVote& vote) {
  if (view != context_.judge.view().id) return {};
  if (vote.after > 0) {
    context_.host.renew(view, vote.after);
    return {};
  }
  // While a view is held, members go by the last one: a no to this one does not make that one's vote last.
  if (vote.casts || !held_) lease_timer_.cancel();
  if (vote.casts && vote.holds.count() > 0) {
    lease_timer_.start(vote.holds, [this, view] {
      context_.log.warning("The quorum device did not renew its vote for view {}; the vote has expired",
                           view.sequence);
      if (!context_.host.running()) return;
      if (view == context_.judge.view().id) (void)set(view, {});
      // Where one is held, the members still go by the view that had the vote, or by one before.
      if (held_) release();
      context_.host.after_step();
    });
  }
  // Another side may have the vote. So long the other members may still hear a yes; one that hangs hears
  // none.
  if (!vote.casts && held_)
    hold_for(kOthersWord + (vote.refuses ? Milliseconds(0) : time_to_decide(context_.config)));
  if (vote.casts && context_.judge.voted_for(context_.self.node, vote)) context_.host.tell_facts();
  const std::tuple said(view, vote.casts, vote.master_wins, vote.rival);
  if (std::exchange(told_, said) == said) return {};
  note_own_vote(vote);
  // Others may have the vote soon, so here it ends at once: the ring may already be held up by a member that
  // sleeps. Where it has broken up nobody will hear of this, and with a failed disk no other may follow for
  // long.
  if (!vote.casts) {
    if (context_.ring.state() == RingStatus::State::kOperational)
      context_.judge.set_device_vote(context_.self.node, vote);
    else
      context_.judge.forget_device_votes();
    context_.host.post_step([this, was_held = held_] {
      // After a pause a new view may come first. While that is held, nobody would hear that the vote is over.
      if (held_ && !was_held) hold_for(kOthersWord);
      context_.host.judge_again();
    });
  }
  Bytes message;
  Writer w(message);
  w.u8(kDeviceVote);
  w.ring(view);
  w.u8(static_cast<std::uint8_t>((vote.casts ? 1 : 0) | (vote.master_wins ? 2 : 0) |
                                 (vote.rival > 0 ? 4 : 0)));
  if (vote.rival > 0) w.u64(vote.rival);
  return context_.send(std::move(message));
}

bool DeviceVote::take_message(NodeId sender, ByteView message) {
  Reader r(message);
  const std::uint8_t type = r.u8();
  if (type != kDeviceVote && type != kAwake) return false;
  const RingId ring = r.ring();
  if (type == kAwake) {
    const std::uint64_t number = r.u64();
    if (r.done() && sender == context_.self.node && number == doubts_ && context_.settled() &&
        ring == context_.judge.view().id)
      doubt(false);
    return true;
  }
  const std::uint8_t flags = r.u8();
  const std::uint64_t rival = (flags & 4) != 0 ? r.u64() : 0;
  if (!r.done() || ring != context_.judge.view().id) return true;
  const QuorumDeviceVote vote{.casts = (flags & 1) != 0, .master_wins = (flags & 2) != 0, .rival = rival};
  if (vote.casts && refusal_timer_.pending() && counted_ && !context_.quorum.device_casts) {
    late_votes_[sender] = vote;
    return true;
  }
  late_votes_.erase(sender);
  counted_ = counted_ || vote.casts;
  context_.judge.set_device_vote(sender, vote);
  context_.host.judge_again();
  return true;
}

// Once a vote that the device took back has stopped counting here, this node confirms that, and the device
// may give it to another partition. A member's yes from before may still be in the ring, followed by its no.
// Such votes wait until the no must have arrived, or the ring has broken up.
void DeviceVote::note_own_vote(const QuorumDeviceVote& vote) {
  if (vote.casts) {
    end_refusal(true);
    counted_ = context_.quorum.device_casts;
  } else if (vote.refuses) {
    refusal_timer_.start(std::chrono::ceil<Milliseconds>(ring_parameters(context_.config).breakup()),
                         [this] { end_refusal(context_.settled()); });
  }
}

void DeviceVote::end_refusal(bool count_late_votes) {
  refusal_timer_.cancel();
  const auto late = std::exchange(late_votes_, {});
  if (late.empty() || !count_late_votes) return;
  for (const auto& [member, vote] : late) context_.judge.set_device_vote(member, vote);
  context_.host.post_step([this] { context_.host.judge_again(); });
}

// The others may have moved on while this node slept, and the device's vote with them. While the ring that
// had it is not known to stand, and none has followed, the vote does not count here.
void DeviceVote::woke_up() {
  if (!context_.quorum.device_casts && !context_.judge.doubts_device()) return;
  Bytes message;
  Writer w(message);
  w.u8(kAwake);
  w.ring(context_.judge.view().id);
  w.u64(++doubts_);
  (void)context_.host.send_internal(std::move(message), Delivery::kSafe);
  doubt_timer_.start(context_.config.totem.token / 20, [this, view = context_.judge.view().id] {
    if (view == context_.judge.view().id) doubt(true);
  });
}

void DeviceVote::doubt(bool doubted) {
  doubt_timer_.cancel();
  context_.judge.doubt_device(doubted);
  context_.host.judge_again();
  context_.host.after_step();
}

// A quorum disk is not free before a dead holder's vote is over by all that may count it, however short
// sync_timeout is (DiskElection::patience(), and some rounds). Meanwhile the device itself says no once it
// does not know who has the vote.
Milliseconds DeviceVote::longest_hold() const {
  const DeviceOptions& device = context_.config.quorum.device;
  if (device.model == DeviceOptions::Model::kNet) return device.sync_timeout;
  const auto breakup = std::chrono::ceil<Milliseconds>(ring_parameters(context_.config).breakup());
  return std::max<Milliseconds>(device.sync_timeout, 2 * device.timeout + breakup + Seconds(4));
}

// The newest view, for the device's word; or shorter, if one is held already.
void DeviceVote::hold_for(Milliseconds most) {
  check(held_, "only a held view waits for the quorum device");
  const Time until = context_.ports.clock->now() + most;
  if (hold_timer_.pending() && hold_until_ <= until) return;
  hold_until_ = until;
  hold_timer_.start(most, [this, most] {
    context_.log.warning("No quorum device reply for view {} after {} ms; continuing without its vote",
                         context_.judge.view().id.sequence, most.count());
    release();
    context_.host.after_step();
  });
}

// The newest view and those before it that broke up too early for a word: the handler hears of them next.
void DeviceVote::release() {
  held_ = false;
  hold_timer_.cancel();
  context_.host.views_released();
}

// A view that is quorate without the device's vote need not wait for it.
void DeviceVote::view_installed(bool has_device) {
  end_refusal(false);
  counted_ = false;
  held_ = !context_.judge.device_has_spoken() && has_device && !context_.quorum.quorate;
}

void DeviceVote::device_asked() {
  if (held_) return hold_for(longest_hold());
  release();
}

void DeviceVote::quorum_judged() {
  if (held_ && (context_.judge.device_has_spoken() || context_.quorum.quorate)) release();
}

void DeviceVote::stop() {
  for (Timer* timer : {&hold_timer_, &doubt_timer_, &lease_timer_, &refusal_timer_}) timer->cancel();
}

}  // namespace systole::membership
