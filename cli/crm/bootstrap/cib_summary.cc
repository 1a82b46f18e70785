#include "cli/crm/bootstrap/cib_summary.h"

#include <sstream>

#include "cli/tool/output.h"
#include "report/status/cluster_view.h"
#include "report/status/resource_tree.h"

namespace systole::crm::bootstrap {

CibSummary summarize_cib(const cib::Document& document, WallTime now) {
  const cli::ClusterView view = cli::view_cluster(document, now);
  CibSummary summary;
  summary.fencing_enabled = view.fencing;
  summary.no_quorum_policy = view.no_quorum_policy;
  for (const cli::NodeView& node : view.nodes) {
    if (node.kind != cli::NodeView::Kind::kMember) continue;
    const bool lost = !node.online && (node.expected_up || node.unclean);
    summary.nodes.push_back(
        {node.name, node.id, node.online && !node.pending, lost, node.resources_running > 0});
  }
  const pugi::xml_node resources = document.section("resources");
  for (const pugi::xpath_node& found : resources.select_nodes(".//primitive[not(ancestor::bundle)]")) {
    const pugi::xml_node primitive = found.node();
    const pugi::xml_attribute base = primitive.attribute("template");
    const pugi::xml_node agent =
        base ? resources.find_child_by_attribute("template", "id", base.value()) : primitive;
    const std::string_view agent_class = agent.attribute("class").value();
    if (agent_class == "stonith") summary.has_fencing_device = true;
    if (agent_class != "systemd" && agent_class != "service" && agent_class != "lsb") continue;
    const bool cloned = !primitive.select_nodes("ancestor::clone | ancestor::master").empty();
    summary.units.push_back({primitive.attribute("id").value(), agent.attribute("type").value(), cloned});
  }
  return summary;
}

Result<RemoteNodeState> remote_node_in(const cib::Document& document, const std::string& name, WallTime now) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
  };
  if (name.empty() || std::isalpha(static_cast<unsigned char>(name[0])) == 0 ||
      !std::ranges::all_of(name, is_plain))
    return fail(Errc::kInvalidArgument,
                "\"{}\" cannot be the name of a resource. Give the node another with --name",
                cli::printable(name));
  const cli::ClusterView view = cli::view_cluster(document, now);
  const auto node = std::ranges::find(view.nodes, name, &cli::NodeView::name);
  const pugi::xml_node resource = document.section("resources").find_node([&](pugi::xml_node each) {
    return each.attribute("id").value() == name;
  });
  const bool known = node != view.nodes.end();
  const bool is_remote = known && node->kind == cli::NodeView::Kind::kRemote;
  if (!is_remote && (resource || known))
    return fail(Errc::kExists, "The name {} is in use. Give the node another with --name", name);
  const auto role = resource.select_node("meta_attributes/nvpair[@name='target-role']/@value").attribute();
  const std::string_view value = role.value();
  const auto parameter = [&](std::string_view wanted, const std::string& otherwise) {
    const auto pairs = cli::effective_pairs(document, resource, "instance_attributes");
    const auto found = std::ranges::find(pairs, wanted, &cli::Found::name);
    return found == pairs.end() ? otherwise : found->value;
  };
  return RemoteNodeState{!resource.empty(), known && node->online, value == "Stopped" || value == "stopped",
                         parameter("server", name), parameter("port", std::to_string(kRemotePort))};
}

std::string connection_resource(const std::string& name, const std::string& server) {
  pugi::xml_document xml;
  const auto add = [](pugi::xml_node parent, const char* tag,
                      std::initializer_list<std::pair<const char*, std::string>> attributes) {
    pugi::xml_node child = parent.append_child(tag);
    for (const auto& [key, value] : attributes) child.append_attribute(key) = value.c_str();
    return child;
  };
  const auto primitive =
      add(xml, "primitive", {{"id", name}, {"class", "ocf"}, {"provider", "pacemaker"}, {"type", "remote"}});
  const std::string set = name + "-instance_attributes";
  const auto parameters = add(primitive, "instance_attributes", {{"id", set}});
  add(parameters, "nvpair", {{"id", set + "-server"}, {"name", "server"}, {"value", server}});
  add(parameters, "nvpair",
      {{"id", set + "-reconnect_interval"}, {"name", "reconnect_interval"}, {"value", "60s"}});
  add(add(primitive, "operations", {}), "op",
      {{"id", name + "-monitor-60s"}, {"name", "monitor"}, {"interval", "60s"}, {"timeout", "20s"}});
  std::ostringstream text;
  xml.print(text);
  return text.str();
}

}  // namespace systole::crm::bootstrap
