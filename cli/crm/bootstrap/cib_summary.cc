#include "cli/crm/bootstrap/cib_summary.h"

#include "report/status/cluster_view.h"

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

}  // namespace systole::crm::bootstrap
