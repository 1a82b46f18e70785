#include "pengine/config/configuration.h"

#include <fmt/format.h>

#include <cctype>

#include "base/text.h"
#include "cib/document/member_release.h"
#include "cib/fencing/watchdog_timeout.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

void collect_primitives(const Configuration& config, ResourceId id, std::vector<ResourceId>& out) {
  if (config[id].is_primitive()) out.push_back(id);
  for (const ResourceId child : config[id].children) collect_primitives(config, child, out);
}

// A node of release 0.4.0 would take the orderly end of a program for a failure. Its remote daemon does not
// name its release.
bool all_nodes_notice_crashes(pugi::xml_node status) {
  const auto is_older_remote = [](pugi::xml_node state) {
    return state.attribute("remote_node").as_bool() && state.attribute("in_ccm").as_bool() &&
           state.attribute(cib::kReleaseAttribute) &&
           *state.attribute(cib::kReleaseAttribute).value() == '\0';
  };
  return cib::all_members_speak(status, cib::kLevelOfRelease05) && !status.find_child(is_older_remote);
}

void check_fencing(Reading& reading) {
  const Policy& policy = reading.config.policy;
  if (!policy.fencing.enabled || policy.fencing.has_device) return;
  if (cib::fencing::signed_watchdog_timeout(cib::ClusterProperties(reading.cib, reading.config.now)) !=
      Milliseconds::zero())
    return reading.warning(
        "No resource can start until a node has armed its watchdog; see: crm cluster health");
  reading.error("No resource can start: fencing is enabled, but no fencing device is configured");
  reading.error(
      "Add a fencing device or a watchdog; stonith-enabled=false is safe only if the nodes share no data");
}

}  // namespace

void Reading::say(Problem::Severity severity, std::string message) {
  if (said.insert(message).second) config.problems.push_back({severity, std::move(message), subject});
}

RuleInput Reading::rule_input() { return {.now = config.now, .next_change = &config.recheck_by}; }

std::vector<NvSet> Reading::sets(pugi::xml_node parent, std::string_view tag) {
  std::vector<NvSet> found;
  parse_sets(parent, tag, found, &references);
  return found;
}

AttributeMap Reading::values(pugi::xml_node parent, std::string_view tag) {
  AttributeMap found;
  evaluate_sets(sets(parent, tag), rule_input(), found);
  return found;
}

std::vector<Amount> Reading::utilization(const AttributeMap& amounts) {
  constexpr std::int64_t kLargest = INT32_MAX;  // So that sums cannot overflow.
  std::vector<Amount> out;
  std::vector<std::string>& names = config.utilization_names;
  for (const auto& [name, value] : amounts) {
    const auto index = static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
    if (index == names.size()) names.push_back(name);
    out.push_back({index, std::clamp(parse_int(value).value_or(0), -kLargest, kLargest)});
  }
  return out;
}

std::vector<pugi::xml_node> sorted_children(pugi::xml_node parent, const char* attribute,
                                            const std::function<bool(pugi::xml_node)>& skip) {
  std::vector<std::pair<std::string_view, pugi::xml_node>> keyed;
  for (const pugi::xml_node xml : parent.children())
    if (xml.type() == pugi::node_element && !(skip && skip(xml)))
      keyed.emplace_back(xml.attribute(attribute).value(), xml);
  std::ranges::stable_sort(keyed, [](const auto& a, const auto& b) { return a.first < b.first; });
  std::vector<pugi::xml_node> elements;
  elements.reserve(keyed.size());
  for (const auto& each : keyed) elements.push_back(each.second);
  return elements;
}

ResourceId Configuration::find_resource(std::string_view id) const {
  auto found = resource_ids.find(id);
  if (found == resource_ids.end()) found = resource_ids.find(std::string(id) + ":0");
  return found == resource_ids.end() ? ResourceId() : found->second;
}

NodeId Configuration::find_node(std::string_view name) const {
  const auto found = node_names.find(lower_case(name));
  return found == node_names.end() ? NodeId() : found->second;
}

