#include "pengine/lifecycle/lifecycles.h"

#include "pengine/lifecycle/parts.h"

namespace systole::pengine::engine {

Lifecycles plan_lifecycles(const Cluster& cluster, const Placement& placement) {
  Lifecycles out;
  const std::size_t resources = cluster.config.resources.size();
  out.steps.reserve(3 * resources);
  out.demands.reserve(3 * resources);
  out.of.resize(resources);
  out.probes.resize(resources);
  out.nodes.resize(cluster.config.nodes.size());
  add_node_steps(cluster, placement, out);
  add_role_steps(cluster, placement, out);
  add_probes(cluster, placement, out);
  return out;
}

}  // namespace systole::pengine::engine
