// `crm lvs`: the load balancer's real servers.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "balancer/config/model.h"
#include "balancer/config/system.h"
#include "cli/crm/shell.h"

namespace systole::crm {

const Level& lvs_level();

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

bool run_lvs_status(Shell& shell, const Invocation& call);

}  // namespace systole::crm
