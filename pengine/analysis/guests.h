// What runs a guest node, and whether the guest can be fenced on request. Pure.
#pragma once

#include <optional>
#include <string>

#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/fencing_paths.h"

namespace systole::pengine {

// The bundle of which the node is a replica, or null.
const ResourceStatus* bundle_of_node(const ClusterStatus& status, const std::string& node);

// Why a request to fence the node is refused, and what to do instead. Nothing if it is no guest, or if a
// device can fence it. A replica needs a device that names it: any other device would switch a machine.
std::optional<std::string> guest_fencing_refusal(const ClusterStatus& status, const FencingPaths& fencing,
                                                 const std::string& node);

}  // namespace systole::pengine
