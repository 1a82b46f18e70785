#include "importers/keepalived/views.h"

namespace systole::importers {
namespace {

// Nodes may give the same instance different names, and different instances the same name.
bool is_same_router(const Router& one, const Router& other) {
  if (one.members.empty() || other.members.empty()) return one.name == other.name;
  return std::ranges::any_of(one.members, [&](const NamedPrimitive& member) {
    return member.name.starts_with("ip-") &&
           std::ranges::count(other.members, member.name, &NamedPrimitive::name) > 0;
  });
}

}  // namespace

std::vector<Views> join_views(const std::vector<VrrpConfig>& configs) {
  std::vector<Views> all;
  for (std::size_t file = 0; file < configs.size(); ++file) {
    for (const Router& router : configs[file].routers)
      add_match(all, file, configs.size(), router, is_same_router);
  }
  return all;
}

NamedPrimitive join_versions(Translation& translation, const NodeVersions& versions) {
  const NamedPrimitive& first =
      **std::ranges::find_if(versions, [](const auto& own) { return own.has_value(); });
  NamedPrimitive joined = first;
  Pairs& common = joined.primitive.params = {};
  // A node's own set can replace a value, but not take it away.
  for (const Pairs::Pair& pair : first.primitive.params.all()) {
    const auto lacks = [&](const auto& own) { return own && own->primitive.params.get(pair.first).empty(); };
    if (std::ranges::none_of(versions, lacks)) common.set(pair.first, pair.second);
  }
  for (std::size_t i = 0; i < versions.size(); ++i) {
    if (!versions[i]) continue;
    const NamedPrimitive& version = *versions[i];
    if (version.primitive.monitor != first.primitive.monitor) {
      translation.warn(version.place, "{} is monitored with the interval and timeout of {} on all nodes",
                       shown(first.name), first.place);
    }
    Pairs own;
    for (const auto& [name, value] : version.primitive.params.all()) {
      if (common.get(name) != value) own.set(name, value);
    }
    if (own.all().empty()) continue;
    if (i < translation.nodes().size()) {
      joined.primitive.node_params[translation.nodes()[i].name] = own;
    } else {
      translation.error(version.place, "{} of {} differs between the files; name their nodes with --nodes",
                        own.all()[0].first, shown(first.name));
    }
  }
  return joined;
}

}  // namespace systole::importers
