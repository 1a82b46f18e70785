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
  // What is known about the cause.
  enum class Stage : std::uint8_t {
    kBlocked,    // The node has not been fenced, and another record forbids that. A person may fence it.
    kOrdered,    // The node is to be fenced, and that has yet to succeed.
    kFenced,     // Nothing: it may be in the agent or the configuration.
    kRecovered,  // The resource has run on another node since, so the fault is this node's.
    kExcluded,   // The fault is this node's and has outlasted a reboot. The resource is kept off the node.
    kOff,        // It has failed there even so, and the node is a guest. Its container is kept stopped.
  };
  FailedStop failure;
  Stage stage = Stage::kFenced;

  bool awaits_fencing() const { return stage < Stage::kFenced; }
  std::string attribute_name() const;   // "stop-failure-web"
  std::string attribute_value() const;  // "fenced:INCARNATION", and so on
};

// The records in the nodes section. An attribute whose value has none of these forms is not a record.
std::vector<StopFailureRecord> stop_failure_records(const cib::Document& document);

// The stops that the history in a <node_state> shows as failed, one for each resource.
std::vector<FailedStop> failed_stops(pugi::xml_node node_state);

// The record of this resource on this node, from whichever incarnation; or null.
const StopFailureRecord* own_record(const std::vector<StopFailureRecord>& records, std::string_view node,
                                    std::string_view resource);

// The record that forbids fencing a node for `failure`; nothing if the node may be fenced. That is a record
// from which the resource has not recovered: of an earlier incarnation of the same node, or of another node
// (or another instance of the clone).
std::optional<StopFailureRecord> forbidding_record(const std::vector<StopFailureRecord>& records,
                                                   const FailedStop& failure);

// Whether a history entry is a failed probe or monitor of a resource that cannot be active. The node vouches
// for that: since it booted, the resource has not been started there, found running, or failed to stop. This
// counts only on a node that has a record, because only there is it known why the probe fails.
bool is_idle_since_boot(pugi::xml_node entry);
// The attribute of the entry. Older releases take any name that begins with "id" for the entry's id.
inline constexpr const char* kIdleSinceBoot = "unused-since-boot";

// For the scheduler: whether a failed stop of `resource` on `node` blocks the resource instead of fencing.
bool stop_failure_blocks(const cib::Document& document, std::string_view node, std::string_view resource);

}  // namespace systole::pengine
