// ha.cf: nodes, links, timers, ping nodes and fencing devices.
#pragma once

#include "importers/heartbeat/directives.h"

namespace systole::importers {

// What ha.cf means for the groups of haresources.
struct HaPolicy {
  bool fails_back = true;
  bool fences = false;
  std::vector<std::pair<std::string, std::string>> connectivity_rules;  // Name and location rule.
};

inline constexpr int kHeartbeatPreference = 100;
inline constexpr int kHeartbeatStickiness = 200;  // Of each member of a group.

bool is_ha_cf_keyword(std::string_view word);
// Sets the nodes and the membership, and adds the ping and fencing resources.
HaPolicy translate_ha_cf(Translation& translation, const std::vector<Directive>& directives);

}  // namespace systole::importers
