// Fencing events as the tools show them. Pure.
#pragma once

#include <pugixml.hpp>

#include "admin/findings/health.h"

namespace systole::cli {

// As stonith_admin --history prints it.
std::string history_line(const FenceEvent& event);
// Appends Pacemaker's <fence_event>.
void add_event_xml(pugi::xml_node parent, const FenceEvent& event);
std::string history_json(const std::vector<FenceEvent>& events);
// Those of one node; "*" or an empty name: all.
std::vector<FenceEvent> events_of(std::vector<FenceEvent> events, const std::string& node);

// Whether `action` has succeeded for `node` since then (Unix seconds), and the node did not survive it.
bool fenced_since(const std::vector<FenceEvent>& events, const std::string& node, const std::string& action,
                  std::int64_t since);

// How many of the `departures` that the ring remembers of `node` are not due to a fencing while it ran.
unsigned unexplained_departures(const std::vector<FenceEvent>& events, const std::string& node,
                                unsigned departures, WallTime now);

// The open request to cut off `node`, or null.
const FenceEvent* pending_fencing(const std::vector<FenceEvent>& events, const std::string& node);

// Of an event that has shown devices to be miswired.
Finding miswiring_finding(const FenceEvent& event);

// For `crm cluster health`: pending requests, miswired devices, and what the last fencing of each node says
// about its devices. `nodes` tells of remote and guest nodes, which `info` lacks.
std::vector<Finding> history_findings(const std::vector<FenceEvent>& events, const ClusterInfo& info,
                                      const std::vector<pengine::NodeStatus>& nodes = {});

// Of a node that is lost and not fenced yet.
Finding unclean_finding(const std::string& node, const std::vector<FenceEvent>& events,
                        const ClusterInfo& info);
// Of a guest whose connection is gone while its container or virtual machine may run.
Finding unclean_guest_finding(const pengine::NodeStatus& guest);

}  // namespace systole::cli
