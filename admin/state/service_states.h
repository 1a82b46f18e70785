// Whether each service is meant to run, and whether it does. Pure.
#pragma once

#include <map>
#include <string>

#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

// One configured primitive, with all its instances.
struct ServiceState {
  bool enabled = false, wanted = false, active = false, wants_primary = false, promoted = false;
  std::string target_role;
};
using ServiceStates = std::map<std::string, ServiceState>;

// Fencing devices and connections to remote nodes are left out.
ServiceStates states_of(const pengine::ClusterStatus& status);

}  // namespace systole::cli
