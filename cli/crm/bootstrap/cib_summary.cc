#include "cli/crm/bootstrap/cib_summary.h"

#include <sstream>

#include "admin/edit/first_defaults.h"
#include "base/text.h"
#include "cib/rules/resolver.h"
#include "cli/tool/output.h"
#include "report/status/cluster_view.h"
#include "report/status/resource_tree.h"

namespace systole::crm::bootstrap {

CibSummary summarize_cib(const cib::Document& document, WallTime now) {
  const cli::ClusterView view = cli::view_cluster(document, now);
  CibSummary summary;
  summary.fencing_enabled = view.status.properties.fencing;
  summary.no_quorum_policy = view.status.properties.no_quorum_policy;
  for (const cli::NodeStatus& node : view.status.nodes) {
    if (node.kind != cli::NodeStatus::Kind::kMember) continue;
    const bool lost = !node.online && (node.expected_up || node.unclean);
    summary.nodes.push_back(
        {node.name, node.id, node.online && !node.pending, lost, node.resources_running > 0});
  }
  const pugi::xml_node resources = document.section("resources");
  for (const pugi::xpath_node& found : resources.select_nodes(".//primitive[not(ancestor::bundle)]")) {
    const pugi::xml_node primitive = found.node();
    const std::string agent_class = cib::agent_part(document, primitive, "class");
    if (agent_class == "stonith") summary.has_fencing_device = true;
    if (agent_class != "systemd" && agent_class != "service" && agent_class != "lsb") continue;
    const bool cloned = cib::is_clone(cib::top_resource(primitive));
    summary.units.push_back(
        {primitive.attribute("id").value(), cib::agent_part(document, primitive, "type"), cloned});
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
  const auto node = std::ranges::find(view.status.nodes, name, &cli::NodeStatus::name);
  const pugi::xml_node resource = document.section("resources").find_node([&](pugi::xml_node each) {
    return each.attribute("id").value() == name;
  });
  const bool known = node != view.status.nodes.end();
  const bool is_remote = known && node->kind == cli::NodeStatus::Kind::kRemote;
  if (!is_remote && (resource || known))
    return fail(Errc::kExists, "The name {} is in use. Give the node another with --name", name);
  cib::rules::Resolver resolver(document.root(), view.status.now);
  const auto parameters = resolver.parameters(resource, "");
  return RemoteNodeState{!resource.empty(), known && node->online,
                         equal_ignoring_case(resolver.meta(resource).get("target-role"), "Stopped"),
                         std::string(parameters.get("server", name)),
                         std::string(parameters.get("port", std::to_string(kRemotePort)))};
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

// The set has the id that `crm configure rsc_defaults` uses, so that a later value replaces this one.
std::optional<cib::Op> first_defaults_op(const cib::Document& document) {
  if (document.section("resources").first_child() || document.section("rsc_defaults").first_child())
    return {};
  return cib::Op{.kind = cib::Op::Kind::kModify,
                 .section = "rsc_defaults",
                 .xml = fmt::format(R"(<meta_attributes id="rsc-options"><nvpair id="{}" )"
                                    R"(name="resource-stickiness" value="1"/></meta_attributes>)",
                                    kInitialStickiness),
                 .allow_create = true};
}

}  // namespace systole::crm::bootstrap
