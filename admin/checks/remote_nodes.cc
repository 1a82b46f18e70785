#include "admin/checks/remote_nodes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <string>
#include <vector>

#include "admin/changes/patch.h"
#include "admin/language/words.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/rights/reach.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

constexpr unsigned kUsualControlPort = 3121;
constexpr std::size_t kMostTrialConnections = 64;  // In one change. Each takes a thread.

// Zero if it is no port. The check of parameters and the schema object to that.
unsigned control_port_from(std::string_view text) {
  return text.empty() ? kUsualControlPort : number_from<std::uint16_t>(text).value_or(0);
}

// By the node's name. Those that are stopped on purpose are left out.
std::map<std::string, cli::TcpPort> remote_addresses(const cib::Document& document, LocalTime now) {
  cib::rules::Resolver resolver(document.root(), now);
  std::map<std::string, cli::TcpPort> addresses;
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources"))) {
    if (cib::agent_name(document, primitive) != "ocf:pacemaker:remote" ||
        equal_ignoring_case(resolver.meta(primitive).get("target-role"), "Stopped"))
      continue;
    const std::string id(attr(primitive, "id"));
    const cib::rules::AttributeMap parameters = resolver.parameters(primitive, "");
    cli::TcpPort address{id, control_port_from(parameters.get("port"))};
    for (const char* name : {"server", "addr"})
      if (!parameters.get(name).empty()) address.host = parameters.get(name);
    if (address.port != 0) addresses.emplace(id, std::move(address));
  }
  return addresses;
}

struct ControlPort {
  unsigned port = 0;
  bool has_own_address = false;  // Otherwise it is taken on all addresses of the host.
};

std::map<std::string, ControlPort> bundles_ports(const cib::Document& document) {
  std::map<std::string, ControlPort> ports;
  for (const pugi::xml_node bundle : document.section("resources").children("bundle")) {
    const pugi::xml_node network = bundle.child("network");
    const bool has_range = !attr(network, "ip-range-start").empty();
    if (!bundle.child("primitive").empty() && (has_range || !attr(network, "control-port").empty()))
      ports[std::string(attr(bundle, "id"))] = {
          control_port_from(attr(network, "control-port")),
          has_range && bundle.find_child_by_attribute("network", "host").empty()};
  }
  return ports;
}

// Where the constraints let the containers of bundles run.
class BundleHosts {
 public:
  BundleHosts(const cib::Document& document, LocalTime now)
      : config_(pengine::engine::read_configuration(document, now)) {
    const auto reach = pengine::engine::reach_of(config_, document, [](const std::string&) { return true; });
    for (const auto id : config_.roots)
      for (const auto node : config_.nodes.ids())
        if (!config_[id].replicas.empty() &&
            reach.nodes[config_[id].replicas.front().container][node.index()])
          hosts_[config_[id].id].push_back(config_[node].name);
  }

  bool may_run(const std::string& bundle, const std::string& node) {
    return std::ranges::count(hosts_[bundle], node) > 0;
  }

  bool may_meet(const std::string& a, const std::string& b) {
    const auto keeps_apart = [&](const pengine::engine::Colocation& each) {
      return each.score <= -pengine::kInfinity && each.dependent_role == pengine::engine::Role::kUnknown &&
             each.primary_role == pengine::engine::Role::kUnknown &&
             std::minmax(config_[each.dependent].id, config_[each.primary].id) == std::minmax(a, b);
    };
    return std::ranges::none_of(config_.colocations, keeps_apart) &&
           std::ranges::any_of(hosts_[a], [&](const std::string& node) { return may_run(b, node); });
  }

 private:
  pengine::engine::Configuration config_;
  std::map<std::string, Words> hosts_;
};

Notes port_collisions(const cib::Document& document, LocalTime now) {
  const auto bundles = bundles_ports(document);
  if (bundles.empty()) return {};
  const auto remotes = remote_addresses(document, now);
  BundleHosts hosts(document, now);
  Notes notes;
  for (const auto& [id, own] : bundles) {
    Words rivals;
    for (const auto& [other, theirs] : bundles)
      if (other < id && theirs.port == own.port && !(own.has_own_address && theirs.has_own_address) &&
          hosts.may_meet(id, other))
        rivals.push_back(fmt::format("the bundle {}, which may run on the same host", other));
    for (const auto& [node, address] : remotes)
      if (address.port == own.port && hosts.may_run(id, node))
        rivals.push_back(fmt::format("systole-remote on {}, where it may run", node));
    for (const std::string& rival : rivals)
      notes.push_back(
          {Note::Severity::kWarning, Note::Kind::kOption, id,
           fmt::format("{}: its control port {} is also that of {}. A container cannot start while "
                       "its port is taken: set another control-port",
                       id, own.port, rival)});
  }
  return notes;
}

}  // namespace

Notes try_new_remote_nodes(Workspace& workspace, const cib::Document& before, const cib::Document& after) {
  const cli::Context& context = workspace.context();
  if (!context.try_ports || !workspace.live() ||
      same_tree(before.section("resources"), after.section("resources")))
    return {};
  const LocalTime now = local_time(context.now());
  const auto known = remote_addresses(before, now);
  Words names;
  std::vector<cli::TcpPort> addresses;
  for (const auto& [name, address] : remote_addresses(after, now)) {
    if (known.contains(name) && known.at(name) == address) continue;
    names.push_back(name);
    if (addresses.size() < kMostTrialConnections) addresses.push_back(address);
  }
  if (names.empty() || !would_accept(**workspace.session(), before, after)) return {};

  Notes notes;
  const std::vector<Result<void>> answers = context.try_ports(addresses);
  for (std::size_t i = 0; i < answers.size(); ++i)
    if (!answers[i])
      notes.push_back(
          {Note::Severity::kWarning, Note::Kind::kAgent, names[i],
           cli::printable(fmt::format("{}: {}. The cluster fences a remote node that no member can "
                                      "reach: check its address, its firewall and systole-remote",
                                      names[i], answers[i].error().message))});
  if (names.size() > addresses.size())
    notes.push_back(
        {Note::Severity::kWarning, Note::Kind::kAgent, "",
         fmt::format("Only {} of the {} new remote nodes were tried", addresses.size(), names.size())});
  return notes;
}

Words silent_remote_nodes(const cli::Context& context, const cib::Document& document, const Words& names) {
  if (!context.try_ports || names.empty()) return names;
  Words tried, silent = names;
  std::vector<cli::TcpPort> addresses;
  for (const auto& [name, address] : remote_addresses(document, local_time(context.now()))) {
    if (!std::ranges::contains(names, name) || addresses.size() == kMostTrialConnections) continue;
    tried.push_back(name);
    addresses.push_back(address);
  }
  for (const auto& [name, answer] : std::views::zip(tried, context.try_ports(addresses)))
    if (answer) std::erase(silent, name);
  return silent;
}

Notes new_port_collisions(const cib::Document& before, const cib::Document& after, LocalTime now) {
  Notes notes = port_collisions(after, now);
  if (notes.empty()) return notes;
  const Notes known = port_collisions(before, now);
  std::erase_if(notes, [&](const Note& note) { return std::ranges::count(known, note) > 0; });
  return notes;
}

}  // namespace systole::crm
