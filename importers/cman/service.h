// A <service> or <vm> that has been read, and is yet to be written.
#pragma once

#include "importers/cman/resource_tree.h"

namespace systole::importers {

inline constexpr int kNoFailbackStickiness = 100'000;  // Above the score of any node of a domain.

struct FailoverDomain {
  std::map<std::string, std::int64_t> scores;  // By node.
  bool restricted = false, fails_back = true;
};

struct Service {
  Element element;
  std::string key, id;  // The key is what `depend` names: "service:NAME".
  FlatTree tree;
  FailoverDomain domain = {};        // Without scores if it has none.
  std::set<std::string> nodes = {};  // On which it may run.
  Pairs meta = {};
  unsigned failure_limit = 0;  // At which it leaves a node. 0: it is restarted there every time.
  Pairs utilization = {};      // Of its first resource.
  std::string needs = {};      // The key of another service.

  bool may_meet(const Service& other) const {
    return std::ranges::find_first_of(nodes, other.nodes) != nodes.end();
  }
};

}  // namespace systole::importers
