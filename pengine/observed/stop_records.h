// Stop failure records: which nodes were fenced because a resource failed to stop, and what follows when it
// fails again. Pure functions of the CIB, shared by the scheduler, the DC and the status displays.
//
// A record is the permanent node attribute "stop-failure-RESOURCE". It is in the configuration because
// fencing erases a node's status, and because only the configuration survives a restart of all nodes. The DC
// writes it (controller/dc/stop_failure_recorder.h).
#pragma once

#include <optional>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "cib/document.h"

namespace systole::pengine {

// A resource that failed to stop on a node.
struct FailedStop {
  std::string node;         // Name.
  std::string resource;     // As the history names it: "web", or "web:1" in a globally unique clone.
  std::string incarnation;  // Of the node at that time.
  bool operator==(const FailedStop&) const = default;
};

struct StopFailureRecord {
  FailedStop failure;
  bool recovered = false;  // The resource has run since on another node, so the fault is local to this one.

  std::string attribute_name() const;   // "stop-failure-web"
  std::string attribute_value() const;  // "fenced:INCARNATION" or "recovered:INCARNATION"
};

// The records in the nodes section. An attribute whose value has neither of the two forms is not a record.
std::vector<StopFailureRecord> stop_failure_records(const cib::Document& document);

// The stops that the history in a <node_state> shows as failed, one for each resource.
std::vector<FailedStop> failed_stops(pugi::xml_node node_state);

// The record that forbids fencing a node for `failure`; nothing if the node may be fenced. That is a record
// of an earlier incarnation of the same node or, if the node has none, one of another node (or of another
// instance of the clone) from which the resource has not recovered.
std::optional<StopFailureRecord> forbidding_record(const std::vector<StopFailureRecord>& records,
                                                   const FailedStop& failure);

// For the scheduler: whether a failed stop of `resource` on `node` blocks the resource instead of fencing.
bool stop_failure_blocks(const cib::Document& document, std::string_view node, std::string_view resource);

}  // namespace systole::pengine
