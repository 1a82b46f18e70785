// Memory: what a running cluster knows of faults that last, and the CIB does not tell or has forgotten.
// A failure expires, and a new attempt replaces it, but the fault ends only when the service works again, or
// when a person stops, deletes or cleans it up. Times are Unix seconds.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace systole::pengine {

// An action on a resource; or without one, the "fencing" or "unfencing" of the node.
struct NamedAction {
  std::string task, resource, node;
  std::string exit_reason = {};  // Of a failure.
  std::int64_t time = 0;         // When it failed, or when a pending one began.
};
inline constexpr const char* kCheckTask = "health check";

struct Memory {
  struct Downtime {
    std::int64_t since = 0;
    // The starts, promotions and health checks that have failed in it, oldest first; of each, one for a node.
    std::vector<NamedAction> failures = {};
  };
  struct Doubling {
    std::string resource, node, detail;  // `detail` names the other node.
    std::int64_t time = 0;
  };
  std::map<std::string, Downtime, std::less<>> down =
      {};                                      // By configured primitive. Nobody has asked for it.
  std::vector<Doubling> doubled = {};          // What has run twice lately, oldest first.
  std::set<std::string> failed_fencings = {};  // The nodes whose last fencing has failed.

  const Downtime* find(std::string_view resource) const {
    const auto found = down.find(resource);
    return found == down.end() ? nullptr : &found->second;
  }
};

}  // namespace systole::pengine
