#include "daemon/nodes/node_names.h"

#include <algorithm>

#include "controller/records/properties.h"

namespace systole::daemon {
namespace {

using membership::ClusterConfig;
using membership::ConfiguredNode;
using membership::same_node_name;
using Naming = ConfiguredNode::Naming;

std::string entered_name(const cib::Document& document, NodeId id) {
  return document.section("nodes")
      .find_child_by_attribute("node", "id", std::to_string(raw(id)).c_str())
      .attribute("uname")
      .value();
}

// Before its join, a node's state has the DC's guess.
std::string joined_name(const cib::Document& document, NodeId id) {
  const pugi::xml_node state = controller::node_state(document, id);
  return std::string_view(state.attribute("join").value()) == "member" ? state.attribute("uname").value()
                                                                       : "";
}

bool is_own_address(const ConfiguredNode& node, const std::string& name) {
  return !name.empty() && std::ranges::count(node.addresses, name) > 0;
}

bool is_free(const ClusterConfig& config, const ConfiguredNode& node, const std::string& name) {
  const ConfiguredNode* bearer = config.find(name);
  return !name.empty() && (bearer == nullptr || bearer->id == node.id);
}

void learn(ConfiguredNode& node, const std::string& name) {
  node.name = name;
  node.naming = Naming::kLearned;
}

}  // namespace

bool has_unnamed_nodes(const ClusterConfig& config) {
  return std::ranges::any_of(config.nodes,
                             [](const ConfiguredNode& node) { return node.naming != Naming::kGiven; });
}

void name_at_start(ClusterConfig& config, NodeId self, const std::string& host, const cib::Document& stored) {
  ConfiguredNode& own = *std::ranges::find(config.nodes, self, &ConfiguredNode::id);
  if (own.naming == Naming::kUnknown) {
    const std::string entered = entered_name(stored, self);
    const bool usable =
        !same_node_name(host.substr(0, host.find('.')), "localhost") && is_free(config, own, host);
    const bool keeps = is_own_address(own, entered) || (usable && same_node_name(entered, host));
    learn(own, keeps ? entered : usable ? host : own.name);
  }
  for (ConfiguredNode& node : config.nodes) {
    if (node.naming != Naming::kUnknown) continue;
    if (const std::string name = entered_name(stored, node.id); is_free(config, node, name))
      learn(node, name);
  }
}

std::map<NodeId, std::string> new_names(const ClusterConfig& config, NodeId self,
                                        const cib::Document& document) {
  std::map<NodeId, std::string> names;
  for (const ConfiguredNode& node : config.nodes) {
    if (node.id == self || node.naming == Naming::kGiven) continue;
    std::string name = joined_name(document, node.id);
    if (name.empty() && node.naming == Naming::kUnknown) name = entered_name(document, node.id);
    const bool is_new = name != node.name || node.naming == Naming::kUnknown;
    const auto is_taken = [&](const auto& other) { return same_node_name(other.second, name); };
    if (is_new && is_free(config, node, name) && std::ranges::none_of(names, is_taken))
      names.emplace(node.id, name);
  }
  return names;
}

std::string name_conflict(const ClusterConfig& config, NodeId self, const cib::Document& document) {
  const ConfiguredNode& own = *config.find(self);
  if (own.naming == Naming::kGiven) return "";
  if (const std::string entered = entered_name(document, self);
      entered != own.name && is_own_address(own, entered))
    return fmt::format("The cluster calls this node {}, not {}; it takes that name at its next start",
                       entered, own.name);
  for (const ConfiguredNode& node : config.nodes) {
    const bool first = node.id < self || joined_name(document, self).empty();
    if (node.id != self && first && same_node_name(joined_name(document, node.id), own.name)) {
      return fmt::format(
          "The node with id {} is called {} too; give each host its own name, or write names in "
          "corosync.conf",
          raw(node.id), own.name);
    }
  }
  return "";
}

void keep_names(const ClusterConfig& running, ClusterConfig& next) {
  for (ConfiguredNode& node : next.nodes) {
    const ConfiguredNode* known = running.find(node.id);
    if (node.naming == Naming::kUnknown && known != nullptr && known->naming != Naming::kUnknown)
      learn(node, known->name);
  }
}

}  // namespace systole::daemon
