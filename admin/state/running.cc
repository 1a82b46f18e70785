#include "admin/state/running.h"

#include <algorithm>
#include <ranges>

#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "admin/session/session.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

using std::string_view;

void add_own_places(const pengine::ResourceStatus& r, std::vector<Place>& places) {
  for (const auto& [node, verdict] : std::views::zip(r.nodes, r.verdicts))
    places.push_back({node, r.role == pengine::Role::kPromoted,
                      verdict.condition == pengine::Condition::kStarting ? "Starting" : ""});
}

// Looked for by id, whatever its instances are called ("web:0").
void add_places(const std::vector<pengine::ResourceStatus>& resources, string_view wanted, bool within,
                std::vector<Place>& places) {
  for (const auto& r : resources) {
    const bool here = within || cib::without_instance(r.id) == wanted;
    if (r.kind != pengine::ResourceStatus::Kind::kBundle) {
      add_places(r.children, wanted, here, places);
      if (here && r.children.empty()) add_own_places(r, places);
      continue;
    }
    // A bundle runs on the hosts of its containers, and its primitive on its guest nodes.
    for (const auto& replica : r.children)
      here ? add_own_places(replica, places) : add_places(replica.children, wanted, false, places);
  }
}

}  // namespace

std::vector<Place> places_of(const pengine::ClusterStatus& status, string_view resource) {
  std::vector<Place> places;
  add_places(status.resources, resource, false, places);
  for (auto& place : places)
    for (const auto& node : status.nodes)
      if (node.name == place.node && node.unclean && !node.online) place.note = "UNCLEAN";
  // Each node once, with the most that it has.
  std::sort(places.begin(), places.end(), [](const Place& a, const Place& b) {
    return std::tie(a.node, b.promoted, a.note) < std::tie(b.node, a.promoted, b.note);
  });
  const auto same_node = [](const Place& a, const Place& b) { return a.node == b.node; };
  places.erase(std::unique(places.begin(), places.end(), same_node), places.end());
  return places;
}

int fail_count(const cib::Document& document, string_view resource, string_view node) {
  return cli::failure_tallies(document, node)[std::string(resource)].count;
}

std::vector<pengine::NodeStatus> node_states(const cib::Document& document) {
  const auto all = pengine::cluster_status(document, local_time(cli::host_now())).nodes;
  std::vector<pengine::NodeStatus> listed;
  for (const pugi::xml_node entry : document.section("nodes").children("node"))
    if (const auto node = std::ranges::find(all, attr(entry, "uname"), &pengine::NodeStatus::name);
        node != all.end())
      listed.push_back(*node);
  return listed;
}

std::set<std::string> unfenced_nodes(const cib::Document& document) {
  std::set<std::string> nodes;
  if (cib::is_true(cli::property(document, "stonith-enabled", "true")))
    for (const pengine::NodeStatus& node : node_states(document))
      if (node.lost) nodes.insert(node.name);
  return nodes;
}

}  // namespace systole::crm
