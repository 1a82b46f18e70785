// One node's VRRP state, from its trackers, its links, its role in the cluster and the other nodes' states.
// The cluster places the addresses; this says when the node may have them, and which scripts are due. Pure.
#pragma once

#include <cstdint>
#include <set>

#include "agents/vrrp/settings.h"

namespace systole::agents::vrrp {

enum class State : std::uint8_t { kInit, kBackup, kMaster, kFault, kStop };
const char* name_of(State state);
std::optional<State> state_from(std::string_view name);

// The trackers' attributes on one node.
using Tracked = std::map<std::string, int>;

struct Peer {
  std::optional<State> state;  // Nothing: it has not published one since it joined.
  bool runs_script = false;    // Of this notifier or of another one.
  Tracked tracked;
  std::string yielded = {};  // It changes whenever the node gives way to a second MASTER.
  bool lost_link = false;
};

// A node has entered `state`, or has stayed MASTER while a rival gave way.
struct Change {
  State state = State::kInit;
  int priority = 0;
  bool outlasted_rival = false;
};

class Router {
 public:
  // `state` is what an earlier keeper has left; its scripts have run.
  Router(Settings settings, State state, Time now);

  // Each of these takes effect at the next advance().
  void configure(Settings settings) { settings_ = std::move(settings); }
  void track(const std::string& attribute, int value, Time now);
  // The trackers that have no verdict in the CIB, and those of them that are not to run on this node.
  void miss(std::set<std::string> missing, std::set<std::string> idle);
  void set_links_up(bool up) { links_up_ = up; }
  void see(const std::map<std::string, Peer>& members);  // All but this node.
  void promote();
  void demote(bool stop_follows, Time now);
  void stop() { stops_ = true; }

  std::vector<Change> advance(Time now);
  std::optional<Time> next_deadline() const;

  const Settings& settings() const { return settings_; }
  State state() const { return state_; }
  bool is_promoted() const { return promoted_; }
  bool may_hold() const {
    return state_ == State::kMaster || (state_ == State::kBackup && !listens_since_ && !yields());
  }
  // Another node is MASTER, or is still running a script.
  bool is_peer_busy() const;
  // How long a backup lets pass after the master has given up (RFC 5798, 6.1).
  Duration skew() const;
  // How long the scripts for this change may wait for others.
  Duration patience(const Change& change) const;

 private:
  int priority_with(const Tracked& tracked) const;
  Duration master_down() const { return settings_.interval * settings_.missed_adverts + skew(); }
  bool has_other_master() const;
  bool yields() const;
  State due_state(Time now) const;

  Settings settings_;
  State state_;
  std::optional<Time> listens_since_;  // Only in BACKUP.
  std::optional<Time> awaits_stop_until_;
  bool promoted_, links_up_ = true, stops_ = false, outlasted_rival_ = false;
  Tracked tracked_;
  std::set<std::string> missing_, idle_, good_on_master_;
  std::map<std::string, Peer> peers_;
  std::optional<std::map<std::string, std::string>>
      yielded_;  // Also of absent nodes. Nothing: none seen yet.
};

}  // namespace systole::agents::vrrp
