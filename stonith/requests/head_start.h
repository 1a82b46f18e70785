// Two nodes that have lost each other both try to fence. One goes first, and the other leaves it a lead, so
// that the first one's order has acted before the second gives its own. Both nodes compute the same. Pure.
#pragma once

#include <optional>

#include "stonith/requests/plan.h"

namespace systole::stonith {

// What a device gets that has fallen silent, if another level follows. One of two nodes adds the time until
// its next start, so that the next level's order does not meet the other node's.
constexpr Seconds kPatience{10};

constexpr Seconds kLeastHeadStart{5};
// Part of each head start: the nodes do not notice the loss, and ask for fencing, at the same moment.
constexpr Seconds kHeadStartMargin{1};

// stonith-head-start=auto. `measured`: the time that the devices have taken.
Milliseconds automatic_head_start(std::optional<Milliseconds> measured);

// What is configured to pass between one node's request and its order to the first device.
struct Delays {
  Milliseconds priority{};  // priority-fencing-delay
  Milliseconds fixed{};     // pcmk_delay_base and the agent's `delay`
  Milliseconds spread{};    // What pcmk_delay_max allows beyond that.
  Milliseconds least() const { return priority + fixed; }
  Milliseconds most() const { return least() + spread; }
};
Delays delays_of(const Plan& plan, Milliseconds priority = {});

// One node's place in the race.
struct Place {
  bool first = true;
  bool by_delays = false;     // The configured delays decide the race, and nothing is added to them.
  Milliseconds start{};       // From the request to the order, all delays included.
  Milliseconds lead{};        // From the first node's order to the second's.
  Milliseconds head_start{};  // From the second node's order to the first's next start.
  // Where both nodes have the same delay, a wait is named after its longer part.
  bool waits_for_delays() const { return by_delays || start > (first ? Milliseconds::zero() : 2 * lead); }
  // A node that misses its start has the next so much later.
  Milliseconds period() const { return lead + head_start; }
};

// The node with the shorter delays goes first; if they are equal, the lower node id. Where pcmk_delay_max
// leaves a choice, the first takes the least and the second the most: two random draws could be too close,
// and the limit says how slow the device may be.
Place place_in_race(const Delays& mine, const Delays& theirs, bool lower_id, Milliseconds head_start);

// The first of this node's starts at or after `earliest`.
Duration next_start(const Place& place, Duration earliest);

}  // namespace systole::stonith
