// The changes that keep the stop failure records (pengine/analysis/stop_failures.h) up to date. Pure: CIB in,
// one ordinary CIB operation out, which daemons of every version apply alike.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "cib/ops/ops.h"

namespace systole::controller {

inline constexpr const char* kStopFailureClient = "crmd-stop-failure";  // cib::Op::client of these changes.

// Records the failed stops on `targets`, the nodes that a transition graph would fence. Where one resource
// failed on several of them and runs nowhere, only the first gets a record, which then protects the others.
// A node that fails again after the resource has recovered elsewhere is excluded, and a guest that fails
// once more is left off. Nothing if there is nothing new to record.
std::optional<cib::Op> record_failed_stops(const cib::Document& document,
                                           const std::vector<std::string>& targets);

// Marks the records of nodes that have been fenced, and deletes those of nodes that have come back without
// that. Records the failed stops that are blocked. Deletes the records of resources that have since stopped
// or started successfully on the record's node, and of resources that no longer exist. Failing that, marks
// those that run on another node as recovered. A start counts only if nothing has failed after it, and only
// `between_transitions`, when its first monitor has run. A record stays while it keeps a companion off the
// node. Nothing if all records are up to date.
std::optional<cib::Op> revise_stop_failure_records(const cib::Document& document, bool between_transitions,
                                                   LocalTime now);

}  // namespace systole::controller
