// The order of a roll's nodes, and the interruptions that what-if predicts for it. Pure.
#pragma once

#include "admin/findings/readiness.h"

namespace systole::crm::roll {

struct Interruption {
  std::string service;
  std::vector<std::string> from, to;  // Of a promotable clone, its primaries. `to` is empty if it stops.
  bool on_return = false;             // It happens when the node is online again.
};
struct PlannedTurn {
  std::string node;
  bool in_standby = false;  // By a person's wish.
  std::vector<Interruption> interruptions = {};
};

// Tries all orders of the last four nodes. Before that, it takes the node that costs least.
std::vector<PlannedTurn> plan_turns(const cib::Document& document, LocalTime now,
                                    const pengine::Present& present, const std::vector<std::string>& nodes);

// Whether clients notice. A clone that keeps an instance does not count.
bool is_interrupted(const pengine::ServiceOutcome& service);
// The longest time that this action of the resource has taken on a node, as far as the history has it.
std::optional<Milliseconds> recorded_time(const cib::Document& document, const std::string& resource,
                                          std::string_view action);

}  // namespace systole::crm::roll
