#include "admin/findings/routing/routed_addresses.h"

#include <fmt/ranges.h>

#include <map>
#include <set>

#include "base/net/address.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

using Names = std::set<std::string>;

// The routed addresses of one family.
struct RoutedFamily {
  const char* title;
  std::string key;  // As the agent writes it.
  Names resources = {};
  Names moving = {};  // Those that are in no clone.

  std::string attribute() const { return "bgp-" + key; }
};

std::vector<RoutedFamily> routed_families(const cib::Document& document, LocalTime now) {
  std::vector<RoutedFamily> families{{"IPv4", "ipv4"}, {"IPv6", "ipv6"}};
  cib::rules::Resolver resolver(document.root(), now);
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources"))) {
    if (std::string_view(resolver.definition(primitive).attribute("type").value()) != "IPaddr2") continue;
    const auto parameters = resolver.parameters(primitive, "");
    const auto address = parse_ip(parameters.get("ip"));
    if (!address || !cib::is_true(parameters.get("routed"))) continue;
    RoutedFamily& family = families[address->v6() ? 1 : 0];
    family.resources.insert(primitive.attribute("id").value());
    if (!primitive.select_node("ancestor::clone")) family.moving.insert(primitive.attribute("id").value());
  }
  std::erase_if(families, [](const RoutedFamily& each) { return each.resources.empty(); });
  return families;
}

// What runs where.
struct RoutedPlaces {
  explicit RoutedPlaces(const pengine::ClusterStatus& status) {
    for (const pengine::ResourceStatus& top : status.resources)
      for (const pengine::ResourceStatus* each : top.primitives()) {
        const bool watches = each->agent == "ocf:systole:bgp";
        has_watcher |= watches;
        for (const std::string& node : each->nodes) {
          active[node].emplace(cib::without_instance(each->id));
          // Maintenance ends the monitors, and the attributes keep their last values.
          if (watches) (each->maintenance || status.properties.maintenance ? paused : watched).insert(node);
        }
      }
  }

  bool is_watched(const pengine::NodeStatus& node) const {
    return watched.contains(node.name) && !node.maintenance;
  }
  Names held(const pengine::NodeStatus& node, const RoutedFamily& family) const {
    Names found;
    if (const auto here = active.find(node.name); here != active.end())
      std::ranges::set_intersection(here->second, family.resources, std::inserter(found, found.end()));
    return found;
  }

  bool has_watcher = false;
  Names watched, paused;
  std::map<std::string, Names> active;
};

Finding no_route(Finding::Grade grade, const std::string& object, const std::string& text,
                 const std::string& remedy) {
  return {grade, "routing", printable(text), printable(remedy), Finding::Kind::kNoRoute, object};
}

std::string routed_names(const Names& names) { return fmt::format("{}", fmt::join(names, ", ")); }

void add_node_findings(const pengine::NodeStatus& node, const RoutedFamily& family,
                       const RoutedPlaces& places, Findings& findings) {
  const std::string held = routed_names(places.held(node, family));
  if (node.attributes.get(family.attribute()) == "0") {
    findings.push_back(no_route(
        Finding::Grade::kWrong, node.name,
        fmt::format("{} has no BGP session for {}, so {}", node.name, family.title,
                    held.empty() ? "it could not announce " + routed_names(family.resources)
                                 : "no client reaches " + held + " there"),
        fmt::format("look at the router, and at the routing daemon on {}: birdc show protocols, or vtysh -c "
                    "'show bgp summary'",
                    node.name)));
  } else if (!held.empty() && node.attributes.get("bgp-unannounced").contains(family.key)) {
    findings.push_back(
        no_route(Finding::Grade::kWrong, node.name,
                 fmt::format("{} holds {}, but its BGP sessions do not announce all its {} addresses",
                             node.name, held, family.title),
                 "let its routing daemon export the addresses of the interface routed0"));
  }
}

