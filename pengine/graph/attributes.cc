#include "pengine/graph/attributes.h"

#include "base/monitor_options.h"
#include "pengine/graph/names.h"
#include "pengine/graph/routes.h"

namespace systole::pengine::engine {
namespace {

constexpr int kNotRunningCode = 7, kPromotedCode = 8;

void add_clone(const Configuration& config, const Resource& resource, AttributeMap& out) {
  const Arrangement& clone = config.arrangement(resource.clone);
  if (resource.instance >= 0) out["CRM_meta_clone"] = std::to_string(resource.instance);
  out["CRM_meta_clone_max"] = std::to_string(clone.max);
  out["CRM_meta_clone_node_max"] = std::to_string(clone.node_max);
  out["CRM_meta_globally_unique"] = clone.unique ? "true" : "false";
  out["CRM_meta_notify"] = clone.notify ? "true" : "false";
  if (!clone.promotable) return;
  for (const char* name : {"CRM_meta_master_max", "CRM_meta_promoted_max"})
    out[name] = std::to_string(clone.promoted_max);
  for (const char* name : {"CRM_meta_master_node_max", "CRM_meta_promoted_node_max"})
    out[name] = std::to_string(clone.promoted_node_max);
}

// What the resource is part of, or provides.
void add_surroundings(const Configuration& config, ResourceId id, AttributeMap& out) {
  const Resource& resource = config[id];
  if (resource.clone) add_clone(config, resource, out);
  if (resource.container) out["CRM_meta_container"] = config[resource.container].id;
  const AttributeMap& meta = config.definition(id).meta;
  if (const auto guest = meta.find("remote-node"); guest != meta.end())
    out["CRM_meta_remote_node"] = guest->second;
  if (resource.replica < 0) return;
  const Replica& replica = config[resource.top].replicas[static_cast<std::size_t>(resource.replica)];
  if (replica.inner == id && !replica.address.empty()) out.emplace("pcmk_external_ip", replica.address);
}

AttributeMap call_attributes(const Stages& stages, const Call& call, bool downward) {
  const Configuration& config = stages.cluster.config;
  const NodeId provided = config[call.resource].connects;
  AttributeMap out =
      call_parameters(config, call, provided ? container_host(stages, provided, false) : NodeId());
  const AttributeMap options = call_options(config, call);
  out.reserve(out.size() + options.size() + (config[call.resource].clone ? 12 : 3));
  for (const auto& [name, value] : options) out[action_variable(name)] = value;
  // It is tried again where its check has not passed only if no other node is left. It may just be slow.
  if (const Streak* streak = stages.cluster.observed[call.resource].streak(call.node);
      streak != nullptr && streak->of == Streak::Of::kCheckedStart && call.name == "start" &&
      has_checked_start(config, call.resource) && has_default_timeout(config, call))
    out["CRM_meta_timeout"] = std::to_string(2 * call_timeout(config, call).count());
  if (config.has_no_old_member && (AdvisedTimeouts::covers(call.name) || call.name == "migrate") &&
      has_default_timeout(config, call))
    out[cib::kTakesAdvice] = "true";
  add_monitor_options(config, call, out);
  add_surroundings(config, call.resource, out);
  out["CRM_meta_on_node"] = config[call.node].name;
  out["CRM_meta_on_node_uuid"] = config[call.node].id;
  if (const NodeId host = container_host(stages, call.node, downward)) {
    out["CRM_meta_physical_host"] = config[host].name;
    const AttributeMap& meta = config.definition(call.resource).meta;
    if (const auto target = meta.find("container-attribute-target");
        target != meta.end() && config[call.node].bundle)
      out["CRM_meta_container_attribute_target"] = target->second;
  }
  return out;
}

// The name of the <op> that has the step's options. One named "migrate" serves both halves of a migration.
std::string_view configured_name(const Configuration& config, const Step& step) {
  if (step.verb == Verb::kCancel) return step.name;
  const std::string_view name = operation_of(step);
  if (step.verb != Verb::kMigrateTo && step.verb != Verb::kMigrateFrom) return name;
  const Definition& definition = config.definition(step.resource);
  return !find_operation(definition, name, {}) && find_operation(definition, "migrate", {}) ? "migrate"
                                                                                            : name;
}

void add_lists(const NotifyVariables& variables, ResourceId clone, bool late, AttributeMap& out) {
  const auto lists = variables.find({clone, late});
  if (lists == variables.end()) return;
  for (const auto& [name, value] : lists->second) out[name] = value;
}

void add_cancelled(const ResourceState& state, const Step& step, AttributeMap& out) {
  out["CRM_meta_operation"] = step.name;
  for (const Recurring& running : state.recurring)
    if (running.node == step.node && running.name == step.name && running.interval == step.interval)
      out["CRM_meta_call_id"] = std::to_string(running.call_id);
}

void add_migration(const Configuration& config, const Step& step, AttributeMap& out) {
  const bool leaving = step.verb == Verb::kMigrateTo;
  out["CRM_meta_migrate_source"] = config[leaving ? step.node : step.peer].name;
  out["CRM_meta_migrate_target"] = config[leaving ? step.peer : step.node].name;
  // The next DC must know that the resource may be on its way.
  if (leaving && !config[step.resource].connects) out["CRM_meta_record_pending"] = "true";
}

// The wait of a rollout lasts for at least the start-delay. A monitor with interval-origin keeps its own
// times.
bool has_served_delay(const Stages& stages, const Call& call) {
  return stages.placement.renewals.checked.contains(call.resource) &&
         !stages.transition.in_graph(stages.transition.of[call.resource].start) &&
         configured_start_delay(stages.cluster.config, call) > Milliseconds(0);
}

// Before its probe, it is not known whether an instance is an old one.
bool is_as_started(const Stages& stages, const Step& step) {
  const Renewals& renewals = stages.placement.renewals;
  if (step.verb == Verb::kProbe)
    return renewals.rollouts.contains(stages.cluster.config[step.resource].clone);
  return renewals.waits(step.resource) &&
         !stages.transition.in_graph(stages.transition.of[step.resource].start);
}

}  // namespace

bool is_downward(const Step& step) {
  return step.verb == Verb::kStop || step.verb == Verb::kDemote || step.verb == Verb::kMigrateTo ||
         step.verb == Verb::kCancel;
}

AttributeMap resource_attributes(const Stages& stages, const Step& step, const NotifyVariables& variables) {
  const Configuration& config = stages.cluster.config;
  const Call call{step.resource, step.node, configured_name(config, step), step.interval};
  AttributeMap out = call_attributes(stages, call, is_downward(step));
  switch (step.verb) {
    case Verb::kProbe:
    case Verb::kMonitor:
      if (step.expects == Role::kStopped || step.expects == Role::kPromoted)
        out["CRM_meta_op_target_rc"] =
            std::to_string(step.expects == Role::kStopped ? kNotRunningCode : kPromotedCode);
      if (has_served_delay(stages, call)) out.erase("CRM_meta_start_delay");
      if (is_as_started(stages, step)) out[cib::restarts::kAsStarted] = "true";
      break;
    case Verb::kStart:
    case Verb::kStop:
    case Verb::kPromote:
    case Verb::kDemote:
      add_lists(variables, config[step.resource].clone, false, out);
      break;
    case Verb::kMigrateTo:
    case Verb::kMigrateFrom:
      add_migration(config, step, out);
      break;
    case Verb::kCancel:
      add_cancelled(stages.cluster.observed[step.resource], step, out);
      break;
    case Verb::kClearFailures:
    case Verb::kClearLock:
      out["CRM_meta_op_no_wait"] = "true";
      break;
    default:
      break;
  }
  return out;
}

AttributeMap notice_attributes(const Stages& stages, ResourceId instance, const Notice& notice,
                               const NotifyVariables& variables) {
  AttributeMap out = call_attributes(stages, {instance, notice.node, "notify", {}}, is_downward(notice.task));
  add_lists(variables, stages.cluster.config[instance].clone, notice.late, out);
  if (notice.late) out["CRM_meta_notify_late"] = "true";
  out["CRM_meta_notify_type"] = notice.post ? "post" : "pre";
  out["CRM_meta_notify_operation"] = task_name(notice.task);
  out["CRM_meta_notify_key_type"] = notice.post ? "post" : "pre";
  out["CRM_meta_notify_key_operation"] = notice.post ? state_after(notice.task) : task_name(notice.task);
  return out;
}

}  // namespace systole::pengine::engine
