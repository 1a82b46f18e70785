// Definitions: what the configuration says of one resource, with its template and inherited options.
#include <fmt/format.h>

#include "base/monitor_options.h"
#include "cib/document/values.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

Operation read_operation(Reading& reading, pugi::xml_node xml) {
  Operation op;
  op.attributes.reserve(4);
  for (const pugi::xml_attribute attribute : xml.attributes()) {
    const std::string_view name = attribute.name();
    if (name == "id")
      op.id = attribute.value();
    else if (*attribute.value() != '\0')
      op.attributes.emplace(name, attribute.value());
  }
  op.name = op.attributes.get("name");
  op.task = task_from(op.name);
  op.interval = Milliseconds(
      std::max<std::int64_t>(0, cib::parse_operation_interval_ms(op.attributes.get("interval"))));
  AttributeMap meta;
  if (xml.first_child()) {
    op.meta = reading.sets(xml, "meta_attributes");
    op.parameters = reading.sets(xml, "instance_attributes");
    evaluate_sets(op.meta, reading.rule_input(), meta);
  }
  op.role = role_from(op.attributes.get("role", meta.get("role")));
  op.enabled = !cib::is_false(op.attributes.get("enabled", meta.get("enabled")));
  return op;
}

std::vector<Operation> read_operations(Reading& reading, pugi::xml_node resource) {
  std::vector<Operation> operations;
  for (const pugi::xml_node block : resource.children("operations"))
    for (const pugi::xml_node xml : reading.references.resolve(block).children("op"))
      operations.push_back(read_operation(reading, xml));
  return operations;
}

// The resource's own operation stands for all of the template's that have its name and role.
void inherit_operations(std::vector<Operation> inherited, std::vector<Operation>& own) {
  const auto role = [](const Operation& op) {
    return op.role == Role::kStarted || op.role == Role::kUnpromoted ? Role::kUnknown : op.role;
  };
  std::erase_if(inherited, [&](const Operation& op) {
    return std::ranges::any_of(
        own, [&](const Operation& mine) { return mine.name == op.name && role(mine) == role(op); });
  });
  own.insert(own.begin(), inherited.begin(), inherited.end());
}

bool may_recur(Task task) { return task == Task::kMonitor || task == Task::kNotify || task == Task::kOther; }

// Results are recorded by name and interval, so only one operation can have each pair.
void check_operations(Reading& reading, const Definition& definition) {
  if (definition.operations.size() == 1 && may_recur(definition.operations.front().task)) return;
  TextTable<std::string> first;
  for (const Operation& op : definition.operations) {
    if (op.interval.count() == 0) continue;
    if (!may_recur(op.task)) {
      reading.error(fmt::format("Operation {} of {} has an interval, but {} cannot recur", op.id,
                                definition.id, op.name));
    } else if (const auto [earlier, is_new] = first.emplace(op_key("", op.name, op.interval), op.id);
               !is_new) {
      reading.error(
          fmt::format("Operation {} is a duplicate of {}, so neither recurs; give it another interval", op.id,
                      earlier->second));
    }
  }
}

Role read_target_role(Reading& reading, const Definition& definition, bool promotable) {
  const std::string_view text = definition.meta.get("target-role");
  if (text.empty() || text == "default") return Role::kUnknown;
  const Role role = role_from(text);
  if (role == Role::kUnknown)
    reading.error(
        fmt::format("Resource {}: target-role '{}' is not valid and is ignored", definition.id, text));
  if (role >= Role::kUnpromoted && !promotable && !definition.implicit && !definition.bundle)
    reading.error(fmt::format("Resource {}: target-role '{}' is ignored outside a promotable clone",
                              definition.id, text));
  return role == Role::kStopped || (role == Role::kUnpromoted && promotable) ? role : Role::kUnknown;
}

MultipleActive read_multiple_active(std::string_view text) {
  if (text == "stop_only") return MultipleActive::kStopOnly;
  if (text == "block") return MultipleActive::kBlock;
  return text == "stop_unexpected" ? MultipleActive::kStopUnexpected : MultipleActive::kStopStart;
}

