#include "admin/state/running.h"

#include <algorithm>

#include "admin/edit/configuration.h"
#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "admin/session/session.h"
#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/document/values.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

using std::string_view;

int number(string_view text, int otherwise) { return leading_number<int>(text, otherwise); }

bool is_online(pugi::xml_node state) {
  const auto in_ccm = attr(state, "in_ccm"), crmd = attr(state, "crmd");
  // Newer feature sets write the moment since when instead of true and online.
  const bool member = !in_ccm.empty() && in_ccm != "false" && in_ccm != "0";
  const bool controller = !crmd.empty() && crmd != "offline" && crmd != "0";
  return member && (controller || attr(state, "remote_node") == "true");
}

pugi::xml_node state_of_node(const cib::Document& document, string_view name) {
  for (const auto state : elements(document.section("status")))
    if (name_of(state) == "node_state" && attr(state, "uname") == name) return state;
  return {};
}

string_view node_attribute(pugi::xml_node node, string_view name) {
  for (const auto set : node.children("instance_attributes"))
    if (const auto pair = find_nvpair(set, name)) return attr(pair, "value");
  return {};
}

void add_own_places(const pengine::ResourceStatus& r, std::vector<Place>& places) {
  for (const auto& node : r.nodes)
    places.push_back({node, r.role == "Promoted", r.pending == "Starting" ? r.pending : ""});
}

// Looked for by id, whatever its instances are called ("web:0").
void add_places(const std::vector<pengine::ResourceStatus>& resources, string_view wanted, bool within,
                std::vector<Place>& places) {
  for (const auto& r : resources) {
    const bool here = within || string_view(r.id).substr(0, r.id.find(':')) == wanted;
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
  int sum = 0;
  for (const auto set : elements(state_of_node(document, node).child("transient_attributes")))
    for (const auto pair : elements(set)) {
      const auto failure = cib::failure_attribute(attr(pair, "name"));
      if (!failure || !failure->is_count || failure->resource != resource) continue;
      const auto value = attr(pair, "value");
      sum += value == "INFINITY" ? 1'000'000 : std::clamp(number(value, 0), 0, 1'000'000);
      sum = std::min(sum, 1'000'000);
    }
  return sum;
}

std::vector<NodeState> node_states(const cib::Document& document) {
  std::vector<NodeState> states;
  const bool maintenance_mode = cib::is_true(cli::property(document, "maintenance-mode"));
  const Configuration configuration(document.root());
  for (const auto node : elements(configuration.section("nodes"))) {
    if (name_of(node) != "node") continue;
    NodeState state{std::string(attr(node, "uname")),
                    std::string(attr(node, "id")),
                    std::string(attr(node, "type")),
                    false,
                    false,
                    false,
                    false};
    const auto status = state_of_node(document, state.name);
    state.online = is_online(status);
    const auto transient = status.child("transient_attributes");
    state.standby =
        cib::is_true(node_attribute(node, "standby")) || cib::is_true(node_attribute(transient, "standby"));
    state.maintenance = cib::is_true(node_attribute(node, "maintenance")) || maintenance_mode;
    state.lost = !state.online && attr(status, "expected") == "member";
    state.unclean = !state.online && attr(status, "join") == "member" && attr(status, "expected") == "member";
    states.push_back(std::move(state));
  }
  if (std::ranges::count(states, "remote", &NodeState::type) == 0) return states;
  // The state of a remote node follows from that of its connection.
  for (const pengine::NodeStatus& node :
       pengine::cluster_status(document, local_time(cli::host_now())).nodes) {
    const auto state = std::ranges::find(states, node.name, &NodeState::name);
    if (state == states.end() || state->type != "remote") continue;
    state->online = node.online;
    state->unclean = node.unclean && !node.online;
    state->lost = node.lost();
  }
  return states;
}

std::set<std::string> unfenced_nodes(const cib::Document& document) {
  std::set<std::string> nodes;
  if (cib::is_true(cli::property(document, "stonith-enabled", "true")))
    for (const NodeState& node : node_states(document))
      if (node.lost) nodes.insert(node.name);
  return nodes;
}

}  // namespace systole::crm
