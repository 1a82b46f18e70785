// Two nodes that have lost each other take turns to fence, so that only one of them ends up off. Pure.
//
// A turn lasts until the slowest device must have acted. A node starts an attempt only at the beginning of
// one of its own turns, so the other node's last attempt has either hit it by then or failed. Both nodes
// compute the same schedule from the configuration and count from their first request.
#pragma once

#include "stonith/requests/plan.h"

namespace systole::stonith {

// Added to each turn: the nodes do not notice the loss, and ask for fencing, at the same moment.
constexpr Seconds kTurnMargin{2};

struct Turns {
  Milliseconds first_start{};   // Of this node's first turn; zero if it goes first.
  Milliseconds own{}, other{};  // Lengths of a turn; both zero if there is no race.
  Milliseconds period() const { return own + other; }
  Milliseconds end_of_others_first() const { return first_start > Milliseconds::zero() ? other : period(); }
};

// `mine`: how this node fences the other. `theirs`: how the other fences this one. The node with the shorter
// fixed delay (pcmk_delay_base plus the agent's `delay`) goes first; if they are equal, the lower node id.
Turns two_node_turns(const Plan& mine, const Plan& theirs, bool lower_id);

// The start of this node's first turn at or after `earliest`.
Duration next_turn(const Turns& turns, Duration earliest);

}  // namespace systole::stonith