bool meta_flag(const AttributeMap& meta, std::string_view name, bool fallback) {
  const std::string_view text = meta.get(name);
  return text.empty() ? fallback : cib::parse_boolean(text).value_or(fallback);
}

Settings read_settings(Reading& reading, const Definition& definition) {
  const AttributeMap& meta = definition.meta;
  Settings settings;
  settings.priority = parse_score(meta.get("priority"));
  const std::string_view stickiness = meta.get("resource-stickiness", "default");
  settings.stickiness_set = stickiness != "default";
  settings.stickiness = parse_score(stickiness);
  settings.maintenance = reading.config.policy.maintenance || meta_flag(meta, "maintenance", false);
  settings.managed = !settings.maintenance && meta_flag(meta, "is-managed", true);
  settings.critical = meta_flag(meta, "critical", true);
  settings.allow_migrate =
      meta_flag(meta, "allow-migrate", is_connection(definition.agent) && !meta.contains("container"));
  settings.allow_unhealthy = meta_flag(meta, "allow-unhealthy-nodes", false);
  settings.attributes_of_host = meta.get("container-attribute-target") == "host";
  settings.multiple_active = read_multiple_active(meta.get("multiple-active"));
  settings.migration_threshold = parse_score(meta.get("migration-threshold"), kInfinity);
  if (settings.migration_threshold < 0) {
    reading.error(fmt::format("Resource {}: a negative migration-threshold is ignored", definition.id));
    settings.migration_threshold = kInfinity;
  }
  if (const std::string_view timeout = meta.get("failure-timeout"); !timeout.empty())
    settings.failure_timeout = Seconds(std::max<std::int64_t>(0, parse_interval_ms(timeout) / 1000));
  return settings;
}

// The node is told of a crash at once, so the interval only covers a watch that fails. A unit that somebody
// restarts is waited for, so the timeout covers systemd's default timeouts for a stop and a start.
void watch_for_crashes(Definition& definition) {
  const bool is_watched =
      definition.agent.agent_class == "systemd" || definition.agent == Agent{"ocf", "systole", "Process"};
  const auto recurs = [](const Operation& op) {
    return op.task == Task::kMonitor && op.interval.count() > 0;
  };
  if (!is_watched || std::ranges::any_of(definition.operations, recurs) ||
      !meta_flag(definition.meta, kMonitorOnCrash, true))
    return;
  Operation op{.id = definition.id + "-crashes",
               .name = "monitor",
               .task = Task::kMonitor,
               .interval = std::chrono::minutes(5),
               .only_crashes = true};
  op.attributes.emplace("timeout", "210s");
  definition.operations.push_back(std::move(op));
}

// The clone that it is or is in, or null.
const Definition* enclosing_clone(const Configuration& config, const Definition& definition) {
  const Definition* at = &definition;
  while (!at->cloned && at->parent) at = &config.definitions[at->parent];
  return at->cloned ? at : nullptr;
}

}  // namespace

bool is_connection(const Agent& agent) {
  return agent.type == "remote" && agent.provider == "pacemaker" && agent.agent_class == "ocf";
}

