// The state of a node as far as its <node_state> and its attributes tell it, without any resource's history.
#pragma once

#include <pugixml.hpp>
#include <string>

#include "pengine/observed/observed.h"

namespace systole::pengine::engine {

// `xml` may be null. A remote or guest node comes out offline. Lowers `recheck_by` to the end of a wait.
NodeState read_node_state(const Configuration& config, NodeId node, pugi::xml_node xml,
                          std::optional<WallTime>& recheck_by);

// The first cause stays.
void mark_unclean(NodeState& node, FenceCause cause, std::string reason);

// Lowers `recheck_by` to this time in Unix seconds, if that is still to come.
void recheck_at(const Configuration& config, std::int64_t time, std::optional<WallTime>& recheck_by);

}  // namespace systole::pengine::engine
