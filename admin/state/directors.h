// The load balancer's resources, and what their directors on this node report.
#pragma once

#include <nlohmann/json.hpp>
#include "admin/edit/configuration.h"
#include "admin/session/context.h"
#include "balancer/config/model.h"
#include "balancer/config/system.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::crm {

// A resource of ocf:systole:LVS or ocf:systole:ldirectord.
struct DirectorResource {
  pugi::xml_node primitive;
  std::string id;
  std::vector<std::string> drained;  // The items of its parameter `drain`.

  // Fails if, for example, its file is only on other nodes.
  Result<balancer::Config> config(const balancer::System& system = balancer::real_system()) const;
};

// Those with the given ids, or all of them.
Result<std::vector<DirectorResource>> director_resources(const Configuration& configuration,
                                                         const Words& ids);

struct DirectorAccess {
  Seconds timeout{10};                                        // For the answer of a director on this node.
  const balancer::System* system = &balancer::real_system();  // Reads the configuration of any other.
  std::string_view remedy = "run this command";               // On the director's node.
};

nlohmann::json director_status(const cli::Context& context, const DirectorResource& director,
                               const pengine::ClusterStatus& cluster, const DirectorAccess& access = {});

}  // namespace systole::crm
