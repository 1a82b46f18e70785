// The state of each database that the agent ocf:systole:PostgreSQL replicates. Status, health, the metrics
// and the console show this. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cib/reading/replication.h"
#include "pengine/analysis/whatif.h"

namespace systole::pengine {

// What one node has of a database.
struct DatabaseCopy {
  std::string node;
  bool online = false;
  bool runs = false;    // The cluster has an instance there that has not failed.
  bool holder = false;  // The record names it.
  std::optional<cib::replication::Report> report = {};  // Never of a node that is not online.
  std::optional<std::uint64_t> lag = {};                // Bytes, as the primary sees it.
  bool outdated = false;  // The report's state may no longer be true. Its obstacle says why.
  bool flushes = false;   // It commits, although one of its disks hangs.
  std::optional<std::uint64_t> replay_lag = {};  // Bytes that it has written and not replayed.
  bool chosen = false;                           // A person has chosen it to be promoted.

  // The report counts only as far as the pulse confirms it.
  void take(cib::replication::Report told, const std::optional<cib::replication::Pulse>& pulse);

  const cib::replication::Checks& checks() const;  // Empty without a report, or with an outdated one.
  bool writes_wait() const;                        // Of a primary, like the next.
  bool takes_writes() const;
  bool is_sick() const;  // Its disk hangs or fails.
  bool is(cib::replication::State state) const { return report && !outdated && report->state == state; }
  cib::replication::Obstacle obstacle() const {
    return report ? report->obstacle : cib::replication::Obstacle::kNone;
  }
  bool promotable() const { return runs && report && report->promotable; }
  bool has_progress() const;       // It is in a state for which the report has `done` and `total`.
  const char* state_name() const;  // The agent's word, "offline" or "unknown".
};

// What would happen if the primary's node died now.
enum class Failover : std::uint8_t {
  kUnknown,  // It was not worked out.
  kPossible,
  kNoPrimary,
  kNoReplica,  // The agent would allow no promotion.
  kPrevented,  // The cluster would not promote, because of quorum, fencing or its configuration.
};
const char* failover_name(Failover failover);  // "no-replica"

struct ReplicatedDatabase {
  std::string id;                                       // Of the primitive.
  std::optional<cib::replication::Record> record = {};  // The newest in the CIB and in the reports.
  std::vector<DatabaseCopy> copies = {};                // By the name of the node.
  std::string primary = {};                             // The node that the cluster has promoted.
  Failover failover = Failover::kUnknown;
  std::string successor = {};       // Of Failover::kPossible, like the next two.
  bool strands_dependent = false;   // A resource that runs with the database could not follow it there.
  bool fences_failed_stop = false;  // If the primary cannot be stopped, its node is fenced.
  std::string clone = {};           // The outermost resource that holds it.

  const DatabaseCopy* find(std::string_view node) const;
  std::optional<cib::replication::Mode> mode() const;  // The primary's, or else that of any that runs.
  bool writes_wait() const;                            // The primary cannot finish a commit.
  bool takes_writes() const;
  // Whether the copy has every acknowledged transaction. Nothing: an absent node may know better than the
  // record.
  std::optional<bool> is_in_sync(const DatabaseCopy& copy) const;
};
using ReplicatedDatabases = std::vector<ReplicatedDatabase>;

// These are quick if no resource has that agent. The second also works out `failover`, for which it runs the
// scheduler a few times for each node that has a primary.
ReplicatedDatabases replicated_databases(const cib::Document& document, LocalTime now);
ReplicatedDatabases replicated_databases(const cib::Document& document, LocalTime now,
                                         const Present& present);

}  // namespace systole::pengine
