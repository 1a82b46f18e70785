#include "pengine/observed/consequences.h"

#include <fmt/format.h>

#include "base/ocf.h"
#include "pengine/observed/membership.h"

namespace systole::pengine::engine {
namespace {

bool is_to_stay_stopped(const Configuration& config, const Observed& observed, ResourceId id) {
  const bool unwanted = config[id].removed || config.settings(id).target_role == Role::kStopped;
  return (unwanted && observed[id].managed) || observed[id].ceiling == Role::kStopped;
}

void reset_guest(const Configuration& config, NodeId node, Observed& observed, std::string reason) {
  mark_unclean(observed.nodes[node], {FenceCause::Kind::kConnectionLost}, std::move(reason));
  ResourceState& container = observed.resources[config[node].container];
  if (!container.active.empty()) container.recovery = Recovery::kRestart;
}

void block_resource(ResourceState& state, Block why) {
  state.managed = false;
  if (state.block == Block::kNone) state.block = why;
}

// What does not need fencing is taken for stopped on a node that is lost.
std::size_t sure_activities(const Configuration& config, const Observed& observed, ResourceId id) {
  const bool needs_fencing = config.settings(id).needs >= Requires::kFencing;
  return static_cast<std::size_t>(std::ranges::count_if(observed[id].active, [&](const Activity& a) {
    return needs_fencing || (observed[a.node].online && !observed[a.node].unclean);
  }));
}

void block_if_multiple(const Configuration& config, Observed& observed, ResourceId id) {
  if (config.settings(id).multiple_active != MultipleActive::kBlock || observed[id].migration ||
      sure_activities(config, observed, id) < 2)
    return;
  block_resource(observed.resources[id], Block::kMultipleActive);
  const ResourceId parent = config[id].parent;
  if (!parent || config[parent].kind == Resource::Kind::kClone ||
      config.settings(parent).multiple_active != MultipleActive::kBlock)
    return;
  for (const ResourceId sibling : config[parent].children)
    block_resource(observed.resources[sibling], Block::kMultipleActive);
}

void lock_if_leaving(const Configuration& config, Observed& observed, ResourceId id) {
  ResourceState& state = observed.resources[id];
  if (state.active.size() != 1 || !is_lockable(config, id)) return;
  const NodeId node = state.active.front().node;
  if (!observed[node].shutting_down || observed[node].unclean) return;
  state.locked_to = node;
  state.locked_at = std::clamp<std::int64_t>(parse_int(config[node].attributes.get("shutdown")).value_or(0),
                                             0, std::int64_t{1} << 32);
  if (state.locked_at == 0) state.locked_at = epoch_seconds(config.now);
  if (const std::int64_t limit = config.policy.shutdown_lock_limit.count() / 1000; limit > 0)
    recheck_at(config, state.locked_at + limit + 1, observed.recheck_by);
}

void lose_ticket(const Configuration& config, Observed& observed, const TicketDependency& ticket) {
  for (const ResourceId id : config.primitives(ticket.resource)) {
    ResourceState& state = observed.resources[id];
    if (state.active.empty() || (ticket.role != Role::kUnknown && ticket.role != state.role)) continue;
    if (ticket.loss_policy == LossPolicy::kFreeze) {
      block_resource(state, Block::kTicket);
      continue;
    }
    for (const Activity& activity : state.active)
      mark_unclean(observed.nodes[activity.node], {FenceCause::Kind::kTicketLost, config.definition(id).id},
                   fmt::format("{} runs there without ticket {}", config[id].id, ticket.ticket));
  }
}

// A member that lacks the key, or has failed to take a connection over, says nothing of the node. The next
// start will.
bool may_connect(const Observed& observed, NodeId node, ResourceId id) {
  const ResourceState& connection = observed[id];
  if (!connection.failed) return true;
  if (!observed[node].keeps_history || !connection.failure) return false;
  const Failure& failure = observed.failures[connection.failure];
  return failure.policy == OnFail::kRestart &&
         (failure.exit_code == ocf::kNotInstalled || failure.operation == "migrate_from");
}

// Whether a guest that is not connected may be healthy: its container runs, or has yet to be probed
// somewhere.
bool may_reconnect(const Configuration& config, const Observed& observed, NodeId guest) {
  const ResourceState& container = observed[config[guest].container];
  if (!observed[guest].keeps_history || observed[guest].unclean || container.failed) return false;
  if (!container.active.empty())
    return !observed[guest].shutting_down && !observed[config[guest].connection].failed;
  for (const NodeId host : config.nodes.ids())
    if (config[host].kind == Node::Kind::kCluster && observed[host].online && !observed[host].unclean &&
        !container.known.contains(host))
      return config.policy.probes;
  return false;
}

}  // namespace

void judge_connection(const Configuration& config, NodeId id, Observed& observed) {
  const Node& node = config[id];
  NodeState& state = observed.nodes[id];
  const ResourceState& connection = observed[node.connection];
  state.online = !connection.active.empty() && !connection.failed;
  state.holder_lost = state.online && std::ranges::none_of(connection.active, [&](const Activity& at) {
                        return observed[at.node].online;
                      });
  state.shutting_down |= is_to_stay_stopped(config, observed, node.connection);
  state.maintenance |= std::ranges::any_of(connection.active, [&](const Activity& at) {
    return !config.settings(node.connection).managed || observed[at.node].maintenance;
  });
  if (!node.container) {
    const bool broken = connection.failed && connection.failure &&
                        observed.failures[connection.failure].policy == OnFail::kReconnect;
    const bool dealt_with = state.was_fenced && connection.active.empty();
    if (broken && connection.managed && config.policy.fencing.enabled && !dealt_with) {
      mark_unclean(state, {FenceCause::Kind::kConnectionLost}, "its connection failed");
      state.failure = connection.failure;
    }
    return;
  }
  const ResourceState& container = observed[node.container];
  const bool host_lost =
      std::ranges::any_of(container.active, [&](const Activity& a) { return !observed[a.node].online; });
  // Its container runs on a remote node that only has to be connected again.
  const bool host_returns =
      state.keeps_history && std::ranges::all_of(container.active, [&](const Activity& a) {
        const ResourceId link = config[a.node].connection;
        const NodeState& host = observed[a.node];
        return link && host.keeps_history && !host.unclean && !host.shutting_down && !observed[link].failed;
      });
  state.online &= !container.active.empty() && !container.failed && (!host_lost || host_returns);
  state.shutting_down |= is_to_stay_stopped(config, observed, node.container);
  if (!container.managed || !connection.managed || container.active.empty()) return;
  if (container.failed)
    reset_guest(config, id, observed, "its container failed");
  else if (connection.failed)
    reset_guest(config, id, observed, "its connection failed");
  else if (host_lost && !host_returns)
    mark_unclean(state, {FenceCause::Kind::kNodeLost}, "its host is lost");
}

// Only a node that was fenced, or has left in order, is known to run nothing. A failed start alone may be
// older than the last connection.
bool is_retried(const Configuration& config, const Observed& observed, NodeId node) {
  const ResourceId connection = config[node].connection;
  const NodeState& state = observed[node];
  if (config[node].kind != Node::Kind::kRemote || !connection || state.online || !state.was_fenced ||
      !state.active.empty())
    return false;
  return std::ranges::any_of(observed.failures, [&](const Failure& failure) {
    // A member that lacks the key has learnt nothing of the node.
    return failure.resource == connection && failure.operation == "start" &&
           failure.exit_code != ocf::kNotInstalled;
  });
}

void judge_absence(const Configuration& config, NodeId id, Observed& observed) {
  const Node& node = config[id];
  NodeState& state = observed.nodes[id];
  if (state.online || state.maintenance) return;
  if (node.container && !state.active.empty() && may_reconnect(config, observed, id)) {
    state.out_of_touch = true;
    return;
  }
  for (const ResourceId resource : state.active) {
    // A block waits for the administrator only as long as the node is there to be repaired.
    const bool left_blocked = node.kind == Node::Kind::kCluster && config.settings(resource).managed &&
                              observed[resource].block == Block::kFailure;
    if (!observed[resource].managed && !left_blocked) continue;
    const std::string reason = fmt::format("{} may still be active there", config[resource].id);
    if (node.container) {
      observed.resources[resource].failed = observed.resources[node.container].failed = true;
      observed.resources[resource].recovery = Recovery::kRestart;
      reset_guest(config, id, observed, reason);
    } else if (!config.policy.fencing.enabled) {
      return;
    } else if (node.connection && may_connect(observed, id, node.connection) && !state.shutting_down &&
               !state.unclean) {
      state.out_of_touch = true;
    } else {
      mark_unclean(state, {FenceCause::Kind::kNodeLost}, reason);
    }
  }
}

void judge_departure(const Configuration& config, NodeId node, Observed& observed) {
  if (!config.policy.fencing.enabled || !config.policy.probes) return;
  const std::vector<bool> hidden = never_sought(config, node);
  for (const ResourceId id : config.resources.ids()) {
    const Resource& resource = config[id];
    const bool in_bundle = resource.clone && resource.top != resource.clone;
    if (!resource.is_primitive() || resource.removed || resource.container || in_bundle || hidden[id.index()])
      continue;
    if (config.settings(id).needs < Requires::kFencing || !observed[id].managed ||
        observed[id].known.contains(node))
      continue;
    return mark_unclean(
        observed.nodes[node], {FenceCause::Kind::kNodeLost},
        fmt::format("it was lost while it shut down, and {} may be active there", resource.id));
  }
}

void apply_holds(const Configuration& config, Observed& observed) {
  for (const ResourceId id : config.resources.ids()) {
    ResourceState& state = observed.resources[id];
    if (std::ranges::any_of(state.active, [&](const Activity& a) { return observed[a.node].maintenance; })) {
      state.maintenance = true;
      state.managed = false;
    }
    if (state.active.size() > 1) block_if_multiple(config, observed, id);
    if (config.policy.shutdown_lock) lock_if_leaving(config, observed, id);
  }
  for (const TicketDependency& ticket : config.tickets)
    if (!ticket.granted && ticket.loss_policy >= LossPolicy::kFence) lose_ticket(config, observed, ticket);
}

void share_among_instances(const Configuration& config, Observed& observed) {
  Table<DefinitionId, ResourceId> first(config.definitions.size());
  for (const ResourceId id : config.resources.ids()) {
    if (!config.anonymous(id)) continue;
    ResourceId& model = first[config[id].definition];
    if (!model) model = id;
    if (model == id) continue;
    ResourceState& state = observed.resources[id];
    state.known = observed[model].known;
    state.probing = observed[model].probing;
    state.fail_counts = observed[model].fail_counts;
    state.bans = observed[model].bans;
    state.streaks = observed[model].streaks;
  }
}

std::vector<bool> never_sought(const Configuration& config, NodeId node) {
  std::vector<bool> hidden(config.resources.size());
  for (const Location& location : config.locations) {
    const bool names_node = std::ranges::count(location.scores, node, &NodeScore::node) > 0;
    if (location.discovery == (names_node ? Discovery::kNever : Discovery::kExclusive))
      for (const ResourceId id : config.primitives(location.resource)) hidden[id.index()] = true;
  }
  return hidden;
}

bool is_lockable(const Configuration& config, ResourceId id) {
  const Resource& resource = config[id];
  return resource.is_primitive() && !resource.clone && resource.replica < 0 && !resource.connects &&
         !resource.removed && !config.definition(id).fence_device;
}

}  // namespace systole::pengine::engine
