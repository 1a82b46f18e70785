#include "web/api/resource_form.h"

#include <algorithm>
#include <ranges>

#include "admin/edit/agents.h"
#include "admin/edit/attribute_sets.h"
#include "admin/edit/configuration.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "web/api/configuration_text.h"
#include "web/api/mask.h"

namespace systole::web {
namespace {

constexpr const char *kParameterSet = "instance_attributes", *kMetaSet = "meta_attributes";

// A form shows the plain set of each kind, and of that the pairs with a value of their own.
bool is_form_pair(pugi::xml_node pair) {
  return pair.attribute("name") && pair.attribute("value") && !pair.attribute("id-ref");
}

NamedValues form_values(pugi::xml_node set) {
  NamedValues values;
  for (const pugi::xml_node pair : set.children("nvpair"))
    if (is_form_pair(pair)) values.emplace(crm::attr(pair, "name"), crm::attr(pair, "value"));
  return values;
}

NamedValues operation_values(pugi::xml_node operation) {
  NamedValues values;
  for (const pugi::xml_attribute attribute : operation.attributes())
    values.emplace(attribute.name(), attribute.value());
  values.erase("id");
  return values;
}

bool form_shows_all(pugi::xml_node resource) {
  const auto is_shown = [&](pugi::xml_node part) {
    if (crm::is_resource(part)) return true;
    if (crm::name_of(part) == "operations")
      return !part.attribute("id-ref") &&
             !part.find_node([](pugi::xml_node n) { return crm::name_of(n) == "nvpair"; });
    return (part == crm::plain_set(resource, kParameterSet) || part == crm::plain_set(resource, kMetaSet)) &&
           std::ranges::all_of(crm::elements(part), is_form_pair);
  };
  return !resource.attribute("template") && std::ranges::all_of(crm::elements(resource), is_shown);
}

std::string agent_of(const crm::Configuration& configuration, pugi::xml_node resource) {
  if (resource.attribute("template")) resource = configuration.find(crm::attr(resource, "template"));
  if (!resource.attribute("class")) return {};
  const auto part = [&](const char* name) { return std::string(crm::attr(resource, name)); };
  return crm::Agent{part("class"), part("provider"), part("type")}.name();
}

// The parameters that apply where the resource sets none: its template's, then those of its containers.
Json inherited_parameters(const crm::Configuration& configuration, pugi::xml_node resource) {
  Json inherited = Json::object();
  const auto add = [&](pugi::xml_node owner) {
    for (const auto& [name, value] : form_values(crm::plain_set(owner, kParameterSet)))
      if (!inherited.contains(name)) inherited[name] = {{"value", value}, {"from", crm::attr(owner, "id")}};
  };
  for (; crm::is_resource(resource); resource = resource.parent()) {
    add(configuration.find(crm::attr(resource, "template")));
    if (crm::is_resource(resource.parent())) add(resource.parent());
  }
  return inherited;
}

void fill_set(pugi::xml_node resource, const char* element, const NamedValues& values, crm::Ids& used) {
  pugi::xml_node set = crm::plain_set(resource, element);
  if (!set && values.empty()) return;
  if (!set)
    set = crm::add_child(resource, element,
                         crm::unused_id(fmt::format("{}-{}", crm::attr(resource, "id"), element), used));
  const NamedValues old = form_values(set);
  for (const pugi::xml_node pair : crm::elements(set))
    if (is_form_pair(pair) && !values.contains(pair.attribute("name").value())) set.remove_child(pair);
  for (const auto& [name, value] : values) crm::set_nvpair(set, name, value, used);
  if (!set.first_child() && !old.empty()) resource.remove_child(set);
}

constexpr const char* kReplaces =
    "replaces";  // In an operation of a request: the old one's position, from 0.

// For each given operation, the old one that it is a new form of; null if it is new. Without kReplaces, that
// is the one with the same name and interval, or else the only one of its name that is left.
Result<std::vector<pugi::xml_node>> old_operations(pugi::xml_node operations,
                                                   std::vector<NamedValues> given) {
  std::vector<pugi::xml_node> left = crm::elements(operations), earlier(given.size());
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < given.size(); ++i) {
    if (!given[i].contains(kReplaces)) open.push_back(i);
    if (given[i][kReplaces].empty()) continue;
    const std::size_t position = number_from<std::size_t>(given[i][kReplaces]).value_or(left.size());
    if (position >= left.size() || !left[position])
      return fail(Errc::kInvalidConfig, "Each \"{}\" must be the position of another operation", kReplaces);
    earlier[i] = std::exchange(left[position], {});
  }
  for (const bool by_interval : {true, false})
    for (const std::size_t i : open) {
      const auto fits = [&](pugi::xml_node old) {
        return old && crm::attr(old, "name") == given[i]["name"] &&
               (!by_interval || crm::attr(old, "interval") == given[i]["interval"]);
      };
      const auto is_rival = [&](std::size_t other) {
        return other != i && !earlier[other] && given[other]["name"] == given[i]["name"];
      };
      const auto old = std::ranges::find_if(left, fits);
      if (!earlier[i] && old != left.end() &&
          (by_interval || (std::ranges::count_if(left, fits) == 1 && std::ranges::none_of(open, is_rival))))
        earlier[i] = std::exchange(*old, {});
    }
  return earlier;
}

// By the shell's parser, which supplies defaults and knows which names are an operation's own.
Result<crm::Object> parse_operations(std::string_view id, const std::vector<NamedValues>& operations) {
  crm::Words words = {"primitive", std::string(id), "ocf:any:any"};
  for (const NamedValues& operation : operations) {
    const auto name = operation.find("name");
    if (name == operation.end() || !is_plain_word(name->second))
      return fail(Errc::kInvalidConfig, "Each operation needs a name of one word, such as monitor");
    words.insert(words.end(), {"op", name->second});
    for (const auto& [key, value] : operation) {
      if (!is_plain_word(key) || key.starts_with('@'))
        return fail(Errc::kInvalidConfig, "Operation {}: the name of an attribute must be one word",
                    name->second);
      if (key != "name" && key != kReplaces) words.push_back(fmt::format("{}={}", key, value));
    }
  }
  return crm::parse_object(words);
}

Result<void> fill_operations(pugi::xml_node resource, const std::vector<NamedValues>& operations) {
  const pugi::xml_node old = resource.child("operations");
  if (operations.empty() && !old.child("op")) return {};
  if (crm::name_of(resource) != "primitive" || old.attribute("id-ref"))
    return fail(Errc::kInvalidConfig, "{} cannot have operations of its own", crm::attr(resource, "id"));
  const auto parsed = parse_operations(crm::attr(resource, "id"), operations);
  if (!parsed) return fail(parsed.error());
  const auto olds = old_operations(old, operations);
  if (!olds) return fail(olds.error());
  pugi::xml_node fresh =
      old ? resource.insert_child_after("operations", old) : resource.append_child("operations");
  fresh.append_copy(old.attribute("id"));
  for (auto [given, earlier, values] :
       std::views::zip(crm::elements(parsed->node().child("operations")), *olds, auto(operations))) {
    values.erase(kReplaces);
    if (earlier && operation_values(earlier) == values) {
      fresh.append_copy(earlier);
      continue;
    }
    pugi::xml_node operation = fresh.append_copy(given);
    for (const pugi::xml_node set : earlier.children())
      if (!given.child(set.name())) operation.append_copy(set);
  }
  resource.remove_child(old);
  if (!fresh.first_child() && !fresh.first_attribute()) resource.remove_child(fresh);
  return {};
}

}  // namespace

