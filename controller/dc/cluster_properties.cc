#include "controller/dc/cluster_properties.h"

#include "cib/fencing/watchdog_timeout.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"

namespace systole::controller {

const char* const kDcVersion = "2.1.5-systole";

namespace {

cib::Op configuration_op(const pugi::xml_document& change) {
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.xml = cib::to_xml(change.first_child());
  op.allow_create = true;
  op.user = "hacluster";
  op.client = clients::kController;
  return op;
}

pugi::xml_node have_watchdog_pair(const cib::Document& document) {
  return document.section("crm_config")
      .find_child_by_attribute("cluster_property_set", "id", "cib-bootstrap-options")
      .find_child_by_attribute("nvpair", "name", "have-watchdog");
}

}  // namespace

std::optional<cib::Op> have_watchdog_update(const cib::Document& document, bool have_watchdog) {
  const pugi::xml_node known = have_watchdog_pair(document);
  if (!known || known.attribute("value").as_bool() == have_watchdog) return {};
  pugi::xml_document change;
  pugi::xml_node set = change.append_child("cib")
                           .append_child("configuration")
                           .append_child("crm_config")
                           .append_child("cluster_property_set");
  set.append_attribute("id") = "cib-bootstrap-options";
  set.append_copy(known).attribute("value") = have_watchdog;
  return configuration_op(change);
}

std::optional<cib::Op> property_update(const cib::Document& document, const membership::ClusterConfig& config,
                                       bool have_watchdog) {
  pugi::xml_document change;
  pugi::xml_node root = change.append_child("cib");
  // A DC of release 0.3.0 writes the same, so a change of the DC does not change the configuration.
  const std::string features = config.provider == membership::Provider::kRing ? kNodeFeatureSet : "3.16.1";
  if (features != document.root().attribute("crm_feature_set").value())
    root.append_attribute("crm_feature_set") = features.c_str();
  pugi::xml_node set =
      root.append_child("configuration").append_child("crm_config").append_child("cluster_property_set");
  set.append_attribute("id") = "cib-bootstrap-options";
  const pugi::xml_node existing =
      document.section("crm_config")
          .find_child_by_attribute("cluster_property_set", "id", "cib-bootstrap-options");
  have_watchdog |=
      have_watchdog_pair(document).attribute("value").as_bool() && cib::fencing::asks_for_watchdog(document);
  std::vector<std::pair<const char*, std::string>> wanted{{"have-watchdog", have_watchdog ? "true" : "false"},
                                                          {"dc-version", kDcVersion},
                                                          {"cluster-infrastructure", "corosync"}};
  if (!config.totem.cluster_name.empty() && !property(document, "cluster-name")) {
    wanted.emplace_back("cluster-name", config.totem.cluster_name);
  }
  for (const auto& [name, value] : wanted) {
    const pugi::xml_node known = existing.find_child_by_attribute("nvpair", "name", name);
    if (known && value == known.attribute("value").value()) continue;
    pugi::xml_node pair = set.append_child("nvpair");
    const std::string id = std::string("cib-bootstrap-options-") + name;
    pair.append_attribute("id") = known ? known.attribute("id").value() : id.c_str();
    pair.append_attribute("name") = name;
    pair.append_attribute("value") = value.c_str();
  }
  if (!set.first_child() && !root.first_attribute()) return {};
  if (!set.first_child()) root.remove_children();
  return configuration_op(change);
}

Result<void> check_names(const cib::Document& document, const membership::ClusterConfig& config) {
  for (const membership::ConfiguredNode& node : config.nodes) {
    const pugi::xml_node entry =
        document.section("nodes").find_child_by_attribute("node", "id", std::to_string(raw(node.id)).c_str());
    const std::string_view known = entry.attribute("uname").value();
    if (known.empty() || known == node.name ||
        std::ranges::find(node.addresses, node.name) == node.addresses.end())
      continue;
    return fail(
        Errc::kInvalidConfig,
        "corosync.conf line {0}: node {1} has no name there, and the cluster's configuration calls it {2}: "
        "add  name: {2}  to its section",
        node.line, raw(node.id), known);
  }
  return {};
}

std::optional<cib::Op> node_entries(const cib::Document& document, const membership::ClusterConfig& config) {
  pugi::xml_document change;
  pugi::xml_node nodes = change.append_child("cib").append_child("configuration").append_child("nodes");
  const pugi::xml_node known = document.section("nodes");
  // By a node that keeps it, or that corosync.conf does not have.
  const auto taken = [&](const std::string& name) {
    const pugi::xml_node bearer = known.find_child_by_attribute("node", "uname", name.c_str());
    if (!bearer) return false;
    const auto id = parse_number(bearer.attribute("id").value());
    const auto* node =
        id && *id > 0 && *id <= UINT32_MAX ? config.find(NodeId{static_cast<std::uint32_t>(*id)}) : nullptr;
    return node == nullptr || node->name == name;
  };
  for (const membership::ConfiguredNode& node : config.nodes) {
    const std::string id = std::to_string(raw(node.id));
    const pugi::xml_node entry = known.find_child_by_attribute("node", "id", id.c_str());
    if (node.naming == membership::ConfiguredNode::Naming::kUnknown) continue;
    if (node.name == entry.attribute("uname").value() || taken(node.name)) continue;
    pugi::xml_node now = nodes.append_child("node");
    now.append_attribute("id") = id.c_str();
    now.append_attribute("uname") = node.name.c_str();
  }
  if (!nodes.first_child()) return {};
  return configuration_op(change);
}

}  // namespace systole::controller
