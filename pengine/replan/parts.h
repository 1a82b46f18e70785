// Scope: what of the configuration a plan leaves out, because it is known that nothing has to be done there.
#pragma once

#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "pengine/model.h"

namespace systole::pengine::engine {

// Which parts there are, and what belongs to which.
struct Parts {
  TextTable<int> of_id;    // Of a resource, by every name that it has.
  TextTable<int> rank_of;  // Of a top-level resource: its place in the order of assignment.
  std::vector<int> part_of_rank;
  // Elements of the configuration with the parts that they speak of.
  std::unordered_map<const void*, std::vector<int>> of_element;

  int count = 0;
  int find(std::string_view id) const;  // With or without an instance number; -1: of none.
};

struct Scope {
  const Parts* parts = nullptr;
  std::vector<bool> looked_at;               // By part.
  const std::vector<Turn>* turns = nullptr;  // Of the plan before, by rank.
  // Parts that are left out and would be decided otherwise than before, because other nodes are the emptier
  // ones now.
  std::vector<int>* overturned = nullptr;

  bool leaves_out(pugi::xml_node element) const;
  bool leaves_out(std::string_view id) const;
};

Parts parts_of(Cluster& c);
// Do the ties of this plan stay within the parts?
bool within(const Cluster& c, const Parts& parts);
// Fencing and shutdown, which all parts may wait for, or have to do with, without having to do with each
// other.
bool is_common(const Action* a);

}  // namespace systole::pengine::engine
