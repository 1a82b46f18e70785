// Nodes, with their attributes, capacity and health.
#include <fmt/format.h>

#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/sickness.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

int health_of_color(const Policy& policy, std::string_view value) {
  const bool red = equal_ignoring_case(value, "red"), yellow = equal_ignoring_case(value, "yellow");
  if (!red && !yellow && !equal_ignoring_case(value, "green")) return parse_score(value);
  if (policy.health_strategy == "migrate-on-red") return red ? -kInfinity : 0;
  if (policy.health_strategy == "only-green") return red || yellow ? -kInfinity : 0;
  if (red) return parse_score(policy.properties.get("node-health-red"), -kInfinity);
  return parse_score(policy.properties.get(yellow ? "node-health-yellow" : "node-health-green"));
}

int health_of(const Policy& policy, const Node& node) {
  if (policy.health_strategy == "none" || policy.health_strategy == "custom") return 0;
  int sum =
      policy.health_strategy == "progressive" ? parse_score(policy.properties.get("node-health-base")) : 0;
  for (auto at = node.attributes.lower_bound("#health");
       at != node.attributes.end() && at->first.starts_with("#health"); ++at)
    sum = add_scores(sum, health_of_color(policy, at->second));
  return sum;
}

void add_transient_attributes(Reading& reading, pugi::xml_node state, Node& node) {
  std::vector<NvSet> sets = reading.sets(state.child("transient_attributes"), "instance_attributes");
  std::erase_if(sets, [](const NvSet& set) { return set.id.starts_with(cib::kPrivateSet); });
  evaluate_sets(sets, reading.rule_input(), node.attributes, true);
  // A capacity that lasts until reboot replaces the configured one of the same name.
  for (const Amount& amount :
       reading.utilization(reading.values(state.child("transient_attributes"), "utilization"))) {
    std::erase_if(node.capacity, [&](const Amount& configured) { return configured.name == amount.name; });
    node.capacity.push_back(amount);
  }
  if (const pugi::xml_attribute features = state.attribute("crm_feature_set"))
    node.attributes.emplace("#feature-set", features.value());
}

void add_built_in_attributes(const Reading& reading, Node& node) {
  constexpr const char* kKinds[] = {"cluster", "remote", "container"};
  node.attributes["#uname"] = node.name;
  node.attributes["#id"] = node.id;
  node.attributes["#kind"] = kKinds[static_cast<std::size_t>(node.kind)];
  node.attributes["#is_dc"] = node.id == reading.cib.attribute("dc-uuid").value() ? "true" : "false";
  const std::string_view cluster = reading.config.policy.properties.get("cluster-name");
  if (!cluster.empty()) node.attributes["#cluster-name"] = cluster;
  const std::string site(node.attributes.get("site-name", cluster));
  if (!site.empty()) node.attributes.emplace("#site-name", site);
}

}  // namespace

void read_nodes(Reading& reading) {
  for (const pugi::xml_node xml : sorted_children(reading.configuration.child("nodes"), "uname")) {
    if (std::string_view(xml.name()) != "node") continue;
    const std::string id = xml.attribute("id").value(), name = xml.attribute("uname").value();
    const std::string_view type = xml.attribute("type").value();
    if (id.empty() || name.empty()) {
      reading.error(fmt::format("Node '{}{}' is ignored: it needs both id and uname", id, name));
      continue;
    }
    const NodeId node =
        add_node(reading.config, name, id, type == "remote" ? Node::Kind::kRemote : Node::Kind::kCluster);
    if (!node) {
      reading.warning(
          fmt::format("Node entry '{}' is ignored: an earlier one has the name {} too", id, name));
      continue;
    }
    Node& added = reading.config.nodes[node];
    added.listed = true;
    added.votes_only = type == "ping";
    added.attributes = reading.values(xml, "instance_attributes");
    added.capacity = reading.utilization(reading.values(xml, "utilization"));
  }
}

NodeId node_of_state(const Configuration& config, pugi::xml_node state) {
  const std::string_view id = state.attribute("id").value();
  const NodeId named = config.find_node(state.attribute("uname").value());
  if (named && config[named].id == id) return named;
  const auto found = std::ranges::find(config.nodes, id, &Node::id);
  return found == config.nodes.end() ? named : NodeId(static_cast<std::size_t>(found - config.nodes.begin()));
}

void read_node_attributes(Reading& reading) {
  Configuration& config = reading.config;
  for (const pugi::xml_node state : reading.cib.child("status").children("node_state")) {
    if (const NodeId node = node_of_state(config, state))
      add_transient_attributes(reading, state, config.nodes[node]);
    else if (!state.attribute("remote_node"))
      reading.warning(fmt::format("The status of node {} is ignored: it is not in the nodes section",
                                  state.attribute("uname").value()));
  }
  for (Node& node : config.nodes) {
    add_built_in_attributes(reading, node);
    node.health = health_of(config.policy, node);
    node.avoided =
        config.policy.avoid_sick_nodes && cib::Sickness::from(node.attributes.get(cib::kSickAttribute));
  }
}

}  // namespace systole::pengine::engine
