#include "admin/edit/unique_values.h"

#include <algorithm>

#include "admin/language/words.h"
#include "admin/language/xml.h"

namespace systole::crm {
namespace {

using GivenValues = std::map<std::string_view, std::string_view>;

// Sets with a rule are left out: two resources may have one value at different times or on different nodes.
GivenValues unconditional_values(const std::vector<pugi::xml_node>& sets) {
  GivenValues values;
  for (const auto set : sets) {
    if (set.child("rule")) continue;
    for (const auto pair : set.children("nvpair"))
      if (!attr(pair, "value").empty()) values.emplace(attr(pair, "name"), attr(pair, "value"));
  }
  return values;
}

// The names of the parameters that must be unique together, by group.
std::map<std::string, Words> unique_groups(const Agent& agent) {
  std::map<std::string, Words> groups;
  for (const AgentParameter& parameter : agent.parameters)
    if (!parameter.unique_group.empty()) groups[parameter.unique_group].push_back(parameter.name);
  return groups;
}

}  // namespace

std::vector<std::string> UniqueValues::add(pugi::xml_node resource, const std::vector<pugi::xml_node>& sets,
                                           const Agent& agent) {
  const GivenValues values = unconditional_values(sets);
  std::vector<std::string> warnings;
  for (const auto& [group, names] : unique_groups(agent)) {
    if (std::ranges::none_of(names, [&](const std::string& name) { return values.contains(name); })) continue;
    Words key = {agent.type,
                 group};  // Without the provider: two providers' IPaddr2 manage one address space.
    for (const std::string& name : names)
      key.emplace_back(values.contains(name) ? values.at(name) : agent.parameter(name)->default_value);
    const auto [owner, first] = owners_.emplace(std::move(key), attr(resource, "id"));
    if (!first)
      warnings.push_back(fmt::format("{}: has the same {} as {}, but each {} resource needs its own",
                                     attr(resource, "id"), join(names, " and "), owner->second, agent.type));
  }
  return warnings;
}

}  // namespace systole::crm
