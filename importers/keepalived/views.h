// Each node has its own keepalived.conf, and the cluster has one configuration. This finds what belongs
// together in the files, and makes one resource of it.
#pragma once

#include "importers/keepalived/vrrp.h"

namespace systole::importers {

// One thing as each file has it. Null: that file lacks it. At least one has it.
template <typename Part>
using InEachFile = std::vector<const Part*>;
using Views = InEachFile<Router>;

template <typename Part>
const Part& first_of(const InEachFile<Part>& each) {
  return **std::ranges::find_if(each, [](const Part* own) { return own != nullptr; });
}

// Puts `part` of the file `file` beside the first one of another file that `is_same` accepts.
template <typename Part>
void add_match(std::vector<InEachFile<Part>>& all, std::size_t file, std::size_t files, const Part& part,
               const auto& is_same) {
  auto known = std::ranges::find_if(all, [&](const InEachFile<Part>& each) {
    return each[file] == nullptr && is_same(first_of(each), part);
  });
  if (known == all.end()) known = all.emplace(all.end(), files);
  (*known)[file] = &part;
}

std::vector<Views> join_views(const std::vector<VrrpConfig>& configs);

// The entries of a router's `list`. Those with the same `key` belong together.
template <typename Part>
std::vector<InEachFile<Part>> match_parts(const Views& views, std::vector<Part> Router::* list,
                                          const auto& key) {
  const auto is_same = [&](const Part& one, const Part& other) {
    return std::invoke(key, one) == std::invoke(key, other);
  };
  std::vector<InEachFile<Part>> all;
  for (std::size_t file = 0; file < views.size(); ++file) {
    if (views[file] == nullptr) continue;
    for (const Part& part : views[file]->*list) add_match(all, file, views.size(), part, is_same);
  }
  return all;
}

// A resource as each node needs it, in the order of the nodes. Nothing: it does not matter there.
using NodeVersions = std::vector<std::optional<NamedPrimitive>>;

// One resource that has each node's parameters on that node. A node without a version gets the first one's
// values of the parameters that all versions have.
NamedPrimitive join_versions(Translation& translation, const NodeVersions& versions);

}  // namespace systole::importers
