#include "pengine/config/operations.h"

#include "base/monitor_options.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

RuleInput input_for(const Configuration& config, ResourceId resource, NodeId node) {
  const Agent& agent = config.definition(resource).agent;
  return {.now = config.now,
          .node_attributes = node ? &config[node].attributes : nullptr,
          .agent_class = &agent.agent_class,
          .provider = &agent.provider,
          .agent_type = &agent.type};
}

// The element's attributes come first, then its meta_attributes, then op_defaults.
AttributeMap configured_options(const Configuration& config, const Call& call, const Operation* op) {
  AttributeMap options = op ? op->attributes : AttributeMap();
  if (config.op_defaults.empty() && (!op || op->meta.empty())) return options;
  const std::string name(call.name);
  RuleInput input = input_for(config, call.resource, call.node);
  input.op_name = &name;
  input.op_interval_ms = call.interval.count();
  if (op) evaluate_sets(op->meta, input, options);
  evaluate_sets(config.op_defaults, input, options);
  return options;
}

// How long until the next multiple of the interval after (or before) the origin.
std::optional<std::int64_t> delay_from_origin(const Configuration& config, std::string_view origin,
                                              Milliseconds interval) {
  const std::int64_t period = interval.count() / 1000;
  const auto start = parse_date(origin, config.now.utc_offset);
  if (!start || period <= 0) return std::nullopt;
  return ((*start - epoch_seconds(config.now)) % period + period) % period * 1000;
}

std::optional<OnFail> on_fail_from(std::string_view text) {
  constexpr std::pair<std::string_view, OnFail> kNames[] = {
      {"ignore", OnFail::kIgnore}, {"nothing", OnFail::kIgnore},
      {"demote", OnFail::kDemote}, {"restart", OnFail::kRestart},
      {"block", OnFail::kBlock},   {"restart-container", OnFail::kRestartContainer},
      {"stop", OnFail::kStop},     {"standby", OnFail::kStandby},
      {"fence", OnFail::kFence}};
  for (const auto& [name, policy] : kNames)
    if (name == text) return policy;
  return std::nullopt;
}

// What is configured, if it makes sense for this operation.
std::optional<OnFail> configured_policy(const Configuration& config, const Call& call) {
  const Operation* op = find_operation(config.definition(call.resource), call.name, call.interval);

  const auto policy = on_fail_from(configured_options(config, call, op).get("on-fail"));
  if (!policy) return policy;
  if (call.name == "stop" && (policy == OnFail::kStandby || policy == OnFail::kStop)) return std::nullopt;
  if (policy == OnFail::kDemote && call.name != "promote" && !(op && op->role == Role::kPromoted))
    return std::nullopt;
  if (policy == OnFail::kRestartContainer && !config[call.resource].container) return std::nullopt;
  return policy == OnFail::kFence && !config.policy.fencing.enabled ? OnFail::kStop : *policy;
}

// A demotion without a policy of its own has that of the promoted role's monitor.
std::optional<OnFail> policy_of_promoted_monitor(const Configuration& config, const Call& call) {
  for (const Operation& op : config.definition(call.resource).operations) {
    if (op.task != Task::kMonitor || op.role != Role::kPromoted || !op.enabled || op.interval.count() == 0)
      continue;
    const auto policy = configured_policy(config, {call.resource, call.node, op.name, op.interval});
    if (policy && policy != OnFail::kDemote) return policy;
  }
  return std::nullopt;
}

// Whether the administrator has stopped a part of the resource, or a member before it in its group, or has
// taken it over for a maintenance.
bool may_be_down_on_purpose(const Configuration& config, ResourceId resource) {
  if (!resource) return false;
  std::vector<ResourceId> needed = config.primitives(resource);
  if (const ResourceId group = config[resource].parent;
      group && config[group].kind == Resource::Kind::kGroup && config.arrangement(group).ordered)
    needed.insert(needed.end(), config[group].children.begin(),
                  std::ranges::find(config[group].children, resource));
  return config.settings(resource).maintenance || std::ranges::any_of(needed, [&](ResourceId id) {
           return config.settings(id).target_role == Role::kStopped;
         });
}

}  // namespace

const Operation* find_operation(const Definition& definition, std::string_view name, Milliseconds interval) {
  const Operation* found = nullptr;
  for (const Operation& op : definition.operations)
    if (op.interval == interval && op.name == name && (!found || (op.enabled && !found->enabled)))
      found = &op;
  return found;
}

const Operation* most_frequent_monitor(const Definition& definition) {
  const Operation* found = nullptr;
  for (const Operation& op : definition.operations)
    if (op.task == Task::kMonitor && op.enabled && op.interval.count() > 0 && !op.only_crashes &&
        (!found || op.interval < found->interval))
      found = &op;
  return found;
}

AttributeMap parameters(const Configuration& config, ResourceId resource, NodeId node, NodeId host) {
  const RuleInput input = input_for(config, resource, node);
  AttributeMap values;
  for (DefinitionId id = config[resource].definition; id; id = config.definitions[id].parent)
    evaluate_sets(config.definitions[id].parameters, input, values);
  if (host && config[resource].connects && values.get("addr") == "#uname") values["addr"] = config[host].name;
  return values;
}

