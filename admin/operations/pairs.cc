#include "admin/operations/pairs.h"

#include "admin/edit/attribute_sets.h"
#include "admin/language/xml.h"
#include "admin/session/document_session.h"
#include "cib/document/aliases.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "cib/tree/marks.h"

namespace systole::crm {
namespace {

bool is_transient(pugi::xml_node owner) { return name_of(owner) == "transient_attributes"; }

pugi::xml_node configuration_of(pugi::xml_node part) {
  return part.root().child("cib").child("configuration");
}

bool is_referred_to(pugi::xml_node part) {
  const std::string_view id = attr(part, "id");
  const auto refers = [id](pugi::xml_node other) { return attr(other, "id-ref") == id; };
  return !id.empty() && !configuration_of(part).find_node(refers).empty();
}

// A user may have the right to change pairs, and not their sets.
bool has_rights_on_pairs(pugi::xml_node acls) {
  const auto names_pairs = [](pugi::xml_node permission) {
    return attr(permission, "xpath").find("nvpair") != std::string_view::npos ||
           attr(permission, "object-type") == "nvpair";
  };
  return !acls.find_node(names_pairs).empty();
}

bool is_written_in(pugi::xml_node owner, const Source& source) {
  return source.set.parent() == owner && source.pair.attribute("id-ref").empty();
}

std::string usual_set_id(const Attribute& attribute) {
  const std::string_view kind = name_of(attribute.owner), id = attr(attribute.owner, "id");
  if (id.empty()) return std::string(default_set_id(kind));
  if (kind != "node" && !is_transient(attribute.owner)) return fmt::format("{}-{}", id, attribute.element);
  return fmt::format("{}-{}{}", kind == "node" ? "nodes" : "status", id,
                     std::string_view(attribute.element) == "utilization" ? "-utilization" : "");
}

std::string free_id(pugi::xml_node owner, const std::string& wanted) {
  return cli::unused_id(is_transient(owner) ? owner : configuration_of(owner), wanted);
}

pugi::xml_node new_set(const Attribute& attribute, const std::string& id) {
  pugi::xml_node owner = attribute.owner;
  // A container's sets go before its members.
  const pugi::xml_node member = owner.find_child(is_resource);
  const pugi::xml_node set = member.empty() ? owner.append_child(attribute.element)
                                            : owner.insert_child_before(attribute.element, member);
  set_attr(set, "id", id);
  return set;
}

pugi::xml_node set_for(const Attribute& attribute, const std::optional<Source>& rival, Sharing sharing) {
  // Another set of the status section may be that of the private attributes.
  if (!attribute.set.empty() || is_transient(attribute.owner)) {
    const std::string id = attribute.set.empty() ? usual_set_id(attribute) : attribute.set;
    const pugi::xml_node named = attribute.owner.find_child_by_attribute(attribute.element, "id", id.c_str());
    return named.empty() ? new_set(attribute, id) : named;
  }
  // An equal score is enough only against a template. Pacemaker decides other ties the other way round.
  const int needed = rival ? rival->score + (rival->of_template ? 0 : 1) : -cib::kInfiniteScore;
  const auto fits = [&](pugi::xml_node set) {
    return name_of(set) == attribute.element && set.child("rule").empty() &&
           set.attribute("id-ref").empty() && cib::parse_score(attr(set, "score")) >= needed &&
           ((sharing == Sharing::kChanged && !rival) || !is_referred_to(set));
  };
  if (const pugi::xml_node usual = plain_set(attribute.owner, attribute.element); fits(usual)) return usual;
  if (const pugi::xml_node other = attribute.owner.find_child(fits)) return other;
  const pugi::xml_node set = new_set(attribute, free_id(attribute.owner, usual_set_id(attribute)));
  if (needed > 0) set_attr(set, "score", std::to_string(std::min(needed, cib::kInfiniteScore)));
  return set;
}

cib::rules::AttributeMap values_in_use(cib::rules::Resolver& resolver, const Attribute& attribute,
                                       const std::string& node, LocalTime now) {
  const std::string_view element = attribute.element;
  if (element == "cluster_property_set") return resolver.properties().all();
  if (is_resource(attribute.owner) && element == "instance_attributes")
    return resolver.own_parameters(attribute.owner, node);
  std::vector<cib::rules::NvSet> sets;
  cib::References references;
  for (const pugi::xml_node holder : {attribute.owner, references.template_of(attribute.owner)})
    cib::rules::parse_sets(holder, element, sets, &references);
  cib::rules::AttributeMap values;
  cib::rules::evaluate_sets(sets, {.now = now}, values);
  return values;
}

}  // namespace

std::vector<Source> sources_of(const Attribute& attribute) {
  cib::References references;
  std::vector<Source> sources;
  const auto names = cib::names_of_option(attribute.element, attribute.name);
  for (const pugi::xml_node holder : {attribute.owner, references.template_of(attribute.owner)})
    for (const pugi::xml_node written : holder.children(attribute.element)) {
      const pugi::xml_node set = references.resolve(written);
      for (const pugi::xml_node pair : set.children("nvpair")) {
        const pugi::xml_node target = references.resolve(pair);
        const std::string name = pair.attribute("name").as_string(target.attribute("name").value());
        if (name.empty() || std::ranges::count(names, name) == 0) continue;
        sources.push_back({set, pair, name, target.attribute("value").value(),
                           cib::parse_score(attr(set, "score")), holder != attribute.owner});
      }
    }
  std::ranges::stable_sort(sources, {}, [&](const Source& source) {
    return std::tuple(std::ranges::find(names, source.name) - names.begin(),
                      attr(source.set, "id") != "cib-bootstrap-options", -source.score);
  });
  return sources;
}

std::optional<Source> main_source(const Attribute& attribute) {
  const std::vector<Source> sources = sources_of(attribute);
  const auto found = std::ranges::find_if(sources, &Source::always);
  return found == sources.end() ? std::nullopt : std::optional(*found);
}

bool is_private(const Attribute& attribute, const Source& source) {
  return is_written_in(attribute.owner, source) && !is_referred_to(source.set) &&
         !is_referred_to(source.pair);
}

std::vector<pugi::xml_node> own_pairs(const Attribute& attribute) {
  std::vector<pugi::xml_node> found;
  for (const pugi::xml_node set : attribute.owner.children(attribute.element)) {
    if (!attribute.set.empty() && attribute.set != attr(set, "id")) continue;
    auto pairs = attribute.name.empty() ? elements(set) : cib::pairs_of_option(set, attribute.name);
    std::erase_if(pairs, [&](pugi::xml_node pair) {
      return name_of(pair) != "nvpair" || !pair.attribute("id-ref").empty() ||
             (!attribute.pair.empty() && attribute.pair != attr(pair, "id"));
    });
    for (const pugi::xml_node pair : pairs)
      if (attribute.name.empty() || attr(pair, "name") == attr(pairs.front(), "name")) found.push_back(pair);
  }
  return found;
}

pugi::xml_node write_pair(const Attribute& attribute, const std::string& value, Sharing sharing) {
  const bool is_chosen = !attribute.set.empty() || !attribute.pair.empty();
  const std::optional<Source> main = is_chosen ? std::nullopt : main_source(attribute);
  pugi::xml_node pair;
  if (const auto own = own_pairs(attribute); is_chosen && !own.empty())
    pair = own.front();
  else if (main && (sharing == Sharing::kSpared ? is_private(attribute, *main)
                                                : is_written_in(attribute.owner, *main)))
    pair = main->pair;
  if (pair.empty()) {
    const pugi::xml_node set = set_for(attribute, main, sharing);
    const std::string name = main ? main->name : attribute.name;
    const std::string id = attribute.pair.empty()
                               ? free_id(attribute.owner, fmt::format("{}-{}", attr(set, "id"), name))
                               : attribute.pair;
    pair = add_child(set, "nvpair", id);
    set_attr(pair, "name", name);
  }
  for (const pugi::xml_node alias : cib::pairs_of_option(pair.parent(), attribute.name))
    if (alias.attribute("id-ref").empty() && (attribute.pair.empty() || alias == pair))
      set_attr(alias, "value", value);
  cib::tree::remove_stale_marks(pair);
  return pair;
}

void remove_pair(pugi::xml_node pair) {
  pugi::xml_node set = pair.parent();
  for (const pugi::xml_node alias : cib::pairs_of_option(set, attr(pair, "name")))
    if (attr(alias, "name") != attr(pair, "name")) set.remove_child(alias);
  set.remove_child(pair);
  if (set.first_child().empty() && !is_referred_to(set) &&
      !has_rights_on_pairs(configuration_of(set).child("acls")))
    set.parent().remove_child(set);
}

std::optional<Override> overriding(const Attribute& attribute, const std::optional<std::string>& value,
                                   LocalTime now) {
  const std::vector<Source> sources = sources_of(attribute);
  if (value == "#default" || std::ranges::all_of(sources, [&](const Source& s) { return s.value == value; }))
    return std::nullopt;
  const pugi::xml_node configuration = configuration_of(attribute.owner);
  cib::rules::Resolver resolver(configuration.parent(), now);
  Words nodes;
  for (const pugi::xml_node node : configuration.child("nodes").children("node"))
    nodes.push_back(object_id(node));
  if (nodes.empty() || std::ranges::all_of(sources, &Source::always)) nodes = {""};
  for (const std::string& node : nodes) {
    const cib::rules::AttributeMap values = values_in_use(resolver, attribute, node, now);
    const auto used = std::ranges::find_if(sources, [&](const Source& source) {
      return values.contains(source.name) && values.get(source.name) == source.value;
    });
    if (used == sources.end() || used->value == value) continue;
    const std::string owner = object_id(attribute.owner);
    return Override{
        *used, fmt::format("{}{} {} from the set {}{}", attribute.name, owner.empty() ? "" : " of " + owner,
                           value ? "gets another value" : "still gets a value", attr(used->set, "id"),
                           used->always() ? "" : ", whose rule holds now")};
  }
  return std::nullopt;
}

}  // namespace systole::crm
