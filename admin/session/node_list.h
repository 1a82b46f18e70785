// The node list of a saved CIB, fitted to today's cluster. Taken as it is, an old list has nodes fenced that
// no longer exist, and gives one node's attributes to another that has its id now. Pure.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <vector>

#include "admin/session/session.h"

namespace systole::cli {

struct NodeListChange {
  enum class Kind {
    kRenumbered,  // The node has another id today, or its name another letter case.
    kRemoved,     // The cluster has no node of that name.
    kAdded,       // The saved list lacks it.
  };
  Kind kind = Kind::kAdded;
  std::string node, message;
};

// Changes `saved`, a <nodes> section. Nodes are matched by name, and keep their saved attributes. `current`
// is the cluster's own <nodes>: a node that `saved` lacks keeps its entry from there. `configured` is
// corosync.conf's list. Remote nodes are left alone.
std::vector<NodeListChange> fit_node_list(pugi::xml_node saved, pugi::xml_node current,
                                          const std::vector<ClusterInfo::Node>& configured);

}  // namespace systole::cli
