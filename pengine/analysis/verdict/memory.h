// Memory: what a running cluster knows of faults that last, and the CIB does not tell or has forgotten.
// A failure expires, and a new attempt replaces it, but the fault ends only when the service works again, or
// when a person stops, deletes or cleans it up. It also holds what the members have found out about
// their readiness (docs/design/standbys.md). Times are Unix seconds.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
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

// What sets a node that could take a configured primitive over apart from the node where it runs.
struct Drift {
  enum class Kind : std::uint8_t {
    kUnexamined,  // Something could not be looked at.
    kDiffers,     // A file has another content, owner or mode.
    kNotReady     // Something is missing or invalid, so a start would fail.
  };
  std::string resource, node;
  Kind kind = Kind::kUnexamined;
  std::string object = {};   // The file, user, agent or unit; may be empty.
  std::string problem = {};  // A clause: "/etc/app.conf is missing".
  std::string remedy = {};
};

// What a database server has said of its replication. `resource` is the configured primitive.
struct ServerCopy {
  enum class State : std::uint8_t {
    kUnknown,  // It has not answered.
    kPrimary,
    kReplicating,
    kSyncing,  // It is loading a whole new copy.
    kBroken    // It is no primary, and does not receive or does not apply the primary's changes.
  };
  std::string resource, node;
  State state = State::kUnknown;
  std::string detail = {};  // Why it is unknown or broken.
  std::optional<std::int64_t> lag_seconds = {}, lag_bytes = {};
  std::int64_t since = 0;  // It has been in this state at least since then.

  bool lacks_changes() const { return state == State::kSyncing || state == State::kBroken; }
};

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
  std::map<std::string, unsigned> examined =
      {};  // By node, the number of resources for which it is a standby.
  std::vector<Drift> drifts = {};
  std::vector<ServerCopy> copies = {};

  const Downtime* find(std::string_view resource) const {
    const auto found = down.find(resource);
    return found == down.end() ? nullptr : &found->second;
  }
  const ServerCopy* find_copy(std::string_view resource, std::string_view node) const {
    for (const ServerCopy& copy : copies)
      if (copy.resource == resource && copy.node == node) return &copy;
    return nullptr;
  }
};

}  // namespace systole::pengine