AttributeMap call_parameters(const Configuration& config, const Call& call, NodeId host) {
  AttributeMap values = parameters(config, call.resource, call.node, host);
  if (const Operation* op = find_operation(config.definition(call.resource), call.name, call.interval))
    evaluate_sets(op->parameters, input_for(config, call.resource, call.node), values, true);
  return values;
}

void add_monitor_options(const Configuration& config, const Call& call, AttributeMap& variables) {
  // Only the resource's own options count, so that an action and its digest agree.
  variables.erase_if([](const auto& each) { return !monitor_option_in(each.first).empty(); });
  const bool monitors = call.name == "monitor" && call.interval.count() > 0;
  const Definition& definition = config.definition(call.resource);
  if (!monitors && (call.name != "start" || !start_waits_for_check(definition.meta))) return;
  const Operation* op = monitors ? find_operation(definition, call.name, call.interval) : nullptr;
  if (op && op->role == Role::kStopped) return;
  if (op && op->only_crashes) {
    variables[action_variable(kMonitorOnCrash)] = kOnlyCrashes;
    return;
  }
  if (monitors && cib::is_false(definition.meta.get(kMonitorOnCrash)))
    variables[action_variable(kMonitorOnCrash)] = "false";
  if (definition.meta.get(kHealthCheck).empty()) return;
  if (const auto needed = definition.meta.get(kHealthCheckAfter);
      !needed.empty() && may_be_down_on_purpose(config, config.find_resource(needed)))
    return;
  for (const auto& [name, value] : definition.meta)
    if (is_health_check_option(name) && !value.empty())
      variables[action_variable(name)] = value == "lrm://" ? kStoredCheckPassword : value;
}

Milliseconds configured_start_delay(const Configuration& config, const Call& call) {
  const Operation* op = find_operation(config.definition(call.resource), call.name, call.interval);
  return Milliseconds(parse_interval_ms(configured_options(config, call, op).get("start-delay"), 0));
}

bool has_default_timeout(const Configuration& config, const Call& call) {
  const Operation* op = find_operation(config.definition(call.resource), call.name, call.interval);
  return configured_options(config, call, op).get("timeout").empty();
}

bool has_checked_start(const Configuration& config, ResourceId resource) {
  return start_waits_for_check(config.definition(resource).meta);
}

Milliseconds call_timeout(const Configuration& config, const Call& call) {
  const Definition& definition = config.definition(call.resource);
  const Operation* op = find_operation(definition, call.name, call.interval);
  if (!op && call.name == "monitor" && call.interval.count() == 0) op = most_frequent_monitor(definition);
  const Call timed{call.resource, call.node, call.name, op ? op->interval : call.interval};
  const bool waits = call.name == "start" && start_waits_for_check(definition.meta);
  Seconds usual = waits ? kCheckedStartTimeout : kDefaultActionTimeout;
  if (const auto advice = config.advice.find(cib::without_instance(definition.id));
      advice != config.advice.end())
    usual = std::max(usual, call.name == "migrate"
                                ? std::max(advice->second.of("migrate_to"), advice->second.of("migrate_from"))
                                : advice->second.of(call.name));
  return Milliseconds(
      parse_interval_ms(configured_options(config, timed, op).get("timeout"), Milliseconds(usual).count()));
}

AttributeMap call_options(const Configuration& config, const Call& call) {
  const Operation* op = find_operation(config.definition(call.resource), call.name, call.interval);
  AttributeMap options = configured_options(config, call, op);
  options["timeout"] = std::to_string(call_timeout(config, call).count());
  if (options.contains("start-delay"))
    options["start-delay"] =
        std::to_string(std::max<std::int64_t>(0, parse_interval_ms(options.get("start-delay"))));
  else if (const auto delay = delay_from_origin(config, options.get("interval-origin"), call.interval))
    options["start-delay"] = std::to_string(*delay);
  for (const char* name : {"interval", "interval-origin", "role"}) options.erase(name);
  if (call.interval.count() > 0) options["interval"] = std::to_string(call.interval.count());
  if (op) options["name"] = op->name;
  if (op && op->role != Role::kUnknown) options["role"] = role_name(op->role);
  return options;
}

OnFail on_fail(const Configuration& config, const Call& call) {
  auto policy = configured_policy(config, call);
  if (!policy && call.name == "demote") policy = policy_of_promoted_monitor(config, call);
  if (policy) return *policy;
  const Resource& resource = config[call.resource];
  if (resource.container) return OnFail::kRestartContainer;
  const bool setting_up = call.name == "start" || call.name == "migrate_from" ||
                          (call.name == "monitor" && call.interval.count() == 0);
  if (resource.connects && !setting_up) return OnFail::kReconnect;
  if (call.name != "stop") return OnFail::kRestart;
  return config.policy.fencing.enabled ? OnFail::kFence : OnFail::kBlock;
}

}  // namespace systole::pengine::engine
