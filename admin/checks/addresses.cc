#include "admin/checks/addresses.h"

#include "admin/language/xml.h"
#include "admin/state/directors.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"

namespace systole::crm {
namespace {

using cib::rules::Resolver;

std::vector<pugi::xml_node> primitives_of_type(const cib::Document& document, Resolver& resolver,
                                               std::string_view type) {
  std::vector<pugi::xml_node> found;
  walk(document.section("resources"), [&](pugi::xml_node node) {
    if (name_of(node) == "primitive" && attr(resolver.definition(node), "type") == type)
      found.push_back(node);
  });
  return found;
}

pugi::xml_node clone_around(pugi::xml_node primitive) {
  const pugi::xml_node top = name_of(primitive.parent()) == "group" ? primitive.parent() : primitive;
  return name_of(top.parent()) == "clone" ? top.parent() : pugi::xml_node();
}

Note address_warning(pugi::xml_node object, std::string_view text) {
  return {Note::Severity::kWarning, Note::Kind::kAgent, object_id(object),
          fmt::format("{}: {}", object_id(object), text)};
}

// With NAT the real servers do not have the virtual address, so they can answer it. The director itself
// avoids an address that it is told, but not the addresses of a whole network.
bool passes_unchanged(const balancer::VirtualService& service, const Address& address) {
  const auto has_address = [](const balancer::RealServer& server) {
    const balancer::Method method = server.destination.forwarding.method;
    return method == balancer::Method::kDirect || method == balancer::Method::kTunnel;
  };
  const auto is_marked = [&](const balancer::MarkRule& rule) {
    return rule.destination.prefix < address.bits() && contains(rule.destination, address);
  };
  return std::ranges::any_of(service.mark_rules, is_marked) &&
         std::ranges::any_of(service.servers, has_address);
}

Notes sources_of_directors(const cib::Document& document, Resolver& resolver) {
  std::vector<std::pair<pugi::xml_node, Address>> sources;
  for (const pugi::xml_node primitive : primitives_of_type(document, resolver, "IPaddr2")) {
    const auto parameters = resolver.parameters(primitive, "");
    const auto address = balancer::parse_address(parameters.get("ip"));
    const bool has_label = cib::is_true(parameters.get("lvs_ipv6_addrlabel"));
    if (address && address->family == Family::kIpv6 && parameters.get("preferred_lft").empty() && !has_label)
      sources.emplace_back(primitive, *address);
  }
  if (sources.empty()) return {};
  Notes notes;
  const auto directors = director_resources(Configuration(document.root()), {});
  for (const DirectorResource& director : directors.value_or(std::vector<DirectorResource>())) {
    const balancer::Config config = director.config().value_or(balancer::Config());
    for (const auto& source : sources)
      if (std::ranges::any_of(config.services,
                              [&](const auto& each) { return passes_unchanged(each, source.second); }))
        notes.push_back(address_warning(
            source.first,
            fmt::format("the director {} may send its checks from this address, which the real servers take "
                        "for their own; set preferred_lft=0",
                        director.id)));
  }
  return notes;
}

Notes lone_real_servers(const cib::Document& document, Resolver& resolver) {
  Notes notes;
  for (const pugi::xml_node primitive : primitives_of_type(document, resolver, "LVSRealServer")) {
    const pugi::xml_node clone = clone_around(primitive);
    const auto is_service = [&](pugi::xml_node node) {
      return name_of(node) == "primitive" && attr(resolver.definition(node), "type") != "LVSRealServer";
    };
    const auto ties_it = [&](pugi::xml_node constraint) {
      return name_of(constraint) != "rsc_location" && refers_to(constraint, object_id(clone));
    };
    if (!clone || clone.find_node(is_service) || document.section("constraints").find_child(ties_it))
      continue;
    const Note note = address_warning(clone,
                                      "a node in standby would pass the directors' checks and drop its "
                                      "clients' packets; put the server into "
                                      "a group after LVSRealServer, or start LVSRealServer at boot");
    if (std::ranges::count(notes, note) == 0) notes.push_back(note);
  }
  return notes;
}

// By the clone's id. Without clone-max, there are as many shares as nodes.
std::map<std::string, std::string> shares_of_addresses(const cib::Document& document) {
  Resolver resolver = Resolver::without_rules(document.root());
  std::map<std::string, std::string> shares;
  for (const pugi::xml_node primitive : primitives_of_type(document, resolver, "IPaddr2")) {
    const pugi::xml_node clone = clone_around(primitive);
    if (!clone || cib::is_true(resolver.parameters(primitive, "").get("unique_clone_address"))) continue;
    const auto meta = resolver.meta(clone);
    if (!cib::is_true(meta.get("globally-unique")) || meta.get("target-role") == "Stopped") continue;
    const auto nodes = document.section("nodes").children("node");
    shares[object_id(clone)] = meta.get("clone-max").empty()
                                   ? std::to_string(std::distance(nodes.begin(), nodes.end()))
                                   : std::string(meta.get("clone-max"));
  }
  return shares;
}

}  // namespace

Notes balancing_mistakes(const cib::Document& document) {
  Resolver resolver = Resolver::without_rules(document.root());
  Notes notes = sources_of_directors(document, resolver);
  append(notes, lone_real_servers(document, resolver));
  return notes;
}

Notes redivided_addresses(const cib::Document& before, const cib::Document& after) {
  const auto shares = shares_of_addresses(after);
  if (shares.empty()) return {};
  Notes notes;
  for (const auto& [clone, earlier] : shares_of_addresses(before)) {
    if (!shares.contains(clone) || shares.at(clone) == earlier) continue;
    notes.push_back(
        {Note::Severity::kWarning, Note::Kind::kAgent, clone,
         fmt::format("{0}: its running instances go on dividing the traffic by {1}, and some clients "
                     "are not served until you run `crm resource restart {0}`",
                     clone, earlier)});
  }
  return notes;
}

}  // namespace systole::crm
