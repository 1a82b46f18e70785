// Standing scores: the terms that do not depend on where anything else is placed.
#pragma once

#include "pengine/placement/sheet.h"

namespace systole::pengine::engine::placing {

// Location, health, stickiness, failures, tickets, locks and kinds of node, for primitives and collections.
Sheets standing_scores(const Cluster& cluster, bool itemised);

// Whether the lack of the ticket only keeps the resource from being promoted.
inline bool only_demotes(const TicketDependency& dependency) {
  return dependency.role == Role::kPromoted && dependency.loss_policy != LossPolicy::kStop;
}

// Whether the instance lacks the ticket, and is not frozen for that.
bool ticket_withheld(const Cluster& cluster, const TicketDependency& dependency, ResourceId instance);

inline Term location_term(const Location& location) {
  return {.kind = Term::Kind::kLocation, .id = location.rule.empty() ? location.id : location.rule};
}

}  // namespace systole::pengine::engine::placing
