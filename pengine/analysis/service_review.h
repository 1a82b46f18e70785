// Which services are down, have no replica that could take over, or fail again and again; and whether that is
// still within the time that the cluster may need. Pure. Times are Unix seconds by the DC's clock; 0:
// unknown.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "pengine/analysis/reasons.h"
#include "pengine/analysis/verdict/memory.h"

namespace systole::pengine {

struct ClusterStatus;

// What the fencer knows and the CIB does not.
struct FencingRecord {
  enum class State : std::uint8_t { kPending, kSucceeded, kFailed };
  std::string node;
  bool unfences = false;
  State state = State::kPending;
  std::int64_t time = 0;  // Of the request while it is pending, and then of its end.
};

// A configured primitive that should run and works nowhere, or that should have a primary and has none.
// An instance does not work while it is starting, is stopping or has failed.
struct Outage {
  enum class State : std::uint8_t {
    kPlanned,     // It is to start or be promoted on `node`, after `action`.
    kProbing,     // The cluster has to learn more before it can plan that.
    kNoScore,     // Only the promotion score of its agent is missing.
    kFailed,      // `action`, its own or one before it, has failed.
    kIgnored,     // `action` fails, and has on-fail=ignore.
    kUnhealthy,   // Its health check, which is `action`, fails wherever it runs.
    kBlocked,     // The cluster leaves it as it is after a failure.
    kUnmanaged,   // The cluster is not allowed to start or promote it.
    kDependent,   // It needs another resource, which is down. Reasons::needs names that.
    kOnPurpose,   // A ticket or a date rule keeps it down, or keeps down what it needs.
    kImpossible,  // The scheduler finds no way. Reasons says why.
  };
  std::string id, group;  // `group`: the outermost resource that holds it; may be empty.
  bool of_primary = false;
  bool connects = false;  // It is the connection to a remote or guest node.
  State state = State::kImpossible;
  bool excused = false;    // It is down on purpose, or `until` has not passed.
  std::int64_t since = 0;  // It has been down at least since then.
  std::int64_t until = 0;
  std::string node = {};
  NamedAction action = {};
  std::string root = {};                   // Of kDependent: the resource at the end of the chain of needs.
  std::optional<NamedAction> behind = {};  // Of kPlanned: a slow action that it has to wait for.
};

// A promotable clone whose only primary could not be replaced.
struct LonePrimary {
  struct Replica {
    std::string node;
    std::optional<int> score = {};  // Of its agent.
    std::string constraint = {};    // That forbids its promotion there.
  };
  std::string id, group, node;
  std::vector<Replica> replicas = {};       // Those that work.
  std::vector<std::string> failed_on = {};  // Usable nodes that failures keep it off.
  std::vector<std::string> unhealthy = {};  // Nodes on which the replica's health check fails.
  int needed_replicas = 0;                  // Its agent chooses no primary among fewer; 0: it has enough.
  bool excused = false;                     // Nothing is broken, or `until` has not passed.
  std::int64_t until = 0;
};

struct CrashLoop {
  NamedAction last;  // Its newest failure.
  std::string group;
  int count = 0;           // The fail count on that node.
  std::int64_t since = 0;  // It has lasted at least since then.
  std::int64_t until = 0;  // It is over then, unless the resource fails again.
};

// It works on more nodes than it may, or has more primaries.
struct Surplus {
  std::string id, group;
  std::vector<std::string> nodes;
  bool of_primary = false;
};

struct ServiceReview {
  std::vector<Outage> outages;  // None while stop-all-resources is set.
  std::vector<LonePrimary> lone_primaries;
  std::vector<CrashLoop> crash_loops;
  std::vector<Surplus> surpluses;
  std::vector<NamedAction> stuck;  // Still pending, although the DC should have declared them failed.
  Reasons reasons;                 // Filled if there are outages.
};

// A quick test. If it is false, the review would find nothing.
bool needs_review(const ClusterStatus& status);
ServiceReview review_services(const cib::Document& document, LocalTime now,
                              const std::vector<FencingRecord>& fencings = {}, const Memory& memory = {});
// Only those. It does not run the scheduler.
std::vector<CrashLoop> crash_loops(const cib::Document& document, LocalTime now);

}  // namespace systole::pengine
