#include "pengine/analysis/prediction/restart_requests.h"

#include "base/shell_quoted.h"
#include "pengine/observed/observed.h"

namespace systole::pengine {
namespace {

using engine::Cluster, engine::ResourceId;

std::vector<ResourceId> instances_in(const engine::Configuration& config, const std::string& named) {
  std::vector<ResourceId> found;
  for (const ResourceId id : config.resources.ids()) {
    if (config.definition(id).id != named) continue;
    if (config[id].kind != engine::Resource::Kind::kBundle) found.append_range(config.primitives(id));
    for (const engine::Replica& replica : config[id].replicas) found.push_back(replica.container);
  }
  return found;
}

Result<void> check_release(const Cluster& cluster, const std::string& named, ResourceId instance) {
  if (cluster.config.has_no_old_member) return {};
  constexpr const char* kRefusal = "a restart needs release 0.5.0 or later on all members";
  if (cluster.config.promotable(instance))
    return fail(Errc::kInvalidConfig,
                "{}. Until then, put each node of {} in standby and bring it back, one after the other",
                kRefusal, named);
  return fail(Errc::kInvalidConfig,
              "{0}. Until then, run: crm -w resource stop {1}; crm -w resource start {1}", kRefusal,
              shell_quoted(named));
}

Result<void> check_instance(const Cluster& cluster, const std::string& named, ResourceId id, bool rolling) {
  const engine::Configuration& config = cluster.config;
  if (const engine::ResourceState& state = cluster.observed[id]; !state.managed)
    return fail(Errc::kInvalidConfig, "resource {} {}, so it would not be stopped", named,
                state.block == engine::Block::kFailure ? "is blocked by a failure and needs a cleanup"
                                                       : "is not managed");
  if (rolling && !can_roll_out(config, config[id].top))
    return fail(
        Errc::kInvalidConfig,
        "a rolling restart needs a clone without primaries, or one of ocf:systole:PostgreSQL, and {} is "
        "neither",
        named);
  return check_release(cluster, named, id);
}

}  // namespace

Result<std::vector<cib::restarts::Request>> restart_requests(const cib::Document& document, LocalTime now,
                                                             std::span<const std::string> resources,
                                                             const std::string& node, bool rolling) {
  const Cluster cluster = engine::read_cluster(document, now);
  const engine::Configuration& config = cluster.config;
  const engine::NodeId only = config.find_node(node);
  std::vector<cib::restarts::Request> requests;
  for (const std::string& named : resources) {
    std::vector<ResourceId> instances = instances_in(config, named);
    std::erase_if(instances, [&](ResourceId id) {
      return node.empty() ? cluster.observed[id].active.empty() : cluster.observed[id].on(only) == nullptr;
    });
    if (instances.empty() && !node.empty())
      return fail(Errc::kInvalidConfig, "resource {} is not running on {}", named, node);
    if (instances.empty())
      return fail(Errc::kInvalidConfig, "resource {0} is not running: `resource start {0}`", named);
    std::erase_if(instances, [&](ResourceId id) {
      return config.settings(id).target_role == engine::Role::kStopped && cluster.observed[id].managed;
    });
    if (instances.empty()) return fail(Errc::kInvalidConfig, "resource {} is being stopped", named);
    for (const ResourceId id : instances) {
      if (const auto possible = check_instance(cluster, named, id, rolling); !possible)
        return fail(possible.error());
      const engine::Node& at = config[only ? only : cluster.observed[id].active.front().node];
      const std::string& instance = config.anonymous(id) ? config.definition(id).id : config[id].id;
      cib::restarts::Request request{fmt::format("restart-{}-{}", instance, at.id),
                                     instance,
                                     at.name,
                                     named,
                                     epoch_seconds(now),
                                     rolling};
      if (!std::ranges::contains(requests, request.id, &cib::restarts::Request::id))
        requests.push_back(std::move(request));
    }
  }
  return requests;
}

}  // namespace systole::pengine
