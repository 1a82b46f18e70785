// Fail counts: the node attributes fail-count-RESOURCE#OPERATION_INTERVAL and last-failure-…, summed up.
#pragma once

#include <string>
#include <string_view>

#include "pengine/config/configuration.h"

namespace systole::pengine::engine {

struct Tally {
  int count = 0;
  int to_threshold = 0;   // Without the starts that have failed by their health checks.
  std::int64_t last = 0;  // Unix seconds of the latest failure; 0: unknown.
};

// Of one node, by the name in the attribute. The instances of an anonymous clone are summed up without
// number.
using Tallies = TextTable<Tally>;
Tallies read_tallies(const Configuration& config, NodeId node);

// The name under which Tallies has a primitive.
const std::string& tally_name(const Configuration& config, ResourceId resource);

}  // namespace systole::pengine::engine