Result<std::string> edited_definition(const crm::Object& opened, const ResourceFields& fields) {
  pugi::xml_node resource = opened.node();
  crm::Ids used = crm::ids_in(resource);
  if (fields.description) crm::set_attr(resource, "description", *fields.description);
  if (fields.description == "") resource.remove_attribute("description");
  if (fields.parameters) fill_set(resource, kParameterSet, *fields.parameters, used);
  if (fields.meta) fill_set(resource, kMetaSet, *fields.meta, used);
  if (fields.operations)
    if (auto filled = fill_operations(resource, *fields.operations); !filled) return fail(filled.error());
  return crm::format_object(resource, {opened.given_ids});
}

Result<Json> resource_form(const cib::Document& document, const std::string& id,
                           const SecretNames& declared) {
  const cib::Document masked = Mask(declared).masked(document);
  const crm::Configuration configuration(masked.root());
  const pugi::xml_node resource = configuration.find_resource(id);
  if (!resource) return fail(Errc::kNotFound, "{}", configuration.missing("resource", id));
  const auto text = configuration_text(document, crm::describe(resource), declared);
  if (!text) return fail(text.error());
  std::vector<NamedValues> operations;
  for (const pugi::xml_node operation : resource.child("operations").children("op"))
    operations.push_back(operation_values(operation));
  return Json{{"id", id},
              {"kind", crm::name_of(resource) == "master" ? "clone" : resource.name()},
              {"agent", agent_of(configuration, resource)},
              {"parent", crm::attr(resource.parent(), "id")},
              {"template", crm::attr(resource, "template")},
              {"inherited", inherited_parameters(configuration, resource)},
              {"description", crm::attr(resource, "description")},
              {"parameters", form_values(crm::plain_set(resource, kParameterSet))},
              {"meta", form_values(crm::plain_set(resource, kMetaSet))},
              {"operations", operations},
              {"members", member_ids(resource)},
              {"complete", form_shows_all(resource)},
              {"text", text->text},
              {"base", text->base}};
}

ResourceFields ResourceFields::read(Members& members) {
  ResourceFields fields;
  if (members.has("description")) fields.description = members.text("description");
  if (members.has("parameters")) fields.parameters = members.values("parameters");
  if (members.has("meta")) fields.meta = members.values("meta");
  if (members.has("operations")) fields.operations = members.list_of_values("operations");
  return fields;
}

Result<std::string> created_definition(const cib::Document& document, const std::string& id,
                                       const std::string& agent, const ResourceFields& fields) {
  const crm::Configuration configuration(document.root());
  if (const pugi::xml_node taken = crm::IdIndex(configuration.node()).holder(id))
    return fail(Errc::kInvalidConfig, "The id {} is in use, by {}; choose another", id, crm::describe(taken));
  const auto object = crm::parse_object({"primitive", id, agent});
  if (!object) return fail(object.error());
  return edited_definition(*object, fields);
}

std::vector<std::string> member_ids(pugi::xml_node container) {
  crm::Words members;
  for (const pugi::xml_node part : crm::elements(container))
    if (crm::is_resource(part)) members.push_back(crm::object_id(part));
  return members;
}

NamedValues form_values_of(pugi::xml_node owner, const char* element) {
  return form_values(crm::plain_set(owner, element));
}

}  // namespace systole::web
