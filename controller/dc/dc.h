// Who is DC, and when it may act: pure functions of the view and of what this node has seen.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "cib/document.h"
#include "membership/membership.h"

namespace systole::controller {

// A node that has not yet been in a quorate view acts as DC only after this time from its start (Pacemaker's
// dc-deadtime): until then the others are probably starting too.
constexpr Duration kDcDeadtime = Seconds(20);
// How long the DC waits for a member to say what runs on it. One that does not is unclean: nobody knows what
// it holds, so it is fenced before anything of it is recovered.
constexpr Duration kJoinPatience = Seconds(20);

// The member with the lowest id: views are agreed, so all members name the same. Empty view: none.
inline std::optional<NodeId> dc_of(const membership::View& view) {
  if (view.members.empty()) return {};
  return view.members.front().node;
}

struct Seen {
  Time started{};
  std::optional<Time> quorate_since;  // First quorate view of this life.
  Duration deadtime = kDcDeadtime;    // The property dc-deadtime.
};

// When this node may act as DC: at once after having had quorum, else at the returned moment.
inline Time may_act_at(const Seen& seen) { return seen.quorate_since.value_or(seen.started + seen.deadtime); }

// Whether no other part of the cluster can have quorum meanwhile: half of the votes is enough where a tie
// breaker or a device decides whose. The lone half of two_node may act, but its documents carry no more
// weight than the other's.
inline bool excludes_others(const membership::Quorum& quorum) {
  const bool decided = !quorum.two_node && (quorum.by_tie_breaker || quorum.device_casts);
  return quorum.quorate && (2 * quorum.votes > quorum.expected_votes || decided);
}

// Names of members that the document says are joining (join="pending").
std::vector<std::string> joining_nodes(const cib::Document& document);

}  // namespace systole::controller
