// Where resources run, how often they failed, and how the nodes are. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cib/document.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::crm {

struct Place {
  std::string node;
  bool promoted = false;
  std::string note;  // "Starting", or "UNCLEAN": the node was lost and not fenced. Empty: it is simply there.
};
// Where any of a resource is or may be, as the scheduler sees it; each node once, promoted if any is.
std::vector<Place> places_of(const pengine::ClusterStatus& status, std::string_view resource);

// fail-count-RSC#op_interval attributes of a node, added up; "INFINITY" saturates (1,000,000).
int fail_count(const cib::Document& document, std::string_view resource, std::string_view node);

// The nodes of the nodes section, in its order, as they are now.
std::vector<pengine::NodeStatus> node_states(const cib::Document& document);
// The lost nodes that starts have to wait for. None if fencing is disabled.
std::set<std::string> unfenced_nodes(const cib::Document& document);

}  // namespace systole::crm
