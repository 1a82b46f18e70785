#include "agents/vrrp/router.h"

#include <algorithm>
#include <array>
#include <utility>

#include "cib/reading/vrrp_track.h"

namespace systole::agents::vrrp {
namespace {

constexpr std::array kNames = {"INIT", "BACKUP", "MASTER", "FAULT", "STOP"};
constexpr Seconds kStopFollowsWithin{2};
constexpr int kOwnerPriority = 255, kFileOffset = 254;

}  // namespace

const char* name_of(State state) { return kNames.at(static_cast<std::size_t>(state)); }

std::optional<State> state_from(std::string_view name) {
  const auto* const found = std::ranges::find(kNames, name);
  return found == kNames.end() ? std::nullopt : std::optional(static_cast<State>(found - kNames.begin()));
}

Router::Router(Settings settings, State state, Time now)
    : settings_(std::move(settings)), state_(state), promoted_(state == State::kMaster) {
  if (state == State::kBackup) listens_since_ = now;
}

int Router::priority_with(const Tracked& tracked) const {
  if (settings_.priority == kOwnerPriority) return kOwnerPriority;
  std::int64_t sum = settings_.priority;
  for (const auto& [attribute, weight] : settings_.weights) {
    const auto found = tracked.find(attribute);
    if (found == tracked.end()) continue;
    if (!weight)
      sum += std::int64_t{found->second} - kFileOffset;
    else if ((*weight > 0) == (found->second != 0))
      sum += *weight;
  }
  return static_cast<int>(std::clamp<std::int64_t>(sum, 1, kOwnerPriority - 1));
}

Duration Router::skew() const { return settings_.skew_unit * (256 - priority_with(tracked_)) / 256; }

// A master without a link cannot say that it gives up, so keepalived's backup waits for its silence.
Duration Router::patience(const Change& change) const {
  const bool is_mute = std::ranges::any_of(peers_, [](const auto& peer) { return peer.second.lost_link; });
  return change.state == State::kMaster && is_mute && is_peer_busy() ? master_down() : skew();
}

bool Router::has_other_master() const {
  return std::ranges::any_of(peers_, [](const auto& peer) { return peer.second.state == State::kMaster; });
}

bool Router::is_peer_busy() const {
  return has_other_master() ||
         std::ranges::any_of(peers_, [](const auto& peer) { return peer.second.runs_script; });
}

void Router::track(const std::string& attribute, int value, Time now) {
  const bool rises =
      value > std::exchange(tracked_[attribute], value) && settings_.weights.contains(attribute);
  if (rises && state_ == State::kBackup && has_other_master()) listens_since_ = now;
}

void Router::miss(std::set<std::string> missing, std::set<std::string> idle) {
  missing_ = std::move(missing);
  idle_ = std::move(idle);
  for (const std::string& attribute : idle_) tracked_.erase(attribute);
}

// A node without a verdict takes nothing from a MASTER with a good one.
bool Router::yields() const {
  return !promoted_ && std::ranges::any_of(
                           missing_, [&](const std::string& name) { return good_on_master_.contains(name); });
}

// That a node has vanished, or that its attributes have, says nothing about its addresses: only what it says
// itself ends the listening.
void Router::see(const std::map<std::string, Peer>& members) {
  std::map<std::string, Peer> next = members;
  const bool is_first = !yielded_;
  if (is_first) yielded_.emplace();
  good_on_master_.clear();
  for (auto& [node, peer] : next) {
    for (const auto& [name, value] : peer.tracked) {
      const bool is_file = settings_.weights.contains(name) && !settings_.weights.at(name);
      if (peer.state == State::kMaster && value >= cib::least_good_track_value(is_file))
        good_on_master_.insert(name);
    }
    const Peer before = peers_[node];
    if (!peer.state) peer.state = before.state;
    peer.tracked.insert(before.tracked.begin(), before.tracked.end());
    const bool was_master = before.state == State::kMaster, is_master = peer.state == State::kMaster;
    const auto has_fallen = [&tracked = peer.tracked](const auto& old) {
      return tracked.at(old.first) < old.second;
    };
    if (was_master && (!is_master || std::ranges::any_of(before.tracked, has_fallen))) listens_since_.reset();
    if (!peer.yielded.empty() && std::exchange((*yielded_)[node], peer.yielded) != peer.yielded && !is_first)
      outlasted_rival_ = true;
  }
  peers_ = std::move(next);
}

void Router::promote() {
  promoted_ = true;
  listens_since_.reset();
  awaits_stop_until_.reset();
}

void Router::demote(bool stop_follows, Time now) {
  promoted_ = false;
  if (stop_follows && state_ == State::kMaster) awaits_stop_until_ = now + kStopFollowsWithin;
}

// The next state on the way to the one that fits the facts.
State Router::due_state(Time now) const {
  using enum State;
  if (stops_) return kStop;
  const auto is_zero = [&](const std::string& name) {
    return tracked_.contains(name) && tracked_.at(name) == 0;
  };
  const auto is_known = [&](const std::string& name) {
    return tracked_.contains(name) || idle_.contains(name);
  };
  if (!links_up_ || std::ranges::any_of(settings_.fault_attributes, is_zero)) return kFault;
  if (state_ == kBackup) return promoted_ && !listens_since_ ? kMaster : kBackup;
  if (state_ == kMaster)
    return promoted_ || (awaits_stop_until_ && now < *awaits_stop_until_) ? kMaster : kBackup;
  return promoted_ || std::ranges::all_of(settings_.fault_attributes, is_known) ? kBackup : state_;
}

std::vector<Change> Router::advance(Time now) {
  if (listens_since_ && now >= *listens_since_ + master_down()) listens_since_.reset();
  std::vector<Change> changes;
  for (State due = due_state(now); due != state_; due = due_state(now)) {
    // A notifier that is added beside the addresses has nothing to listen for.
    const bool listens = state_ == State::kFault || (state_ == State::kInit && !promoted_);
    listens_since_ = due == State::kBackup && listens ? std::optional(now) : std::nullopt;
    awaits_stop_until_.reset();
    outlasted_rival_ = false;
    // keepalived's first script gets the priority without the weights.
    changes.push_back({due, state_ == State::kInit ? settings_.priority : priority_with(tracked_)});
    state_ = due;
  }
  if (std::exchange(outlasted_rival_, false) && state_ == State::kMaster && promoted_)
    changes.push_back({State::kMaster, priority_with(tracked_), true});
  return changes;
}

std::optional<Time> Router::next_deadline() const {
  if (listens_since_) return *listens_since_ + master_down();
  return awaits_stop_until_;
}

}  // namespace systole::agents::vrrp