// Why the attributes of the node say nothing. Empty if that is of no interest.
std::string why_unwatched(const pengine::NodeStatus& node, const std::vector<RoutedFamily>& families,
                          const RoutedPlaces& places) {
  if (places.paused.contains(node.name) || places.watched.contains(node.name)) return "during maintenance";
  if (node.standby) return "while it is in standby";
  const auto holds = [&](const RoutedFamily& each) { return !places.held(node, each).empty(); };
  return std::ranges::any_of(families, holds) ? "because ocf:systole:bgp does not run there" : "";
}

bool is_read_by_rule(const cib::Document& document, const std::string& attribute) {
  return document.section("constraints").find_node([&](pugi::xml_node part) {
    return attribute == part.attribute("attribute").value() ||
           attribute == part.attribute("score-attribute").value();
  });
}

bool awaits_sessions(const pengine::NodeStatus& node, const RoutedFamily& family) {
  return node.attributes.get(family.attribute()).empty();
}

std::string awaited_sessions_text(const pengine::NodeStatus& node) {
  return fmt::format("the BGP sessions of {} are not known yet", node.name);
}

}  // namespace

Findings routed_address_findings(const cib::Document& document, const pengine::ClusterStatus& status) {
  using enum Finding::Grade;
  const std::vector<RoutedFamily> families = routed_families(document, status.now);
  if (families.empty()) return {};
  const RoutedPlaces places(status);
  if (!places.has_watcher)
    return {no_route(kNote, "", "nothing checks that the nodes can announce their routed addresses",
                     "add a clone of ocf:systole:bgp")};
  Findings findings;
  std::map<std::string, std::vector<std::string>> counts;  // By family.
  for (const pengine::NodeStatus& node : status.nodes) {
    if (!node.online) continue;
    if (!places.is_watched(node)) {
      if (const std::string why = why_unwatched(node, families, places); !why.empty())
        findings.push_back(no_route(
            kNote, node.name, fmt::format("the BGP sessions of {} are not checked {}", node.name, why),
            "ask its routing daemon: birdc show protocols, or vtysh -c 'show bgp summary'"));
      continue;
    }
    if (std::ranges::any_of(families, [&](const auto& each) { return awaits_sessions(node, each); })) {
      findings.push_back(
          no_route(kNote, node.name, awaited_sessions_text(node), "wait: that ends by itself"));
      continue;
    }
    for (const RoutedFamily& family : families) {
      add_node_findings(node, family, places, findings);
      if (const std::string_view count = node.attributes.get(family.attribute()); count != "0")
        counts[family.title].push_back(fmt::format("{} on {}", count, node.name));
    }
  }
  for (const auto& [title, nodes] : counts)
    findings.push_back({kGood, "routing",
                        printable(fmt::format("BGP sessions for {}: {}", title, fmt::join(nodes, ", "))),
                        ""});
  for (const RoutedFamily& family : families)
    if (!family.moving.empty() && !is_read_by_rule(document, family.attribute()))
      findings.push_back(
          no_route(kNote, *family.moving.begin(),
                   fmt::format("no location rule reads {}, so {} would stay on a node without a BGP session",
                               family.attribute(), routed_names(family.moving)),
                   fmt::format("crm configure location {0}-routed {0} rule 10000: {1} gt 0",
                               *family.moving.begin(), family.attribute())));
  return findings;
}

Findings unknown_session_objections(const cib::Document& document, LocalTime now) {
  const std::vector<RoutedFamily> families = routed_families(document, now);
  if (families.empty()) return {};
  const pengine::ClusterStatus status = pengine::cluster_status(document, now);
  const RoutedPlaces places(status);
  Findings objections;
  for (const pengine::NodeStatus& node : status.nodes)
    if (node.online && places.is_watched(node) &&
        std::ranges::any_of(families, [&](const auto& each) { return awaits_sessions(node, each); }))
      objections.push_back({Finding::Grade::kNote, "routing", printable(awaited_sessions_text(node)),
                            "wait: that ends by itself", Finding::Kind::kBusy, node.name});
  return objections;
}

}  // namespace systole::cli