std::vector<ResourceId> Configuration::primitives(ResourceId id) const {
  std::vector<ResourceId> out;
  collect_primitives(*this, id, out);
  return out;
}

bool Configuration::contains(ResourceId outer, ResourceId inner) const {
  while (inner && inner != outer) inner = resources[inner].parent;
  return static_cast<bool>(inner);
}

NodeId add_node(Configuration& config, const std::string& name, const std::string& id, Node::Kind kind) {
  if (!config.node_names.emplace(lower_case(name), NodeId(config.nodes.size())).second) return {};
  Node node{.name = name, .id = id, .kind = kind};
  return config.nodes.add(std::move(node));
}

ResourceId add_resource(Configuration& config, DefinitionId definition, Resource::Kind kind,
                        ResourceId parent) {
  const ResourceId id(config.resources.size());
  Resource resource{.id = config.definitions[definition].id,
                    .kind = kind,
                    .definition = definition,
                    .parent = parent,
                    .top = id};
  if (parent) {
    Resource& above = config.resources[parent];
    const bool cloned = above.kind == Resource::Kind::kClone;
    resource.top = above.top;
    resource.clone = cloned ? parent : above.clone;
    resource.instance = cloned ? static_cast<int>(above.children.size()) : above.instance;
    above.children.push_back(id);
  } else {
    config.roots.push_back(id);
  }
  if (resource.clone) resource.id += ":" + std::to_string(resource.instance);
  config.resource_ids.emplace(resource.id, id);
  return config.resources.add(std::move(resource));
}

ResourceId add_instance(Configuration& config, ResourceId clone, const std::vector<DefinitionId>& model) {
  const bool group = config.definitions[model.front()].agent.type.empty();
  const ResourceId instance =
      add_resource(config, model.front(), group ? Resource::Kind::kGroup : Resource::Kind::kPrimitive, clone);
  for (std::size_t i = 1; i < model.size(); ++i)
    add_resource(config, model[i], Resource::Kind::kPrimitive, instance);
  return instance;
}

NodeId connect_node(Configuration& config, ResourceId connection, ResourceId container) {
  const std::string name = config[connection].id;
  NodeId id = config.find_node(name);
  if (!id) id = add_node(config, name, name, Node::Kind::kRemote);
  Node& node = config.nodes[id];
  if (node.kind == Node::Kind::kCluster) return {};
  node.kind = container ? Node::Kind::kGuest : Node::Kind::kRemote;
  node.connection = connection;
  node.container = container;
  config.resources[connection].connects = id;
  config.resources[connection].container = container;
  if (container) config.resources[container].hosts = id;
  return id;
}

Configuration read_configuration(const cib::Document& document, LocalTime now, const LeftOut& left_out) {
  Reading reading{.cib = document.root(), .configuration = document.root().child("configuration")};
  reading.left_out = left_out;
  reading.config.now = now;
  reading.config.advice = cib::recorded_advice(reading.cib.child("status"));
  reading.config.has_no_old_member =
      cib::all_members_speak(reading.cib.child("status"), cib::kLevelOfRelease05);
  reading.notices_crashes = all_nodes_notice_crashes(reading.cib.child("status"));
  read_policy(reading);
  read_nodes(reading);
  read_resources(reading);
  check_fencing(reading);
  read_node_attributes(reading);
  read_constraints(reading);
  for (const std::string& mistake : reading.references.mistakes()) reading.error(mistake);
  return std::move(reading.config);
}

LocalTime planning_time(const cib::Document& document, const Options& options) {
  if (options.now) return *options.now;
  constexpr std::int64_t kLatest = std::int64_t{1} << 32;
  const std::int64_t date = parse_int(document.root().attribute("execution-date").value()).value_or(0);
  return WallTime(Seconds(std::clamp<std::int64_t>(date, 0, kLatest)));
}

}  // namespace systole::pengine::engine
