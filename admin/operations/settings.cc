// Operations that change one part of an object, and keep the rest of it.
#include "admin/edit/attribute_sets.h"
#include "admin/edit/fit.h"
#include "admin/language/attributes.h"
#include "admin/language/kinds.h"
#include "admin/operations/operations.h"

namespace systole::crm {

Result<void> add(Workspace&, const SetMembers& request, Change& change) {
  Configuration configuration = change.configuration();
  pugi::xml_node group = configuration.find_resource(request.group);
  for (const std::string& id : request.members) {
    if (const pugi::xml_node member = configuration.find_resource(id);
        name_of(group) == "group" && member.parent() == group)
      group.append_move(member);
    else if (auto added = configuration.add_to_group(request.group, id, "", false); !added)
      return added;
  }
  for (const pugi::xml_node member : elements(group)) {
    if (request.append || !is_resource(member) || std::ranges::count(request.members, object_id(member)) > 0)
      continue;
    if (auto removed = configuration.remove_from_group(request.group, object_id(member)); !removed)
      return removed;
  }
  return {};
}

Result<void> add(Workspace& workspace, const SetAttributes& request, Change& change) {
  using Of = SetAttributes::Of;
  SetValue each{.of = request.of == Of::kNode      ? SetValue::Of::kNode
                      : request.of == Of::kCluster ? SetValue::Of::kCluster
                                                   : SetValue::Of::kResourceDefaults,
                .owner = request.node};
  const auto place = attribute_of(each, change.copy.mine.root());
  if (!place) return fail(place.error());
  for (const auto& [name, value] : request.values) {
    if (value.find(kObscured) != std::string::npos)
      return fail(Errc::kInvalidConfig, "The value of {} has a masked password ({}); type it in", name,
                  kObscured);
    if (name.find_first_of("=$@ \t\r\n") != std::string::npos)
      return fail(Errc::kInvalidConfig, "\"{}\" is not a valid name: it has a blank, =, $ or @", name);
    each.name = name;
    each.value = value.empty() ? std::nullopt : std::optional(value);
    each.set = attr(plain_set(place->owner, place->element), "id");
    if (each.set.empty() && value.empty()) continue;
    if (const auto done = set_value(each, local_time(workspace.context().now()), change); !done)
      return fail(done.error());
  }
  if (request.of == Of::kResourceDefaults && !place->owner.first_child())
    change.configuration().node().remove_child(place->owner);
  return {};
}

Result<void> add(Workspace&, const SetLevels& request, Change& change) {
  Configuration configuration = change.configuration();
  pugi::xml_node topology = configuration.make_section("fencing-topology");
  if (!request.levels.empty() && topology.select_node("fencing-level[not(@target)]") &&
      !topology.find_child_by_attribute("target", request.node.c_str()))
    change.notes.push_back(
        {Note::Severity::kWarning, Note::Kind::kDefinition, request.node,
         fmt::format("Levels that name {0} replace those that {0} may have by a pattern or "
                     "an attribute",
                     request.node)});
  for (const pugi::xml_node level : elements(topology))
    if (attr(level, "target") == request.node) topology.remove_child(level);
  Ids used = ids_in(configuration.node());
  int index = 0;
  for (const Words& devices : request.levels) {
    const pugi::xml_node level = add_child(topology, "fencing-level", unused_id("fencing-level", used));
    set_attr(level, "target", request.node);
    set_attr(level, "index", std::to_string(++index));
    set_attr(level, "devices", join(devices, ","));
  }
  if (!topology.first_child()) configuration.node().remove_child(topology);
  return {};
}

}  // namespace systole::crm
