// ReleaseWatch: logs the release of each member, and shuts this daemon down where it cannot safely go on
// beside one that is too old to be a member.
//
// The membership keeps such a daemon out, so each side takes the other for absent. If the old side runs the
// services, this daemon would fence it, or start them a second time.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "base/local_time.h"
#include "base/log.h"
#include "base/time.h"
#include "cib/document.h"
#include "membership/membership.h"

namespace systole::controller {

class ReleaseWatch {
 public:
  // A daemon that was running before this one is heard within this time from the start.
  static constexpr Seconds kArrival{10};

  // What this daemon knows at one moment. Before the first view, `view` has no members.
  struct Situation {
    const cib::Document& document;
    const membership::View& view;
    const membership::Quorum& quorum;
    Time now;
    LocalTime local_now;
  };

  // `leave` stops this node's resources and ends the daemon. It is called at most once.
  ReleaseWatch(Logger log, Time started, std::function<void()> leave)
      : log_(std::move(log)), started_(started), leave_(std::move(leave)) {}

  // Call when the CIB is synchronised in a view, and when a member has joined.
  void log_releases(const cib::Document& document, const membership::View& view);
  // Call with each view, and when its quorum changes.
  void on_view(const Situation& situation);
  // See Membership::Handler::too_old.
  void on_too_old(const Situation& situation, NodeId node, bool gave_way);

 private:
  void leave(NodeId node);

  Logger log_;
  Time started_;
  std::function<void()> leave_;
  std::map<NodeId, Incarnation> logged_;
  std::optional<NodeId> undecided_;  // A too old daemon that was heard before this one could act.
  bool had_quorum_ = false;
  bool had_company_ = false;  // It has had quorum together with another member.
  bool left_ = false;
};

}  // namespace systole::controller