void settle_options(Reading& reading, Definition& definition) {
  const Configuration& config = reading.config;
  // A health check is never inherited: the address in a group would wait for the server that starts after it.
  std::vector<std::string> own_check;
  for (const auto& [name, value] : definition.meta)
    if (is_health_check_option(name)) own_check.push_back(name);
  if (definition.parent) {
    const AttributeMap& inherited = config.definitions[definition.parent].meta;
    if (definition.meta.empty()) definition.meta = inherited;
    for (const auto& [name, value] : inherited) definition.meta.emplace(name, value);
  }
  RuleInput input = reading.rule_input();
  input.agent_class = &definition.agent.agent_class;
  input.provider = &definition.agent.provider;
  input.agent_type = &definition.agent.type;
  evaluate_sets(reading.resource_defaults, input, definition.meta);
  definition.meta.erase_if([&](const auto& each) {
    return is_health_check_option(each.first) && std::ranges::count(own_check, each.first) == 0;
  });
  definition.settings = read_settings(reading, definition);
  if (definition.cloned && meta_flag(definition.meta, "promotable", false))
    definition.arrangement.promotable = true;
  const Definition* clone = enclosing_clone(config, definition);
  if (clone && !definition.settings.stickiness_set) definition.settings.stickiness = 1;
  definition.settings.target_role =
      read_target_role(reading, definition, clone && clone->arrangement.promotable);
  if (!is_connection(definition.agent)) return;
  AttributeMap parameters;
  evaluate_sets(definition.parameters, input, parameters);
  definition.settings.reconnect_interval =
      Milliseconds(std::max<std::int64_t>(0, parse_interval_ms(parameters.get("reconnect_interval"))));
  if (definition.settings.reconnect_interval.count() > 0)
    definition.settings.failure_timeout = std::chrono::ceil<Seconds>(definition.settings.reconnect_interval);
}

Definition read_definition(Reading& reading, pugi::xml_node xml, DefinitionId parent) {
  const std::string_view tag = xml.name();
  Definition definition{.id = xml.attribute("id").value(), .parent = parent};
  reading.subject = definition.id;
  definition.bundle = tag == "bundle";
  definition.cloned = tag == "clone" || tag == "master";
  definition.arrangement.promotable = tag == "master";
  std::vector<NvSet> meta = reading.sets(xml, "meta_attributes"),
                     utilization = reading.sets(xml, "utilization");
  definition.parameters = reading.sets(xml, "instance_attributes");
  definition.operations = read_operations(reading, xml);
  pugi::xml_node model;
  if (const auto found = reading.templates.find(std::string_view(xml.attribute("template").value()));
      found != reading.templates.end()) {
    model = found->second;
    reading.aliases[found->first].push_back(definition.id);
    parse_sets(model, "meta_attributes", meta, &reading.references);
    parse_sets(model, "instance_attributes", definition.parameters, &reading.references);
    parse_sets(model, "utilization", utilization, &reading.references);
    inherit_operations(read_operations(reading, model), definition.operations);
  }
  const auto text = [&](const char* name) {
    return xml.attribute(name).as_string(model.attribute(name).value());
  };
  if (tag == "primitive") definition.agent = {text("class"), text("provider"), text("type")};
  if (definition.agent.agent_class == "ocf" && definition.agent.provider.empty())
    definition.agent.provider = "heartbeat";
  definition.fence_device = definition.agent.agent_class == "stonith";
  std::ranges::sort(definition.operations, {},
                    [](const Operation& op) { return std::tie(op.name, op.interval, op.id); });
  check_operations(reading, definition);
  evaluate_sets(meta, reading.rule_input(), definition.meta);
  AttributeMap amounts;
  evaluate_sets(utilization, reading.rule_input(), amounts);
  definition.utilization = reading.utilization(amounts);
  settle_options(reading, definition);
  if (reading.notices_crashes) watch_for_crashes(definition);
  reading.subject.clear();
  return definition;
}

Definition implicit_definition(const std::string& id, Agent agent, const AttributeMap& parameters,
                               Seconds interval) {
  Definition definition{.id = id, .agent = std::move(agent), .implicit = true};
  definition.parameters.push_back({.pairs = {parameters.begin(), parameters.end()}});
  definition.operations.push_back(
      {.id = id + "-monitor", .name = "monitor", .task = Task::kMonitor, .interval = interval});
  return definition;
}

Definition connection_definition(const std::string& id, const AttributeMap& parameters) {
  Definition definition = implicit_definition(id, {"ocf", "pacemaker", "remote"}, parameters, Seconds(30));
  definition.operations.front().attributes.emplace("timeout", "30s");
  return definition;
}

}  // namespace systole::pengine::engine
