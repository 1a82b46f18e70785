#include "pengine/graph/names.h"

#include <fmt/format.h>

namespace systole::pengine::engine {
namespace {

void set_node(const Cluster& cluster, NodeId node, Action& action) {
  if (!node) return;
  action.node = cluster.config[node].name;
  action.node_id = cluster.config[node].id;
}

// An instance of an anonymous clone goes by the name that its history has.
void set_keys(const Cluster& cluster, ResourceId resource, std::string_view operation, Milliseconds interval,
              Action& action) {
  const std::string &id = cluster.config[resource].id, &recorded = cluster.observed[resource].history_id;
  action.key = op_key(id, operation, interval);
  if (!recorded.empty() && recorded != id)
    action.internal_key = std::exchange(action.key, op_key(recorded, operation, interval));
}

void set_primitive(const Cluster& cluster, ResourceId resource, Action& action) {
  const Definition& definition = cluster.config.definition(resource);
  const std::string &id = cluster.config[resource].id, &recorded = cluster.observed[resource].history_id;
  if (!cluster.config.anonymous(resource)) {
    action.resource = id;
  } else if (cluster.config[resource].removed && !recorded.empty()) {
    action.resource = recorded;
    action.long_id = id;
  } else {
    action.resource = definition.id;
    action.long_id = recorded.empty() || recorded == definition.id ? id : recorded;
  }
  action.agent_class = definition.agent.agent_class;
  action.provider = definition.agent.provider;
  action.agent_type = definition.agent.type;
}

Action::Kind kind_of(const Step& step, Fate fate) {
  if (step.is_milestone() || fate == Fate::kImplied) return Action::Kind::kPseudo;
  const bool by_agent = step.resource && step.verb != Verb::kClearFailures && step.verb != Verb::kClearLock;
  return by_agent ? Action::Kind::kResource : Action::Kind::kCluster;
}

}  // namespace

const char* state_after(Task task) {
  switch (task) {
    case Task::kStart:
      return "running";
    case Task::kStop:
      return "stopped";
    case Task::kPromote:
      return "promoted";
    default:
      return "demoted";
  }
}

std::string_view operation_of(const Step& step) {
  switch (step.verb) {
    case Verb::kProbe:
      return "monitor";
    case Verb::kStart:
      return "start";
    case Verb::kStop:
      return "stop";
    case Verb::kPromote:
      return "promote";
    case Verb::kDemote:
      return "demote";
    case Verb::kMigrateTo:
      return "migrate_to";
    case Verb::kMigrateFrom:
      return "migrate_from";
    case Verb::kReload:
      return "reload-agent";
    case Verb::kCancel:
      return "cancel";
    case Verb::kClearFailures:
      return "clear_failcount";
    case Verb::kClearLock:
      return "lrm_delete";
    case Verb::kDeleteHistory:
      return "delete";
    case Verb::kFence:
    case Verb::kUnfence:
      return "stonith";
    case Verb::kShutdown:
      return "do_shutdown";
    case Verb::kBegin:
      return task_name(step.task);
    case Verb::kEnd:
      return state_after(step.task);
    case Verb::kMonitor:
    case Verb::kJoin:
      break;
  }
  return step.name;
}

Action name_step(const Cluster& cluster, const Step& step, Fate fate) {
  Action action;
  action.kind = kind_of(step, fate);
  action.task = operation_of(step);
  const bool fencing = step.verb == Verb::kFence || step.verb == Verb::kUnfence;
  if (fencing || action.kind != Action::Kind::kPseudo) set_node(cluster, step.node, action);
  if (fencing) {
    action.key = fmt::format("stonith-{}-{}", action.node, step.name);
  } else if (step.verb == Verb::kShutdown) {
    action.key = "do_shutdown-" + action.node;
  } else if (step.verb == Verb::kJoin) {
    if (step.resource) action.task += ":" + cluster.config[step.resource].id;
    if (step.node) action.task += "_" + cluster.config[step.node].name;
    action.key = action.task;
  } else {
    set_keys(cluster, step.resource, step.verb == Verb::kCancel ? step.name : action.task, step.interval,
             action);
    if (action.kind != Action::Kind::kPseudo) set_primitive(cluster, step.resource, action);
  }
  return action;
}

Action name_notice(const Cluster& cluster, ResourceId resource, const Notice& notice) {
  const bool call = notice.part == Notice::Part::kCall, close = notice.part == Notice::Part::kClose;
  const std::string operation = fmt::format(
      "{}{}{}_notify_{}", close ? "confirmed-" : "", notice.late ? "late-" : "", notice.post ? "post" : "pre",
      notice.post && !call ? state_after(notice.task) : task_name(notice.task));
  Action action;
  action.task = close ? "notified" : "notify";
  set_keys(cluster, resource, operation, {}, action);
  if (!call) return action;
  action.kind = Action::Kind::kResource;
  set_node(cluster, notice.node, action);
  set_primitive(cluster, resource, action);
  return action;
}

}  // namespace systole::pengine::engine
