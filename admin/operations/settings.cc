// Operations that change one part of an object, and keep the rest of it.
#include "admin/edit/attribute_sets.h"
#include "admin/edit/fit.h"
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

Result<void> add(Workspace&, const SetAttributes& request, Change& change) {
  Configuration configuration = change.configuration();
  const bool of_node = request.of == SetAttributes::Of::kNode,
             of_cluster = request.of == SetAttributes::Of::kCluster;
  const pugi::xml_node owner = of_node ? configuration.find_node(request.node)
                                       : configuration.section(of_cluster ? "crm_config" : "rsc_defaults");
  if (of_node && !owner) return fail(Errc::kNotFound, "{}", configuration.missing("node", request.node));
  const char* element = of_node      ? "instance_attributes"
                        : of_cluster ? "cluster_property_set"
                                     : "meta_attributes";
  Words definition{of_cluster ? "property" : "rsc_defaults"};
  for (const auto& [name, value] : request.values) {
    if (value.find(kObscured) != std::string::npos)
      return fail(Errc::kInvalidConfig, "The value of {} has a masked password ({}); type it in", name,
                  kObscured);
    if (name.find_first_of("=$@ \t\r\n") != std::string::npos)
      return fail(Errc::kInvalidConfig, "\"{}\" is not a valid name: it has a blank, =, $ or @", name);
    if (value.empty())
      delete_attribute(owner, element, name);
    else if (of_node)
      set_node_attribute(configuration, owner, element, name, value);
    else
      definition.push_back(fmt::format("{}={}", name, value));
  }
  if (definition.size() == 1) return {};
  return parse_object(definition).and_then([&](const Object& object) {
    return configuration.put(object, Configuration::Put::kUpdate);
  });
}

Result<void> add(Workspace&, const SetLevels& request, Change& change) {
  Configuration configuration = change.configuration();
  pugi::xml_node topology = configuration.make_section("fencing-topology");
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
