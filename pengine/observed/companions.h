// Companions: the resources that share a node's fault with one that failed to stop there. A dead disk breaks
// a file system and all that runs on it, but the node is fenced after the first failed stop.
#pragma once

#include <vector>

#include "pengine/observed/observed.h"
#include "pengine/observed/stop_records.h"

namespace systole::pengine::engine {

// The record's own primitive, and those that groups and colocations of INFINITY tie to it, directly or not.
// An anonymous clone is named by its first instance. Empty if the resource is not configured.
std::vector<ResourceId> companions_of(const Configuration& config, const StopFailureRecord& record);

// Those of them that may not move to the record's node yet, because one of them has not been probed there.
// Their stop on a healthy node would not wait for the probe that may find this one still broken.
std::vector<ResourceId> held_for_probes(const Configuration& config, const Observed& observed,
                                        const StopFailureRecord& record);

}  // namespace systole::pengine::engine
