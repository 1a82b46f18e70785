// Which resources a node attribute or a cluster property belongs to, by its name. Pure.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cib/document.h"
#include "pengine/observed/named_value.h"

namespace systole::pengine {

// A name that an agent makes by putting the id of its resource between `prefix` and `suffix`.
struct AgentsName {
  std::string_view type, prefix, suffix;
  NamedValue::Place place = NamedValue::Place::kTransient;
  bool for_peers = false;  // The agent also sets it for other nodes.
};
std::span<const AgentsName> agents_names();

class NameOwners {
 public:
  struct Owners {
    std::vector<std::string> ids;  // Of primitives. Empty: the name is no resource's.
    bool exact = false;            // It is their promotion score, or one of agents_names().
  };

  explicit NameOwners(const cib::Document& document);
  // Unless it is exact, a name belongs to the longest id that it begins with and to the longest that it ends
  // with. An id must be set off by one of "-_.:".
  Owners of(std::string_view name) const;
  bool has(std::string_view primitive) const { return types_.contains(primitive); }
  // Whether the name says that its value is secret. A resource's id within it does not say so.
  bool is_secret(std::string_view name) const;

 private:
  std::vector<std::string> exact_owners(std::string_view name) const;

  std::map<std::string, std::string, std::less<>> types_;  // Of the agents, by primitive.
};

}  // namespace systole::pengine
