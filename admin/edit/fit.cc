#include "admin/edit/fit.h"

#include <ranges>
#include "admin/edit/follow.h"
#include "admin/edit/redactor.h"
#include "admin/language/xml.h"
#include "base/text.h"

namespace systole::crm {
namespace {

// The values that the element `part` can have in `old`, if its attribute `field` is shown with a mask.
std::set<std::string_view> values_behind(pugi::xml_node part, const char* field, pugi::xml_node old) {
  pugi::xml_document copy;
  Redactor().redact_tree(copy.append_copy(old));
  std::vector<pugi::xml_node> real, shown;
  walk(old, [&](pugi::xml_node each) { real.push_back(each); });
  walk(copy.first_child(), [&](pugi::xml_node each) { shown.push_back(each); });
  const std::string_view masked = attr(part, field);
  std::set<std::string_view> values;
  for (const auto& [each, hidden] : std::views::zip(real, shown))
    if (name_of(each) == name_of(part) && attr(each, "name") == attr(part, "name") &&
        (masked == kObscured || masked == attr(each, field) || masked == attr(hidden, field)))
      values.insert(attr(each, field));
  return values;
}

Result<void> restore_obscured(pugi::xml_node object, pugi::xml_node old) {
  Result<void> result;
  walk(object, [&](pugi::xml_node part) {
    for (const char* field : {"value", "options", "run-command", "description"}) {
      if (!has_mask(attr(part, field))) continue;
      const bool is_prose = std::string_view(field) == "description";
      const std::set<std::string_view> values = values_behind(part, field, old);
      if (values.size() == 1)
        set_attr(part, field, *values.begin());
      else if (!is_prose)
        result = fail(Errc::kInvalidConfig,
                      "{}: the value of {} was hidden ({}) when this text was made; put it in",
                      object_id(object), part.attribute("name").as_string(part.name()), kObscured);
    }
  });
  return result;
}

pugi::xml_node clone_around(pugi::xml_node resource) {
  for (auto parent = resource.parent(); is_resource(parent); parent = parent.parent())
    if (name_of(parent) == "clone" || name_of(parent) == "master") return parent;
  return {};
}

// The scheduler knows the instances of a clone, and ignores a constraint on the resource that they are made
// of.
void name_clones(pugi::xml_node constraint, const IdIndex& ids, Words& warnings) {
  Successors clones;
  const auto note = [&](std::string_view id) {
    if (const auto clone = clone_around(ids.resource(id))) clones.emplace(id, attr(clone, "id"));
  };
  for (const char* name : kRscAttributes) note(attr(constraint, name));
  for (const auto set : constraint.children("resource_set"))
    for (const auto ref : set.children("resource_ref")) note(attr(ref, "id"));
  if (clones.empty()) return;
  pugi::xml_document trial;
  redirect(trial.append_copy(constraint), clones);
  if (is_circular(trial.document_element())) {
    warnings.push_back(describe(constraint) + " has no effect: all of its resources are in one clone");
    return;
  }
  for (const auto& change : redirect(constraint, clones))
    warnings.push_back(change + ", which is inside that clone");
}

void spell_node(pugi::xml_attribute name, const Configuration& configuration) {
  if (!name) return;
  if (const auto node = configuration.find_node(name.value()))
    name.set_value(node.attribute("uname").value());
}

// The shortcuts meta:ID and params:ID are read as if ID were a primitive.
void name_containers(pugi::xml_node role, const IdIndex& ids) {
  constexpr std::string_view kPrefix = "//primitive[@id='";
  for (const auto permission : role.children("acl_permission")) {
    const auto xpath = attr(permission, "xpath");
    if (!xpath.starts_with(kPrefix)) continue;
    const auto rest = xpath.substr(kPrefix.size());
    if (const auto resource = ids.resource(rest.substr(0, rest.find('\''))))
      set_attr(permission, "xpath", fmt::format("//{}[@id='{}", name_of(resource), rest));
  }
}

std::optional<std::pair<std::string, std::string>> name_and_id(std::string_view name,
                                                               const Configuration& configuration,
                                                               const ConfiguredNodes& configured) {
  if (const auto known = configuration.find_node(name))
    return {{object_id(known), std::string(attr(known, "id"))}};
  if (configured)
    for (const auto& [each, id] : *configured)
      if (equal_ignoring_case(each, name)) return {{each, id}};
  return std::nullopt;
}

}  // namespace

bool fit_node(pugi::xml_node node, const Configuration& configuration, const ConfiguredNodes& configured,
              Words& warnings) {
  const std::string name = object_id(node), id(attr(node, "id"));
  if (const auto known = name_and_id(name, configuration, configured)) {
    if (!id.empty() && id != known->second)
      warnings.push_back(fmt::format("node {} has the id {} in this cluster, not {}; it keeps that",
                                     known->first, known->second, id));
    set_attr(node, "uname", known->first);
    set_attr(node, "id", known->second);
    return true;
  }
  if (const auto other = configuration.section("nodes").find_child_by_attribute("node", "id", id.c_str())) {
    warnings.push_back(
        fmt::format("node {} is not in this cluster, where {} has the id {}", name, object_id(other), id));
    return false;
  }
  if (!configured || attr(node, "type") == "remote" || attr(node, "type") == "ping") return true;
  warnings.push_back(
      fmt::format("node {} is not in corosync.conf, and the cluster fences a node that it never sees", name));
  return false;
}

Result<void> fit_object(const Object& object, const Configuration& configuration, const IdIndex& ids,
                        Words& warnings) {
  const auto node = object.node();
  const auto old = name_of(node) == "node"               ? configuration.find_node(object_id(node))
                   : name_of(node) == "fencing-topology" ? configuration.section("fencing-topology")
                                                         : ids.holder(attr(node, "id"));
  if (old && same_definition(node, old)) return {};
  if (object.kind->constraint) name_clones(node, ids, warnings);
  spell_node(node.attribute("node"), configuration);
  for (const auto level : node.children("fencing-level"))
    spell_node(level.attribute("target"), configuration);
  name_containers(node, ids);
  return restore_obscured(node, old);
}

}  // namespace systole::crm
