#include "report/status/cluster_view.h"

#include "cib/document/values.h"
#include "cib/rules/properties.h"
#include "report/status/cluster_view_parts.h"

namespace systole::cli {

const NodeStatus* ClusterView::node(std::string_view name) const {
  const auto at = std::ranges::find(status.nodes, name, &NodeStatus::name);
  return at == status.nodes.end() ? nullptr : &*at;
}

const ResourceStatus* find_status(const std::vector<ResourceStatus>& resources, std::string_view id) {
  for (const ResourceStatus& r : resources) {
    if (r.name() == id || (r.id == id && !r.is_replica())) return &r;
    if (const ResourceStatus* inside = find_status(r.children, id)) return inside;
  }
  return nullptr;
}

ClusterView view_cluster(const cib::Document& document, WallTime now, pengine::Pending pending) {
  ClusterView view;
  view.status = pengine::cluster_status(document, local_time(now), pending);
  const cib::ClusterProperties properties(document.root(), view.status.now);
  view.stack = properties.configured("cluster-infrastructure").value_or("unknown");
  view.dc_version = properties.configured("dc-version").value_or("");
  view.cluster_name = properties.configured("cluster-name").value_or("");
  view.node_count = static_cast<int>(view.status.nodes.size());
  view.quorate = is_true(document.root().attribute("have-quorum").value());
  std::string features;  // Of the first node that says them.
  for (const pengine::NodeStatus& node : view.status.nodes) {
    if (node.is_dc) {
      view.dc = node.name;
      view.dc_id = node.id;
    }
    if (!node.online || node.feature_set.empty()) continue;
    if (features.empty()) features = node.feature_set;
    view.mixed = view.mixed || node.feature_set != features;
  }
  view.failures = read_failures(document, view.status.failures);
  view.history = read_histories(document, view.status);
  return view;
}

}  // namespace systole::cli
