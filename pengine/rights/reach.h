// Where the constraints let each resource run, whatever the time is and whatever agents report. Pure.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "pengine/config/configuration.h"

namespace systole::pengine::engine {

using NodeFlags = std::vector<bool>;  // By NodeId::index().

struct Reach {
  // Of a collection: where any of its primitives may run.
  Table<ResourceId, NodeFlags> nodes;
  // For each node attribute that a location constraint tests: where all resources with such a constraint may
  // run.
  std::map<std::string, NodeFlags> testers;
};

// `is_fixed`: whether only the administrator changes a node attribute. A test of any other attribute, or of
// the date, may come out either way.
Reach reach_of(const Configuration& config, const cib::Document& document,
               const std::function<bool(const std::string&)>& is_fixed);

}  // namespace systole::pengine::engine
