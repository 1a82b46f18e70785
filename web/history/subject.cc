#include "web/history/subject.h"

#include <algorithm>

#include "admin/changes/change_summary.h"
#include "admin/changes/sides.h"
#include "admin/language/xml.h"
#include "cib/reading/resources.h"

namespace systole::web {
namespace {

std::set<std::string> resources_in(pugi::xml_node resource, const std::string& id) {
  std::set<std::string> ids{id};
  for (const pugi::xml_node member : resource.children())
    if (cib::is_resource(member)) ids.merge(resources_in(member, member.attribute("id").value()));
  return ids;
}

constexpr std::string_view kConstraints = "/cib/configuration/constraints";

// The id of the constraint that a path of a patch leads to or into; empty if there is none.
std::string constraint_at(std::string_view path) {
  const std::size_t open = path.find('\'');
  if (!path.starts_with(kConstraints) || open == std::string_view::npos) return {};
  path.remove_prefix(open + 1);
  return std::string(path.substr(0, path.find('\'')));
}

}  // namespace

Subject::Subject(const cib::Document& configuration, std::string id) : id_(std::move(id)) {
  pugi::xml_node resource = configuration.section("resources").find_node([this](pugi::xml_node element) {
    return cib::is_resource(element) && id_ == element.attribute("id").value();
  });
  own_ = resources_in(resource, id_);
  while (cib::is_resource(resource.parent())) {
    resource = resource.parent();
    containers_.emplace_back(resource.attribute("id").value());
  }
  family_ = resources_in(resource, outermost());
}

bool Subject::includes(const std::string& id) const {
  return own_.contains(id) || std::ranges::contains(containers_, id);
}

bool Subject::names_family(pugi::xml_node tree) const {
  const auto refers = [this](pugi::xml_node element) {
    if (crm::name_of(element) == "resource_ref") return family_.contains(element.attribute("id").value());
    constexpr const char* kReferences[] = {"rsc", "with-rsc", "first", "then"};
    return std::ranges::any_of(
        kReferences, [&](const char* name) { return family_.contains(element.attribute(name).value()); });
  };
  return refers(tree) || !tree.find_node(refers).empty();
}

// Notes the constraints in `holder`, and returns whether one of them is on the family.
bool Subject::learn(pugi::xml_node holder, Constraints& known) const {
  bool any = false;
  for (const pugi::xml_node constraint : holder.children())
    any |= known[constraint.attribute("id").value()] = names_family(constraint);
  return any;
}

// A container is in the path of every change of its members, so it counts only if it is changed itself.
bool Subject::is_changed_by(const std::string& patch) const {
  const auto is_named = [&patch](const std::string& id) {
    return patch.contains('"' + id + '"') || patch.contains('\'' + id + '\'');
  };
  if (std::ranges::any_of(own_, is_named)) return true;
  return std::ranges::any_of(containers_, is_named) &&
         std::ranges::any_of(crm::patched_objects(patch), [this](const crm::PatchedObject& object) {
           return std::ranges::contains(containers_, object.name.substr(object.name.find(':') + 1));
         });
}

// A patch that deletes a constraint has only its id. The entry that has created it tells its resources, or
// else the configuration before the patch does, which is costly to get.
std::vector<bool> Subject::concerning(cli::Session& cluster,
                                      const std::vector<cli::JournalVersion>& entries) const {
  int lookups = 5;
  Constraints known;
  std::vector<bool> found(entries.size());
  for (std::size_t i = entries.size(); i-- > 0;) {
    const cli::JournalVersion& entry = entries[i];
    bool concerns = is_changed_by(entry.patch);
    pugi::xml_document patch;
    if (entry.patch.contains(kConstraints)) patch.load_buffer(entry.patch.data(), entry.patch.size());
    for (const pugi::xml_node change : patch.child("diff").children("change")) {
      const std::string_view path = change.attribute("path").value();
      if (path == kConstraints) concerns |= learn(change, known);
      const std::string id = constraint_at(path);
      if (id.empty()) continue;
      if (!known.contains(id) && lookups-- > 0)
        if (const auto sides = crm::sides_of(cluster, entry.entry, entry.node))
          learn(sides->before.section("constraints"), known);
      concerns |= known[id] |= names_family(change);
    }
    found[i] = concerns;
  }
  return found;
}

}  // namespace systole::web
