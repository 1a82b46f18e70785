// TotemRing in GATHER and COMMIT: from disagreement to one list of members with one ring id.
#include <algorithm>

#include "base/previous_release.h"
#include "membership/totem/totem_ring.h"

namespace systole::membership {
namespace {

// Joins that a silent candidate may leave unanswered, and how many are sent at the fast pace.
constexpr unsigned kUnansweredJoins = 4;
constexpr unsigned kFastJoins = 10;
constexpr unsigned kSoonJoins = 40;  // Of one gathering.

Duration fast_pace(const RingParameters& p) {
  return std::clamp<Duration>(p.token / 200, Milliseconds(5), Milliseconds(10));
}
Duration commit_timeout(const RingParameters& p) { return std::max<Duration>(p.token / 5, Milliseconds(50)); }

}  // namespace

void TotemRing::enter_gather(const char* why, const std::vector<NodeLife>& extra,
                             const std::vector<NodeLife>& failed, Duration at_least) {
  log_.debug("Forming a new membership: {}", why);
  std::vector<NodeLife> candidates = extra;
  candidates.insert(candidates.end(), ring_->members.begin(), ring_->members.end());
  if (new_ring_) candidates.insert(candidates.end(), new_ring_->members.begin(), new_ring_->members.end());
  if (commit_) candidates.insert(candidates.end(), commit_->members.begin(), commit_->members.end());
  // Whatever has begun this gathering, a paused member gets the time that the token would have given it.
  if (state_ == State::kOperational)
    token_lost_at_ = has_grace() ? std::optional(token_.lost_at()) : std::nullopt;
  state_ = State::kGather;
  ++counters_.gathers;
  held_.reset();
  token_.stop_resending();
  call_at_.reset();
  wanted_ = false;
  new_ring_.reset();
  commit_.reset();
  recovery_ = {};

  gather_ = Gather(self_, now_);
  admission_.gathering(now_);
  for (const NodeLife& life : candidates) {
    const Peer* peer = peers_.find(life.node);
    if (peer == nullptr) continue;
    gather_.add(life, now_);
    if (life.incarnation <= peer->gone || life.incarnation < peer->life.incarnation) gather_.fail(life, now_);
  }
  for (const NodeLife& life : failed) {
    gather_.fail(life, now_);
    causes_.try_emplace(life.node, why);
  }
  gather_until_ = now_ + at_least;
  joins_sent_ = 0;
  consensus_at_ = now_ + parameters_.consensus;
  send_join();
  check_consensus();
}

void TotemRing::renew(Time now, std::uint64_t after) {
  now_ = now;
  if (state_ != State::kOperational || ring_->id.sequence > after || !plausible(after)) return;
  const Stored stored = output_.store_sequence(after);
  if (stored == Stored::kSoon) renew_after_ = after;
  if (stored != Stored::kYes) return;
  ring_sequence_ = std::max(ring_sequence_, after);
  enter_gather("quorum requires a newer ring", {}, {});
}

// After a change of the sets. Many changes in a row, as when a large cluster starts, make one join; where
// they go on without end, as when datagrams take seconds, joins must not make it worse.
void TotemRing::send_join_soon() {
  const Duration pause = joins_sent_ < kSoonJoins ? pace() : std::max(pace(), parameters_.join);
  if (now_ - joined_at_ >= pause) {
    send_join();
  } else {
    next_join_ = std::min(next_join_, joined_at_ + pause);
  }
}

Join TotemRing::own_join() {
  Join join{++report_number_, ring_sequence_, {}, levels_};
  std::map<NodeLife, std::uint8_t> flags;
  for (const auto& [id, candidate] : gather_.candidates()) flags[candidate.life] |= Opinion::kCandidate;
  for (const NodeLife& life : gather_.failed()) {
    flags[life] |= Opinion::kFailed;
    if (gather_.gave_us_up(life)) flags[life] |= Opinion::kInAnswer;
    const Peer* peer = peers_.find(life.node);
    if (peer != nullptr && peer->crashed == life.incarnation) flags[life] |= Opinion::kCrashed;
  }
  for (const auto& [id, peer] : peers_.all()) {
    if (peers_.heard(peer, now_)) flags[peer.life] |= Opinion::kHeard;
    if (shuns(peer.life)) flags[peer.life] |= Opinion::kShunned;
  }
  if (cannot_commit()) flags[self_] |= Opinion::kFailed;
  for (const auto& [life, bits] : flags) {
    if (join.nodes.size() < 2 * kMaxNodes) join.nodes.push_back({life, bits});
  }
  return join;
}

void TotemRing::send_join_to(const std::vector<NodeId>& to, const Join& join) {
  frame_.clear();
  encode(frame_, join);
  output_.broadcast(to, frame_);
}

void TotemRing::send_join() {
  if (cannot_commit()) return;
  send_join_to(everyone_, own_join());
  ++joins_sent_;
  joined_at_ = now_;
  next_join_ = now_ + (joins_sent_ < kFastJoins ? fast_pace(parameters_) : parameters_.join);
}

void TotemRing::on_join(NodeLife from, Peer& peer, const Join& join) {
  if (!peers_.report(peer, join.number, join.nodes, now_)) return;
  judge_distance(peer);
  peer.operational = peer.gathering = false;
  const auto own =
      std::find_if(join.nodes.begin(), join.nodes.end(), [&](const Opinion& o) { return o.life == from; });
  if (own != join.nodes.end() && own->failed()) return lost(from, "it cannot store its ring state");
  if (cannot_commit()) send_join_to({from.node}, own_join());
  peer.gathering = true;
  if (!peers_.hears_us(peer)) answer(peer);
  switch (state_) {
    case State::kStopped:
      return;
    case State::kGather:
      gather_join(from, peer, join);
      return;
    case State::kOperational:
      if (ring_->contains(from)) {
        if (join.ring_sequence < ring_->id.sequence) return;  // Sent before it came to this ring.
        enter_gather("a member started a membership change", {}, {});
        gather_join(from, peer, join);
      } else {
        look_for_merge();
        if (state_ == State::kGather) gather_join(from, peer, join);
      }
      return;
    case State::kCommit:
    case State::kRecovery: {
      const auto& members = state_ == State::kCommit ? commit_->members : new_ring_->members;
      const RingId id = state_ == State::kCommit ? commit_->id : new_ring_->id;
      if (!std::binary_search(members.begin(), members.end(), from)) return;
      bool same = true;
      if (state_ == State::kCommit && join.ring_sequence < id.sequence) {
        std::vector<NodeLife> active;
        std::set<NodeLife> failed;
        for (const Opinion& o : join.nodes) {
          if (o.failed()) failed.insert(o.life);
        }
        for (const Opinion& o : join.nodes) {
          if (o.candidate() && !failed.contains(o.life)) active.push_back(o.life);
        }
        std::sort(active.begin(), active.end());
        same = active == members;
      }
      if (same && join.ring_sequence < id.sequence) {  // It has not committed yet.
        if (state_ == State::kCommit) repeat_join(from.node);
        return;
      }
      enter_gather("a member of the new ring restarted the membership change", {}, {});
      gather_join(from, peer, join);
      return;
    }
  }
}

// Who commits sends no joins any more. One that missed the last, and so cannot commit, would have to wait
// until all gather anew: with many nodes and few losses somebody nearly always would. Mostly it is only a
// little later.
void TotemRing::repeat_join(NodeId to) {
  if (now_ - commit_->started < fast_pace(parameters_)) return;
  Join join = own_join();
  join.ring_sequence = commit_->id.sequence - 1;  // As it was: this node does not gather beyond that ring.
  send_join_to({to}, join);
}

// Two that each have given up the other only because it had done so would keep each other out of everybody's
// ring: the third ones wait for both. So who hears that the other tries anew does so too.
bool TotemRing::gathers_anew(NodeLife from, const Join& join) const {
  return gather_.gave_us_up(from) &&
         std::ranges::none_of(join.nodes, [this](const Opinion& o) { return o.life == self_ && o.failed(); });
}

void TotemRing::gather_join(NodeLife from, Peer& peer, const Join& join) {
  if (state_ != State::kGather) return;
  if (gathers_anew(from, join)) {
    std::vector<NodeLife> candidates, failed;
    for (const auto& [id, candidate] : gather_.candidates()) candidates.push_back(candidate.life);
    std::ranges::copy_if(gather_.failed(), std::back_inserter(failed),
                         [this](NodeLife life) { return !gather_.gave_us_up(life); });
    enter_gather("another member reported it as failed", candidates, failed);
  }
  if (state_ != State::kGather || gather_.has_failed(from)) return;
  bool changed = false;
  // A newcomer does not wait for a silent member, and its word must not cost that member its place.
  const bool accuses = !ring_->contains(from) && gives_up_member(join);
  if (!gather_.is_candidate(from)) {
    if (!peers_.mutual(peer, now_) || shuns(from) || peer.shuns_us || accuses || spares_any()) return;
    changed = gather_.add(from, now_);
  }
  changed |= accuses ? gather_.fail(from, now_) : gather_.merge(from, join, now_);
  for (const auto& [id, candidate] : gather_.candidates()) {
    const Peer* known = peers_.find(id);
    if (known == nullptr) continue;
    const NodeLife life = candidate.life;
    if (life.incarnation <= known->gone || life.incarnation < known->life.incarnation || shuns(life)) {
      changed |= gather_.fail(life, now_);
    }
  }
  if (changed) send_join_soon();
  check_consensus();
}

void TotemRing::check_consensus() {
  if (state_ != State::kGather || commit_retry_ || !gather_.agreed()) return;
  const std::vector<NodeLife> active = gather_.active();
  if (now_ < gather_until_ && active.size() < parameters_.nodes.size()) return;
  // A daemon that is too old answers on the link at once, but says its levels only with its next heartbeat. A
  // first view of this node alone may have quorum, and must not start services before that.
  const auto answers_without_levels = [this](const auto& peer) {
    return peer.second.said.newest == 0 && output_.round_trip(peer.first) > Duration{};
  };
  if (!installed_any_ && active.size() == 1 && now_ < gather_until_ + 3 * parameters_.heartbeat &&
      std::ranges::any_of(peers_.all(), answers_without_levels))
    return;
  if (active.front() == self_) begin_commit(active);
}

void TotemRing::advance_gather() {
  if (commit_retry_ && *commit_retry_ <= now_) {
    commit_retry_.reset();
    if (!disk_works()) return go_alone();
    send_join();
  }
  if (next_join_ <= now_) {
    send_join();
    next_join_ = std::max(next_join_, now_ + Milliseconds(1));
  }
  judge_candidates();
  check_consensus();
}

// Whether `other` would be missed more than this node: more of the others hear it.
bool TotemRing::yields_to(NodeId other) const {
  // Of two nodes each ends up alone, whichever gives up first. Beside a grace, the time saved would not
  // count.
  if (parameters_.nodes.size() == 2 && parameters_.grace == Duration{}) return false;
  const auto deaf_to = [&](NodeId node) {
    return std::ranges::count_if(ring_->others, [&](NodeId third) {
      const Peer* peer = peers_.find(third);
      return third != other && peer != nullptr && peers_.heard(*peer, now_) &&
             !peers_.hears(third, node, now_);
    });
  };
  const auto ours = deaf_to(self_.node), theirs = deaf_to(other);
  return ours != theirs ? ours > theirs : self_.node > other;
}

// A member that seems to be paused or cut off, in one direction or both, and still has time to come back.
bool TotemRing::is_spared(NodeLife life) const {
  const Peer* peer = peers_.find(life.node);
  if (!may_spare() || !ring_->contains(life) || peer == nullptr || peer->life != life) return false;
  // Its silence may have begun later than the one that stopped the token.
  if (now_ >= *token_lost_at_)
    return peer->heard_at && now_ - *peer->heard_at > parameters_.heartbeat &&
           now_ - *peer->heard_at < silence_limit();
  return !peer->heard_at || now_ - *peer->heard_at > parameters_.heartbeat || !peers_.hears_us(*peer);
}

// Another member, which this node still waits for.
bool TotemRing::gives_up_member(const Join& join) const {
  return may_spare() && std::ranges::any_of(join.nodes, [this](const Opinion& o) {
           return o.failed() && !o.in_answer() && o.life != self_ && ring_->contains(o.life) &&
                  !gather_.has_failed(o.life);
         });
}

bool TotemRing::spares_any() const {
  return std::ranges::any_of(ring_->members,
                             [this](NodeLife life) { return !gather_.has_failed(life) && is_spared(life); });
}

// Fails the candidates that will not agree: those that are silent, those that do not hear us, and, once the
// consensus timeout is over, all that still disagree.
void TotemRing::judge_candidates() {
  const Duration patience = fast_pace(parameters_) * kUnansweredJoins;
  // A member that comes back needs a moment to agree.
  if (spares_any()) consensus_at_ = std::max(consensus_at_, now_ + 2 * parameters_.join);
  // Who learns only now whom others have given up has not had the time to agree.
  const bool out_of_time =
      consensus_at_ <= now_ && now_ - gather_.changed() >= std::max<Duration>(patience, 2 * parameters_.join);
  bool failed = false;
  const bool all_agree = gather_.agreed();
  const std::vector<NodeLife> active = gather_.active();
  // Against the sets as they were told to all: the first that fails changes them.
  std::vector<NodeLife> awaited;
  std::copy_if(active.begin(), active.end(), std::back_inserter(awaited), [&](NodeLife life) {
    return life != self_ && (!gather_.agrees(life) || (all_agree && life == active.front()));
  });
  for (const NodeLife& life : awaited) {
    Peer* peer = peers_.find(life.node);
    const Duration way =
        std::min(output_.round_trip(life.node), Admission::longest_round_trip(parameters_.token));
    // Of two that do not hear each other one must go: it lets the other say so first.
    const Duration grace = yields_to(life.node) ? patience : Duration{};
    const bool asked = now_ - gather_.candidates().at(life.node).since >= patience + grace + way;
    const bool known = peer != nullptr && peer->life == life;
    const bool silent = !known || !peer->heard_at || now_ - *peer->heard_at >= parameters_.token / 2;
    // A node that is back from a pause or a cut may report before it has read the joins.
    const Time asked_at = known ? std::max(gather_.started(), peer->back_at) : gather_.started();
    const bool deaf = known && peer->report_at && !peers_.hears_us(*peer) &&
                      *peer->report_at > asked_at + patience / 2 + way;
    // It goes on in a ring without us, although it had time to answer.
    const bool elsewhere = known && peer->operational && peer->report_at > asked_at + patience + way;
    if ((asked && (((silent || deaf) && !is_spared(life)) || elsewhere)) || out_of_time) {
      const char* cause = silent ? "it stopped responding"
                          : deaf ? "it does not receive this node's traffic"
                                 : "it did not agree on the membership";
      log_.debug("Node {} failed: {}", raw(life.node), cause);
      causes_.try_emplace(life.node, cause);
      failed |= gather_.fail(life, now_);
      // Who does not answer is not heard any more: others would believe that it could be asked again.
      if (known && asked && silent) peer->heard_at.reset();
    }
  }
  if (out_of_time) {
    consensus_at_ = now_ + parameters_.consensus;
    counters_.consensus_timeouts += all_agree ? 0 : 1;
  }
  if (failed) send_join();
}

// A twin must not have a first view: even a view of this node alone may have quorum. A peer that has fallen
// silent since it told this node to wait does not hold it back once another peer has accepted it.
bool TotemRing::may_be_twin() const {
  if (installed_any_) return false;
  const bool is_accepted = std::ranges::any_of(
      peers_.all(), [this](const auto& peer) { return peers_.mutual(peer.second, now_); });
  return std::ranges::any_of(peers_.all(), [&](const auto& peer) {
    return output_.is_told_to_wait(peer.first) && !peers_.hears_us(peer.second) &&
           (!is_accepted || peers_.heard(peer.second, now_));
  });
}

// True when `ring_sequence` may be used: it is on disk. Otherwise this node keeps silent for a while. With
// others it commits only if one more is on disk, by which it can go alone when the disk refuses the next. A
// disk that has not answered yet is asked again soon; but the others wait no longer than for a token.
bool TotemRing::commit_to(std::uint64_t ring_sequence, bool alone) {
  if (may_be_twin()) return false;
  const std::uint64_t needed = alone ? ring_sequence : ring_sequence + 1;
  const Stored stored = output_.store_sequence(needed);
  if (stored == Stored::kSoon) {
    if (!disk_awaited_since_) disk_awaited_since_ = now_;
    if (now_ - *disk_awaited_since_ < parameters_.token) return false;
  }
  if (stored != Stored::kYes) {
    commit_retry_ = now_ + kRetryDisk;
    refused_sequence_ = std::max(refused_sequence_.value_or(0), needed);
    // Others shall not count on this node. It says so once and in answer to their joins: silence would cost
    // them the consensus timeout.
    send_join_to(everyone_, own_join());
    return false;
  }
  ring_sequence_ = std::max(ring_sequence_, ring_sequence);
  return true;
}

// Whether the disk has taken by now what it once refused.
bool TotemRing::disk_works() {
  if (!refused_sequence_) return true;
  if (output_.store_sequence(*refused_sequence_) != Stored::kYes) return false;
  ring_sequence_ = std::max(ring_sequence_, *refused_sequence_);
  refused_sequence_.reset();
  return true;
}

// Into a ring of this node only, as far as sequences reach that are on disk already: those above must learn
// that there is no quorum here. The others do not count on it, and it does not call them, until the disk
// works.
void TotemRing::go_alone() {
  gather_ = Gather(self_, now_);
  admission_.gathering(now_);
  begin_commit({self_});
}

CommitMember TotemRing::own_commit_member() const {
  CommitMember m;
  m.life = self_;
  m.old_ring = ring_->id;
  m.aru = ring_->store.aru();
  m.high_delivered = ring_->delivered;
  m.quorum = facts_;
  m.obligations.assign(obligations_.begin(), obligations_.end());
  m.left_well.assign(left_well_.begin(), left_well_.end());
  return m;
}

void TotemRing::note_levels(Peer& peer, Levels levels) {
  if (levels.oldest < peer.levels.oldest) return;  // Of a frame that was overtaken.
  if (levels.newest < levels_.oldest && levels != peer.levels) output_.too_old(peer.life.node);
  peer.levels = peer.said = levels;
  if (levels.shared_with(levels_) || levels == peer.refused_levels) return;
  peer.refused_levels = levels;
  if (levels.newest < levels_.oldest) {
    log_.error(
        "Node {} supports protocol levels up to {}, but this node needs at least {}, so it is kept out. {}{}",
        raw(peer.life.node), levels.newest, levels_.oldest, kIfKeptOut, kHowToUpgrade);
  } else {
    log_.error(
        "Node {} needs protocol level {}, but this node supports at most {}; upgrade this node to the "
        "Systole "
        "version of node {}",
        raw(peer.life.node), levels.oldest, levels_.newest, raw(peer.life.node));
  }
}

// The highest that all members speak.
std::uint8_t TotemRing::coming_level(const std::vector<NodeLife>& members) const {
  std::uint8_t level = levels_.newest;
  for (const NodeLife& life : members)
    if (const Peer* peer = peers_.find(life.node)) level = std::min(level, peer->levels.newest);
  return std::max(level, levels_.oldest);
}

void TotemRing::begin_commit(const std::vector<NodeLife>& members) {
  const std::uint64_t sequence = std::max(ring_sequence_, gather_.highest_ring_sequence()) + 1;
  const std::uint8_t level = coming_level(members);
  if (!commit_to(sequence, members.size() == 1)) return;
  commit_ =
      Commit{{sequence, self_.node}, level, members, {}, now_, now_ + commit_timeout(parameters_), now_};
  state_ = State::kCommit;
  commit_->replies[self_.node] = own_commit_member();
  if (members.size() == 1) {
    enter_recovery({commit_->id, {own_commit_member()}});
    return;
  }
  advance_commit();
}

void TotemRing::advance_commit() {
  if (commit_->deadline <= now_) {
    enter_gather("the commit took too long", {}, {});
    return;
  }
  if (commit_->next_send > now_) return;
  commit_->next_send = now_ + fast_pace(parameters_);
  frame_.clear();
  if (commit_->id.representative == self_.node) {
    encode(frame_, CommitRequest{commit_->id, commit_->members, commit_->level});
    std::vector<NodeId> missing;
    for (const NodeLife& life : commit_->members) {
      if (!commit_->replies.contains(life.node)) missing.push_back(life.node);
    }
    output_.broadcast(missing, frame_);
  } else {
    encode(frame_, CommitReply{commit_->id, own_commit_member()});
    output_.send(commit_->id.representative, frame_);
  }
}

void TotemRing::on_commit_request(NodeLife from, const CommitRequest& request) {
  const auto& members = request.members;
  if (request.ring.representative != from.node || members.empty() || members.front() != from) return;
  if (!std::is_sorted(members.begin(), members.end()) || request.ring.sequence <= ring_sequence_) return;
  if (!plausible(request.ring.sequence - 1)) return;
  if (request.level < levels_.oldest || request.level > levels_.newest) return;
  if (state_ == State::kGather) {
    // The representative knows that it hears all of them, not that they hear each other. Its own sets are
    // those of the request: its last join may be older.
    if (members != gather_.active()) return;
    std::vector<NodeId> unheard;
    for (const NodeLife& life : members) {
      if (life != from && !gather_.agrees(life)) unheard.push_back(life.node);
    }
    if (!unheard.empty()) return send_join_to(unheard, own_join());
  } else if (state_ != State::kCommit || commit_->members != members) {
    return;
  }
  if (commit_retry_ || !commit_to(request.ring.sequence, false)) return;
  commit_ = Commit{request.ring, request.level, members, {}, now_, now_ + commit_timeout(parameters_), now_};
  state_ = State::kCommit;
  advance_commit();
}

void TotemRing::on_commit_reply(NodeLife from, const CommitReply& reply) {
  if (reply.ring.representative != self_.node || reply.member.life != from) return;
  if (state_ == State::kCommit && commit_->id == reply.ring) {
    if (!std::binary_search(commit_->members.begin(), commit_->members.end(), from)) return;
    commit_->replies[from.node] = reply.member;
    if (commit_->replies.size() < commit_->members.size()) return;
    CommitInfo info{commit_->id, {}};
    for (const NodeLife& life : commit_->members) info.members.push_back(commit_->replies[life.node]);
    info.share_electorates();
    info.share_voters();
    info.share_obligations();
    enter_recovery(info);
  } else if (Ring* ring = token_ring(); ring != nullptr && ring->id == reply.ring && ring->contains(from)) {
    // It missed the first one, perhaps because that was too large for the way.
    frame_.clear();
    encode(frame_, last_info_);
    output_.rebroadcast({from.node}, frame_);
  }
}

void TotemRing::on_commit_info(NodeLife from, const CommitInfo& info) {
  if (state_ != State::kCommit || commit_->id != info.ring || info.ring.representative != from.node) return;
  if (from.node == self_.node || info.members.size() != commit_->members.size()) return;
  for (std::size_t i = 0; i < info.members.size(); ++i) {
    if (info.members[i].life != commit_->members[i]) return;
  }
  enter_recovery(info);
}

}  // namespace systole::membership
