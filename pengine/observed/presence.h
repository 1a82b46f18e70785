// Presence: what the history of one resource on one node amounts to. A fold over its entries, oldest first.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "pengine/observed/counts.h"
#include "pengine/observed/history.h"
#include "pengine/observed/observed.h"

namespace systole::pengine::engine {

// How far a failure keeps a resource away.
enum class Reach : std::uint8_t { kNowhere, kNode, kCluster };

struct Incident {
  const Entry* entry = nullptr;
  OnFail policy = OnFail::kRestart;
  Reach reach = Reach::kNowhere;
  bool not_installed = false;
};

struct Presence {
  Role role = Role::kUnknown;  // Never kUnpromoted. kUnknown: nothing is known, a probe is needed.
  std::optional<Task> pending;
  bool probing = false, checking = false, in_doubt = false;  // See Activity.
  std::vector<Incident> incidents;      // All failures that have not expired.
  std::optional<std::size_t> unhealed;  // The gravest of them from which it has not recovered.
  Role ceiling = Role::kUnknown;
  bool ignored_failure = false;
  bool owes_recovery = false;  // A monitor has failed, and nothing was done since. Its fail count must stay.
  std::vector<const Entry*> recurring;   // Running, since the last start or stop.
  std::vector<const Entry*> failing;     // Of those, the ones whose last result is an ignored failure.
  std::vector<const Entry*> definitive;  // Starts, promotions and probes that brought it to where it is.

  bool active() const { return role >= Role::kStarted; }
};

// What the fold has to know besides the entries.
struct Setting {
  const Configuration& config;
  ResourceId resource;  // Of an anonymous clone, any instance.
  NodeId node;
  Tally tally;
  bool may_expire = true;    // False: failures stay, however old they are.
  bool stop_blocks = false;  // A failed stop blocks the resource instead of fencing the node.
  bool doomed = false;       // The node is to be fenced whatever this history says.
  bool suspect = false;      // The node has been fenced because this resource or a companion failed to stop.
};

Presence fold(const Setting& setting, std::span<const Entry> entries);

// Whether an entry is a failure, as opposed to any result that tells the resource's state.
bool is_failure(const Entry& entry, bool managed);

// Whether the fail count is too old to count.
bool has_expired(const Configuration& config, ResourceId resource, const Tally& tally);

}  // namespace systole::pengine::engine
