// TotemRing's common part: dispatch of frames, heartbeats, what is known of peers, deadlines.
#include "membership/totem/totem_ring.h"

#include <algorithm>

#include "base/mutation.h"
#include "membership/totem/silence_watch.h"

namespace systole::membership {
namespace {

constexpr const char* kLeftCleanly = "it shut down";
constexpr Duration kAnswerInterval = Milliseconds(5);  // At most one extra heartbeat per peer in this time.

}  // namespace

bool TotemRing::Ring::contains(NodeLife life) const {
  return std::binary_search(members.begin(), members.end(), life);
}

TotemRing::TotemRing(RingParameters parameters, NodeLife self, std::uint64_t ring_sequence,
                     RingOutput& output, Logger log, Levels levels)
    : parameters_(std::move(parameters)),
      self_(self),
      ring_sequence_(ring_sequence),
      levels_(levels),
      output_(output),
      log_(std::move(log)),
      peers_(self, parameters_.nodes, parameters_.token),
      admission_(self, peers_, log_),
      queue_(parameters_.queue_bytes) {
  take_parameters(parameters_);
  // Until the first view: a ring of this node alone, whose id no other node can have.
  ring_ = make_ring({ring_sequence, self.node}, levels.oldest, {self});
}

void TotemRing::take_parameters(RingParameters parameters) {
  parameters.packet_payload = parameters_.packet_payload;  // That of the paths.
  parameters.seqno_unchanged_const = std::max(parameters.seqno_unchanged_const, 3U);
  parameters_ = std::move(parameters);
  everyone_.clear();
  for (const NodeId id : parameters_.nodes) {
    if (id != self_.node) everyone_.push_back(id);
  }
  std::vector<NodeId> keep = everyone_;  // A member that is not configured any more is one until it leaves.
  if (ring_) keep.insert(keep.end(), ring_->others.begin(), ring_->others.end());
  peers_.configure(keep, parameters_.token);
  detector_.clear_if([this](NodeId id) { return peers_.find(id) == nullptr; });
}

void TotemRing::set_parameters(RingParameters parameters) {
  if (state_ == State::kOperational) {
    take_parameters(std::move(parameters));
  } else {
    next_parameters_ = std::move(parameters);
  }
}

std::unique_ptr<TotemRing::Ring> TotemRing::make_ring(RingId id, std::uint8_t level,
                                                      std::vector<NodeLife> members) const {
  auto ring = std::make_unique<Ring>();
  ring->id = id;
  ring->level = level;
  ring->progress = ProgressWatch(now_);
  ring->members = std::move(members);
  const auto me = std::find(ring->members.begin(), ring->members.end(), self_);
  check(me != ring->members.end(), "a node is a member of its own ring");
  ring->next = (me + 1 == ring->members.end() ? ring->members.begin() : me + 1)->node;
  ring->previous = (me == ring->members.begin() ? ring->members.end() - 1 : me - 1)->node;
  for (const NodeLife& life : ring->members) {
    if (life != self_) ring->others.push_back(life.node);
  }
  return ring;
}

void TotemRing::start(Time now) {
  now_ = now;
  heartbeat_at_ = now + parameters_.heartbeat;
  enter_gather("start", {}, {}, parameters_.join);
}

void TotemRing::leave(Time now) {
  now_ = now;
  if (state_ == State::kStopped) return;
  // What only this node may have goes out once more: nobody can ask for it later.
  unsigned sent = 0;
  for (std::uint64_t seq = ring_->safe + 1; seq <= ring_->store.high() && sent < parameters_.window_size;
       ++seq) {
    const Packet* packet = ring_->store.get(seq);
    if (packet == nullptr || packet->sender != self_.node || state_ != State::kOperational) continue;
    frame_.clear();
    encode_data(frame_, ring_->id, *packet);
    output_.broadcast(ring_->others, frame_);
    ++sent;
  }
  frame_.clear();
  encode_goodbye(frame_);
  for (int i = 0; i < 3; ++i) output_.broadcast(everyone_, frame_);
  state_ = State::kStopped;
  held_.reset();
}

void TotemRing::receive(Time now, NodeLife from, ByteView frame) {
  now_ = now;
  if (state_ == State::kStopped) return;
  Peer* peer = peers_.find(from.node);
  if (peer == nullptr || from.incarnation <= peer->gone || from.incarnation < peer->life.incarnation) return;
  const bool news = !peers_.heard(*peer, now);
  if (from.incarnation > peer->life.incarnation) {
    note_life(*peer, from);
    peer = peers_.find(from.node);  // A ring may have been formed, and the nodes' list been replaced.
    if (peer == nullptr) return;
  }
  if (const auto levels = decode_levels(frame)) note_levels(*peer, *levels);
  // Who shares no level with this node, or has not said yet, is as good as not heard. So the rules for
  // partial cuts keep it out, and it disturbs nobody.
  if (!peer->levels.shared_with(levels_) || is_ahead(*peer, frame)) return;
  if (peer->heard_at && now - *peer->heard_at >= SilenceWatch::limit_for(parameters_.heartbeat) &&
      now - *peer->heard_at < token_limits().timeout && ring_->contains(from))
    longest_silence_.note(from.node, now - *peer->heard_at, now);
  if (!peers_.heard(*peer, now)) peer->back_at = now;
  peer->heard_at = now;
  detector_.clear(from.node);
  if (peer->crashed == from.incarnation) peer->crashed = {};  // A firewall has closed its port.
  // Others should know soon that we hear it; soon, not at once: a whole cluster may be starting.
  if (news) heartbeat_at_ = std::min(heartbeat_at_, std::max(now, heartbeat_sent_at_ + pace()));
  dispatch(from, *peer, frame);
  if (state_ != State::kStopped && heartbeat_at_ <= now_) advance(now_);
}

void TotemRing::dispatch(NodeLife from, Peer& peer, ByteView frame) {
  bool good = false;
  const auto with = [&](auto decoded, auto&& handle) {
    good = decoded.has_value();
    if (good) handle(*decoded);
  };
  switch (frame_type(frame).value_or(FrameType{})) {
    case FrameType::kData:
      with(decode_data(frame), [&](DataView& d) { on_data(from, d); });
      break;
    case FrameType::kToken:
      with(decode_token(frame), [&](Token& t) { on_token(from, std::move(t)); });
      break;
    case FrameType::kJoin:
      with(decode_join(frame), [&](Join& j) { on_join(from, peer, j); });
      break;
    case FrameType::kHeartbeat:
      with(decode_heartbeat(frame), [&](Heartbeat& h) { on_heartbeat(peer, h); });
      break;
    case FrameType::kCommitRequest:
      with(decode_commit_request(frame), [&](CommitRequest& c) { on_commit_request(from, c); });
      break;
    case FrameType::kCommitReply:
      with(decode_commit_reply(frame), [&](CommitReply& c) { on_commit_reply(from, c); });
      break;
    case FrameType::kCommitInfo:
      with(decode_commit_info(frame), [&](CommitInfo& c) { on_commit_info(from, c); });
      break;
    case FrameType::kWant:
      with(decode_want(frame), [&](Want& w) { on_want(from, w); });
      break;
    case FrameType::kTokenSeen:
      with(decode_token_seen(frame), [&](TokenSeen& s) { on_token_seen(from, s); });
      break;
    case FrameType::kGoodbye:
      good = true;
      on_goodbye(peer);
      break;
    case FrameType::kProbe:
      with(decode_probe(frame), [&](Probe& p) {
        frame_.clear();
        encode(frame_, p, FrameType::kProbeReply);
        output_.send(from.node, frame_);
      });
      break;
    case FrameType::kProbeReply:
      with(decode_probe(frame), [this](Probe&) { pass_knock_on(); });
      break;
    case FrameType::kAside:
    case FrameType::kNodelist:
      good = true;
      break;
  }
  if (!good) ++counters_.frames_refused_malformed;
}

void TotemRing::note_life(Peer& peer, NodeLife life) {
  const NodeLife old = peer.life;
  peer.life = life;
  peer.report_number = 0;
  peer.report_at.reset();
  peer.hears.clear();
  peer.members.clear();
  peer.operational = peer.gathering = false;
  peer.levels = {};
  peer.ahead = false;
  detector_.clear(life.node);
  if (ring_->contains(old) && old.incarnation > peer.gone) peer.crashed = old.incarnation;
  if (old.incarnation != Incarnation{}) lost(old, "it restarted");
}

// Whether this node could not follow it into a ring yet: of a node that begins a new life the ring's sequence
// is far beyond the others'. Until theirs is stored it is as good as not heard, and nobody leaves a ring that
// works to wait for a slow disk.
bool TotemRing::is_ahead(Peer& peer, ByteView frame) {
  const bool member = ring_->contains(peer.life);
  const auto sequence = decode_ring_sequence(frame);
  if (sequence && !plausible(*sequence)) {
    if (!std::exchange(peer.absurd, true))
      log_.error("Node {} reports the implausible ring sequence {} (this node has {}); ignoring it",
                 raw(peer.life.node), *sequence, ring_sequence_);
    return true;
  }
  // The coming ring's, and one more: see commit_to().
  if (sequence && !member) {
    const std::uint64_t wanted = std::min(*sequence + 2, ring_sequence_ + kFarthest / 2);  // See plausible().
    peer.ahead = output_.store_sequence(wanted) == Stored::kSoon;
  }
  if (member) peer.ahead = false;
  if (peer.ahead) peer.heard_at.reset();
  return peer.ahead;
}

void TotemRing::stored(Time now) {
  now_ = now;
  if (state_ == State::kStopped) return;
  disk_awaited_since_.reset();
  if (const auto after = std::exchange(renew_after_, {})) renew(now, *after);
  if (refused_sequence_ && state_ == State::kOperational) (void)disk_works();
  check_consensus();
  // Who was ahead answers that.
  if (std::ranges::any_of(peers_.all(), [](const auto& one) { return one.second.ahead; })) send_heartbeats();
}

// `life` is over, or as good as: it cannot be a member any more.
void TotemRing::lost(NodeLife life, const char* why) {
  if (ring_->contains(life)) causes_.try_emplace(life.node, why);
  switch (state_) {
    case State::kStopped:
      return;
    case State::kGather:
      if (gather_.is_candidate(life) && gather_.fail(life, now_)) {
        send_join();
        check_consensus();
      }
      return;
    case State::kCommit:
      if (std::binary_search(commit_->members.begin(), commit_->members.end(), life))
        enter_gather(why, {}, {life});
      return;
    case State::kRecovery:
      if (new_ring_->contains(life)) enter_gather(why, {}, {life});
      return;
    case State::kOperational:
      if (ring_->contains(life)) enter_gather(why, {}, {life});
      return;
  }
}

void TotemRing::on_goodbye(Peer& peer) {
  peer.gone = peer.life.incarnation;
  if (ring_->contains(peer.life)) left_well_.insert(peer.life.node);
  lost(peer.life, kLeftCleanly);
}

void TotemRing::on_heartbeat(Peer& peer, const Heartbeat& heartbeat) {
  if (!peers_.report(peer, heartbeat.number, heartbeat.nodes, now_)) return;
  judge_distance(peer);
  const bool in_new_ring = std::exchange(peer.ring, heartbeat.ring) != heartbeat.ring;
  peer.operational = heartbeat.operational;
  peer.gathering = false;
  if (!peers_.hears_us(peer)) answer(peer);
  if (state_ != State::kOperational) return;
  if (ring_->contains(peer.life)) {
    if (heartbeat.operational && heartbeat.ring.sequence > ring_->id.sequence) {
      enter_gather("a member is in another ring", {}, {});
      return;
    }
  }
  admission_.report_partial_partition(peer, now_);
  look_for_merge();
  // The peer may have to cross over to this ring, and it decides that only when a heartbeat arrives.
  if (in_new_ring && state_ == State::kOperational && !ring_->contains(peer.life)) answer(peer);
}

// A heartbeat to one peer that should not wait for the next regular one.
void TotemRing::answer(Peer& peer) {
  if (peer.answered_at && now_ - *peer.answered_at < kAnswerInterval) return;
  peer.answered_at = now_;
  send_heartbeat(peer.life.node);
}

Bytes TotemRing::heartbeat_frame() {
  Heartbeat heartbeat{
      ++report_number_, ring_->id, state_ == State::kOperational && !refused_sequence_, {}, levels_};
  for (const auto& [id, peer] : peers_.all()) {
    Opinion o{peer.life, 0};
    if (peers_.heard(peer, now_)) o.flags |= Opinion::kHeard;
    if (installed_any_ && ring_->contains(peer.life)) o.flags |= Opinion::kMember;
    if (shuns(peer.life)) o.flags |= Opinion::kShunned;
    if (o.flags != 0) heartbeat.nodes.push_back(o);
  }
  Bytes out;
  encode(out, heartbeat);
  return out;
}

void TotemRing::send_heartbeats() {
  heartbeat_at_ = now_ + parameters_.heartbeat;
  heartbeat_sent_at_ = now_;
  output_.broadcast(everyone_, heartbeat_frame());
}

void TotemRing::send_heartbeat(NodeId to) { output_.send(to, heartbeat_frame()); }

void TotemRing::look_for_merge() {
  if (refused_sequence_ || mutation("rings-do-not-merge")) return;
  if (const auto merge = admission_.find_merge(now_, parameters_.token))
    enter_gather("it cannot reach the larger partition that this node joined", merge->with, merge->without);
}

std::vector<std::pair<NodeId, const char*>> TotemRing::take_departures(const Ring& before,
                                                                       const std::set<NodeId>& left_well) {
  std::vector<std::pair<NodeId, const char*>> departures;
  for (const NodeLife& life : before.members) {
    if (ring_->contains(life)) continue;
    const auto cause = causes_.find(life.node);
    // A join names the failed nodes, but not who gave them up first, or why.
    const Peer* peer = peers_.find(life.node);
    const bool silent = peer != nullptr && peer->heard_at && now_ - *peer->heard_at >= parameters_.token / 2;
    const bool crashed = peer != nullptr && peer->crashed == life.incarnation;
    const char* reported = crashed  ? "another member reported that its daemon ended"
                           : silent ? "it stopped responding, and another member reported it as failed"
                                    : "another member reported it as failed; that member's log has the cause";
    departures.emplace_back(life.node, left_well.contains(life.node) ? kLeftCleanly
                                       : cause != causes_.end()      ? cause->second
                                                                     : reported);
  }
  causes_.clear();
  return departures;
}

// A process that ends says nothing, but its host refuses what comes next. So that something comes soon, each
// member of an idle ring knocks at the one after it: a cost that does not grow with their number. Unless it
// has a line to that one (next_line.h), which costs nothing.
bool TotemRing::knocks() const {
  return state_ == State::kOperational && !ring_->others.empty() && !output_.line_stands(ring_->next);
}

void TotemRing::knock(Duration until_next) {
  knock_at_ = now_ + until_next;
  frame_.clear();
  encode(frame_, Probe{}, FrameType::kProbeReply);  // Asks for no answer.
  output_.send(ring_->next, frame_);
}

// Who has just been knocked at knocks at the next one if it would soon do so anyway: one wake serves both.
// Its own clock runs a little longer, so that one and the same member begins each round.
void TotemRing::pass_knock_on() {
  const Duration interval = knock_interval();
  if (knocks() && knock_at_ - now_ <= interval / 2) knock(interval + interval / 4);
}

void TotemRing::refused(Time now, NodeId id, bool everywhere) {
  now_ = now;
  Peer* peer = peers_.find(id);
  if (peer == nullptr || state_ == State::kStopped || peer->life.incarnation <= peer->gone) return;
  const bool matters = state_ == State::kGather     ? gather_.is_candidate(peer->life)
                       : state_ == State::kRecovery ? new_ring_->contains(peer->life)
                       : state_ == State::kCommit
                           ? std::binary_search(commit_->members.begin(), commit_->members.end(), peer->life)
                           : ring_->contains(peer->life);
  if (!matters) return;
  detector_.port_closed(id, everywhere, now);
  run_checks();
}

void TotemRing::reported_down(Time now, NodeLife life) {
  now_ = now;
  Peer* peer = peers_.find(life.node);
  if (peer == nullptr || peer->life != life || state_ == State::kStopped) return;
  detector_.reported_down(life.node, now);
  run_checks();
}

// A firewall that rejects datagrams looks like a closed port, but it does not end the line to that member. So
// in a working ring only the member that has the line judges, and only after the line has ended.
bool TotemRing::trusts_closed_port(NodeId peer) const {
  return !output_.line_stands(peer) && (state_ != State::kOperational || peer == ring_->next);
}

void TotemRing::run_checks() {
  const auto failure = detector_.advance(now_, [this](NodeId id) {
    frame_.clear();
    encode(frame_, Probe{static_cast<std::uint64_t>(now_.time_since_epoch().count())}, FrameType::kProbe);
    output_.send(id, frame_);
  });
  if (!failure || (!failure->reported_down && !trusts_closed_port(failure->node))) return;
  Peer& peer = *peers_.find(failure->node);
  if (!failure->reported_down && peer.life.incarnation > peer.gone) peer.crashed = peer.life.incarnation;
  lost(peer.life,
       failure->reported_down ? "its power device reports it off" : "its daemon ended (port closed)");
}

std::optional<NodeLife> TotemRing::next() const {
  if (ring_->others.empty()) return {};
  return *std::ranges::find(ring_->members, ring_->next, &NodeLife::node);
}

TotemRing::Ring* TotemRing::token_ring() const {
  if (state_ == State::kOperational) return ring_.get();
  return state_ == State::kRecovery ? new_ring_.get() : nullptr;
}

void TotemRing::on_want(NodeLife from, const Want& want) {
  if (state_ != State::kOperational || want.ring != ring_->id || !ring_->contains(from)) return;
  wanted_ = true;
  if (held_) {
    kick(now_);
  } else {
    token_.hurry(now_, token_limits());
  }
}

void TotemRing::advance(Time now) {
  now_ = now;
  if (state_ == State::kStopped) return;
  if (refused_sequence_ && state_ == State::kOperational && disk_retry_at_ <= now_) {
    disk_retry_at_ = now_ + kRetryDisk;
    (void)disk_works();
  }
  if (heartbeat_at_ <= now_) send_heartbeats();
  run_checks();
  if (knocks() && knock_at_ <= now_) knock(knock_interval());
  switch (state_) {
    case State::kGather:
      advance_gather();
      break;
    case State::kCommit:
      advance_commit();
      break;
    case State::kRecovery:
    case State::kOperational:
      advance_token();
      break;
    case State::kStopped:
      break;
  }
}

Time TotemRing::deadline() const {
  if (state_ == State::kStopped) return Time::max();
  Time next = knocks() ? std::min(heartbeat_at_, knock_at_) : heartbeat_at_;
  const auto at = [&](Time t) { next = std::min(next, t); };
  at(detector_.deadline());
  if (state_ == State::kGather) {
    at(next_join_);
    if (gather_until_ > now_) at(gather_until_);
    if (commit_retry_) at(*commit_retry_);
  } else if (state_ == State::kCommit) {
    at(commit_->next_send);
    at(commit_->deadline);
  } else if (token_ring()->others.empty()) {
    return next;
  } else {
    if (held_) {
      at(held_until_);
    } else {
      at(token_.deadline());
      if (call_at_) at(*call_at_);
    }
    if (state_ == State::kRecovery) at(recovery_.deadline);
  }
  return next;
}

}  // namespace systole::membership
