// One director's part of `crm lvs status --output-as=json`.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "cli/crm/lvs/lvs.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::crm {

struct DirectorAccess {
  Seconds timeout{10};                                        // For the answer of a director on this node.
  const balancer::System* system = &balancer::real_system();  // Reads the configuration of any other.
  std::string_view remedy = "run this command";               // On the director's node.
};

nlohmann::json director_status(const cli::Context& context, const DirectorResource& director,
                               const pengine::ClusterStatus& cluster, const DirectorAccess& access = {});

}  // namespace systole::crm
