#include "base/text.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "cli/crm/bootstrap/keys/key_rotation.h"
#include "report/status/cluster_view.h"

namespace systole::crm::bootstrap {

std::vector<KeyedNode> keyed_nodes(const cib::Document& document, WallTime now) {
  const cli::ClusterView view = cli::view_cluster(document, now);
  cib::rules::Resolver resolver(document.root(), view.status.now);
  std::vector<KeyedNode> nodes;
  for (const cli::NodeStatus& node : view.status.nodes) {
    if (node.kind == cli::NodeStatus::Kind::kMember) continue;
    const bool guest = node.kind == cli::NodeStatus::Kind::kGuest;
    // A replica's container is not a primitive of the configuration, and neither is a deleted resource.
    const pugi::xml_node resource = cib::find_resource(document, guest ? node.container : node.name);
    KeyedNode& keyed = nodes.emplace_back(KeyedNode{node.name, "", node.online});
    if (std::string_view(resource.name()) != "primitive") continue;
    const auto meta = resolver.meta(resource);
    const auto parameters = resolver.parameters(resource, "");
    keyed.address = guest ? meta.get("remote-addr") : parameters.get("addr", parameters.get("server"));
    if (keyed.address.empty()) keyed.address = node.name;
    keyed.stopped = equal_ignoring_case(meta.get("target-role"), "Stopped");
  }
  return nodes;
}

}  // namespace systole::crm::bootstrap
