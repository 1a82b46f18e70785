#include "pengine/analysis/standby/routes.h"

#include "base/net/address.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"

namespace systole::pengine {

std::string routed_family(cib::rules::Resolver& resolver, pugi::xml_node primitive) {
  if (std::string_view(resolver.definition(primitive).attribute("type").value()) != "IPaddr2") return "";
  const auto given = resolver.parameters(primitive, "");
  const auto address = parse_ip(given.get("ip"));
  if (!address || !cib::is_true(given.get("routed"))) return "";
  return address->v6() ? "ipv6" : "ipv4";
}

std::vector<UnroutedArrival> unrouted_arrivals(const cib::Document& document, LocalTime now,
                                               const Arrivals& arrivals) {
  std::set<std::pair<std::string, std::string>> lacking;  // A node and an attribute.
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    for (const pugi::xml_node values : state.child("transient_attributes").children())
      for (const pugi::xml_node value : values.children())
        if (const std::string_view name = value.attribute("name").value();
            name.starts_with("bgp-") && std::string_view(value.attribute("value").value()) == "0")
          lacking.emplace(state.attribute("uname").value(), name);
  if (lacking.empty()) return {};
  cib::rules::Resolver resolver(document.root(), now);
  std::vector<UnroutedArrival> found;
  for (const Arrival& arrival : arrivals) {
    const pugi::xml_node primitive = cib::find_resource(document, arrival.resource);
    if (!primitive || cib::is_clone(cib::top_resource(primitive))) continue;
    if (const std::string attribute = "bgp-" + routed_family(resolver, primitive);
        lacking.contains({arrival.node, attribute}))
      found.push_back(
          {arrival.resource, arrival.node,
           fmt::format("no client will reach {} on {}, which has no BGP session that announces it ({}=0)",
                       arrival.resource, arrival.node, attribute)});
  }
  return found;
}

}  // namespace systole::pengine
