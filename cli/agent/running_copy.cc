#include "cli/agent/running_copy.h"

#include "admin/state/running.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "lrmd/secrets/secret.h"

namespace systole::cli::agent {
namespace {

bool is_another_service(const cib::rules::AttributeMap& configured, const Trial& trial) {
  return !trial.required.empty() && std::ranges::all_of(trial.required, [&](const std::string& name) {
    const std::string_view value = configured.get(name);
    return value != lrmd::kSecretReference && value != trial.parameters.at(name);
  });
}

}  // namespace

Result<void> check_no_running_copy(const cib::Document& cluster, LocalTime now, const Trial& trial) {
  const pengine::ClusterStatus status = pengine::cluster_status(cluster, now);
  cib::rules::Resolver resolver(cluster.root(), now);
  for (const pengine::ResourceStatus& top : status.resources) {
    for (const pengine::ResourceStatus* each : top.primitives()) {
      if (!each->agent.starts_with("ocf:") || !each->agent.ends_with(":" + trial.type)) continue;
      const std::string name = cib::configured_id(each->id);
      const pugi::xml_node primitive = cib::find_resource(cluster, name);
      for (const crm::Place& place : crm::places_of(status, name))
        if (name == trial.name || !primitive ||
            !is_another_service(resolver.parameters(primitive, place.node), trial))
          return fail(Errc::kExists,
                      "The cluster runs {0} with this agent on {1}, so the test could start a second copy. "
                      "Stop it first "
                      "with `crm resource stop {0}`, or give --force if the test starts another service",
                      name, place.node);
    }
  }
  return {};
}

}  // namespace systole::cli::agent
