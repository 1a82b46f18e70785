// RingNode: the quorum device's vote. One member hears it and tells the others; a view that needs it is held
// until it is known, and so long the node goes by the last one.
#include "membership/codec.h"
#include "membership/node/ring_node.h"

namespace systole::membership {
namespace {

constexpr Milliseconds kOthersWord{1000};  // See set_device_vote().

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

Result<void> RingNode::set_device_vote(const RingId& view, const QuorumDeviceVote& vote) {
  if (view != judge_.view().id) return {};
  Timers& timers = *parts_.ports.timers;
  if (vote.after > 0) {
    renew(view, vote.after);
    return {};
  }
  // While a view is held, members go by the last one: a no to this one does not make that one's vote last.
  if (vote.casts || !held_) timers.cancel(std::exchange(vote_timer_, 0));
  if (vote.casts && vote.holds.count() > 0) {
    vote_timer_ = timers.after(vote.holds, [this, view] {
      vote_timer_ = 0;
      parts_.log.warning("the quorum device has not renewed its vote for view {}: it counts no more",
                         view.sequence);
      if (!running_) return;
      if (view == judge_.view().id) (void)set_device_vote(view, {});
      // Where one is held, the members still go by the view that had the vote, or by one before.
      if (held_) release();
      after_step();
    });
  }
  // Another side may have the vote. So long the other members may still hear a yes; one that hangs hears
  // none.
  if (!vote.casts && held_)
    hold_for(kOthersWord + (vote.refuses ? Milliseconds(0) : time_to_decide(parts_.config)));
  if (vote.casts && judge_.voted_for(self_.node, vote)) tell_facts();
  const std::tuple said(view, vote.casts, vote.master_wins, vote.rival);
  if (std::exchange(vote_said_, said) == said) return {};
  // Others may have the vote soon, so here it ends at once: the ring may already be held up by a member that
  // sleeps. Where it has broken up nobody will hear of this, and with a full disk no other may follow for
  // long.
  if (!vote.casts) {
    if (ring_.state() == RingStatus::State::kOperational)
      judge_.set_device_vote(self_.node, vote);
    else
      judge_.forget_device_votes();
    timers.post([this, alive = alive_] {
      if (!*alive || !running_) return;
      judge_again();
      after_step();
    });
  }
  Bytes message;
  Writer w(message);
  w.u8(kDeviceVote);
  w.ring(view);
  w.u8(static_cast<std::uint8_t>((vote.casts ? 1 : 0) | (vote.master_wins ? 2 : 0) |
                                 (vote.rival > 0 ? 4 : 0)));
  if (vote.rival > 0) w.u64(vote.rival);
  return send_internal(std::move(message));
}

// False: it is about something else.
bool RingNode::device_message(NodeId sender, ByteView message) {
  Reader r(message);
  const std::uint8_t type = r.u8();
  if (type != kDeviceVote && type != kAwake) return false;
  const RingId ring = r.ring();
  if (type == kAwake) {
    const std::uint64_t number = r.u64();
    if (r.done() && sender == self_.node && number == doubts_ && settled_in_view() &&
        ring == judge_.view().id)
      doubt_device(false);
    return true;
  }
  const std::uint8_t flags = r.u8();
  const std::uint64_t rival = (flags & 4) != 0 ? r.u64() : 0;
  if (!r.done() || ring != judge_.view().id) return true;
  judge_.set_device_vote(sender,
                         {.casts = (flags & 1) != 0, .master_wins = (flags & 2) != 0, .rival = rival});
  judge_again();
  return true;
}

// The others may have moved on while this node slept, and the device's vote with them. While the ring that
// had it is not known to stand, and none has followed, the vote does not count here.
void RingNode::woke_up() {
  if (!quorum_.device_casts && !judge_.doubts_device()) return;
  Bytes message;
  Writer w(message);
  w.u8(kAwake);
  w.ring(judge_.view().id);
  w.u64(++doubts_);
  (void)send_internal(std::move(message), true);
  Timers& timers = *parts_.ports.timers;
  timers.cancel(doubt_timer_);
  doubt_timer_ = timers.after(parts_.config.totem.token / 20, [this, view = judge_.view().id] {
    if (view == judge_.view().id) doubt_device(true);
  });
}

void RingNode::doubt_device(bool doubt) {
  parts_.ports.timers->cancel(std::exchange(doubt_timer_, 0));
  judge_.doubt_device(doubt);
  judge_again();
  after_step();
}

// A quorum disk is not free before a dead holder's vote is over by all that may count it, however short
// sync_timeout is (DiskElection::patience(), and some rounds). Meanwhile the device itself says no once it
// does not know who has the vote.
Milliseconds RingNode::longest_hold() const {
  const DeviceOptions& device = parts_.config.quorum.device;
  if (device.model == DeviceOptions::Model::kNet) return device.sync_timeout;
  const auto token = std::chrono::ceil<Milliseconds>(ring_parameters(parts_.config).token);
  return std::max<Milliseconds>(device.sync_timeout, 2 * (device.timeout + token) + Seconds(4));
}

// The newest view, for the device's word; or shorter, if one is held already.
void RingNode::hold_for(Milliseconds most) {
  const Time until = parts_.ports.clock->now() + most;
  if (hold_timer_ != 0 && hold_until_ <= until) return;
  parts_.ports.timers->cancel(hold_timer_);
  hold_until_ = until;
  hold_timer_ = parts_.ports.timers->after(most, [this, most] {
    hold_timer_ = 0;
    parts_.log.warning("no member has heard the quorum device's word on view {} for {} ms: going on without",
                       judge_.view().id.sequence, most.count());
    release();
    after_step();
  });
}

// The newest view and those before it that broke up too early for a word: the handler hears of them next.
void RingNode::release() {
  held_ = false;
  parts_.ports.timers->cancel(std::exchange(hold_timer_, 0));
  note_quorum();
  arm_election();
}

// Of the newest view. If the device votes for those who are left of an earlier one, it did so all the time:
// what goes on by their quorum need not break off. Unless another side has had the vote meanwhile.
void RingNode::note_quorum() {
  const bool kept = quorum_.quorate && quorum_.device_casts && quorum_.overtaken == told_overtaken_;
  const auto& left = judge_.view().members;
  for (News& news : news_) {
    const auto* installed = std::get_if<Delivered::Installed>(&news.event.event);
    if (installed == nullptr) continue;
    const auto& members = installed->view.members;
    const bool all_were_there = std::includes(members.begin(), members.end(), left.begin(), left.end());
    if (installed->view.id == judge_.view().id || (kept && all_were_there)) news.quorum = quorum_;
  }
}

}  // namespace systole::membership
