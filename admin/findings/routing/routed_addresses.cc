#include "admin/findings/routing/routed_addresses.h"

#include <fmt/ranges.h>

#include <map>
#include <set>
#include <utility>

#include "base/text.h"
#include "cib/document/references.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/standby/routes.h"
#include "pengine/config/configuration.h"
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
    const auto found =
        std::ranges::find(families, pengine::routed_family(resolver, primitive), &RoutedFamily::key);
    if (found == families.end()) continue;
    RoutedFamily& family = *found;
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
        if (watches) watcher = top.id;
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

  std::string watcher;  // The clone of ocf:systole:bgp. Empty if there is none.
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
  const bool counts_none = node.attributes.get(family.attribute()) == "0";
  const bool is_unannounced = node.attributes.get("bgp-unannounced").contains(family.key);
  if (counts_none && is_unannounced) {
    findings.push_back(no_route(
        Finding::Grade::kWrong, node.name,
        held.empty()
            ? fmt::format("the BGP sessions of {} announced none of its {} addresses when it last held one",
                          node.name, family.title)
            : fmt::format(
                  "the BGP sessions of {} announced none of its {} addresses, so no client reaches {} there",
                  node.name, family.title, held),
        fmt::format("let its routing daemon export the addresses of the interface routed0; if {0} holds "
                    "none, then run: "
                    "crm_resource --restart -r {1} -N {0}",
                    node.name, places.watcher)));
  } else if (counts_none) {
    findings.push_back(no_route(
        Finding::Grade::kWrong, node.name,
        fmt::format("{} has no BGP session for {}, so {}", node.name, family.title,
                    held.empty() ? "it could not announce " + routed_names(family.resources)
                                 : "no client reaches " + held + " there"),
        fmt::format("look at the router, and at the routing daemon on {}: birdc show protocols, or vtysh -c "
                    "'show bgp summary'",
                    node.name)));
  } else if (!held.empty() && is_unannounced) {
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

bool reads_attribute(pugi::xml_node part, const std::string& attribute, cib::References& references,
                     std::set<pugi::xml_node>& seen) {
  part = references.resolve(part);
  if (!part || !seen.insert(part).second) return false;
  if (attribute == part.attribute("attribute").value() ||
      attribute == part.attribute("score-attribute").value())
    return true;
  for (const pugi::xml_node child : part.children())
    if (reads_attribute(child, attribute, references, seen)) return true;
  return false;
}

// The outermost resources that a location rule on the attribute moves: those that it names, what is colocated
// with them, and what they draw along.
std::set<pengine::engine::ResourceId> moved_by_rules(const cib::Document& document,
                                                     const pengine::engine::Configuration& config,
                                                     const std::string& attribute) {
  cib::References references;
  Names constraints;
  for (const pugi::xml_node location : document.section("constraints").children("rsc_location"))
    if (std::set<pugi::xml_node> seen; reads_attribute(location, attribute, references, seen))
      constraints.insert(location.attribute("id").value());
  std::set<pengine::engine::ResourceId> moved;
  for (const auto& location : config.locations)
    if (constraints.contains(location.id)) moved.insert(config[location.resource].top);
  for (std::size_t known = 0; std::exchange(known, moved.size()) != moved.size();)
    for (const auto& colocation : config.colocations) {
      if (colocation.score < 0 || !colocation.attribute.empty()) continue;
      const auto dependent = config[colocation.dependent].top, primary = config[colocation.primary].top;
      if (moved.contains(primary)) moved.insert(dependent);
      // A clone stays on all its nodes, so only its promoted role can be drawn along.
      const bool follows =
          !config.definition(primary).cloned || colocation.primary_role == pengine::engine::Role::kPromoted;
      if (moved.contains(dependent) && colocation.influence && follows) moved.insert(primary);
    }
  return moved;
}

// One note for each group or single address that no rule takes off a node without a session.
void add_rule_findings(const cib::Document& document, const pengine::engine::Configuration& config,
                       const RoutedFamily& family, Findings& findings) {
  const auto moved = moved_by_rules(document, config, family.attribute());
  std::map<std::string, Names> staying;  // By outermost resource.
  for (const std::string& address : family.moving)
    if (const auto id = config.find_resource(address); id && !moved.contains(config[id].top))
      staying[config[config[id].top].id].insert(address);
  for (const auto& [top, addresses] : staying)
    findings.push_back(no_route(
        Finding::Grade::kNote, *addresses.begin(),
        fmt::format("no location rule for {} reads {}, so {} would stay on a node without a BGP session", top,
                    family.attribute(), routed_names(addresses)),
        fmt::format("crm configure location {0}-{1} {0} rule 10000: {1} gt 0", top, family.attribute())));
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
  if (places.watcher.empty())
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
  const auto config = pengine::engine::read_configuration(document, status.now);
  for (const RoutedFamily& family : families) add_rule_findings(document, config, family, findings);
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
