// Operations that change one part of an object, and keep the rest of it.
#include "admin/edit/attribute_sets.h"
#include "admin/edit/fit.h"
#include "admin/language/attributes.h"
#include "admin/language/kinds.h"
#include "admin/operations/operations.h"
#include "cib/document/aliases.h"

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

Result<void> add(Workspace&, const SetAttributes& request, Change& change) {
  Configuration configuration = change.configuration();
  const bool of_node = request.of == SetAttributes::Of::kNode,
             of_cluster = request.of == SetAttributes::Of::kCluster;
  pugi::xml_node owner = of_node ? configuration.find_node(request.node)
                                 : configuration.make_section(of_cluster ? "crm_config" : "rsc_defaults");
  if (!owner) return fail(Errc::kNotFound, "{}", configuration.missing("node", request.node));
  const char* element = of_node      ? "instance_attributes"
                        : of_cluster ? "cluster_property_set"
                                     : "meta_attributes";
  Ids used = ids_in(configuration.node());
  pugi::xml_node set = plain_set(owner, element);
  if (!set) {
    const std::string id = of_node ? fmt::format("nodes-{}", attr(owner, "id"))
                                   : std::string(default_set_id(of_cluster ? "property" : "rsc_defaults"));
    set = add_child(owner, element, unused_id(id, used));
  }
  for (const auto& [name, value] : request.values) {
    if (value.find(kObscured) != std::string::npos)
      return fail(Errc::kInvalidConfig, "The value of {} has a masked password ({}); type it in", name,
                  kObscured);
    if (name.find_first_of("=$@ \t\r\n") != std::string::npos)
      return fail(Errc::kInvalidConfig, "\"{}\" is not a valid name: it has a blank, =, $ or @", name);
    const auto pairs = cib::pairs_of_option(set, name);
    if (pairs.empty() && !value.empty()) set_nvpair(set, name, value, used);
    for (const pugi::xml_node pair : pairs) {
      if (value.empty())
        set.remove_child(pair);
      else
        set_attr(pair, "value", value);
    }
  }
  if (!set.first_child()) owner.remove_child(set);
  if (name_of(owner) == "rsc_defaults" && !owner.first_child()) configuration.node().remove_child(owner);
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
