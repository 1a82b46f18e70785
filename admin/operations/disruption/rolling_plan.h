// The plan of a rolling restart, which restarts a replicated database's servers one at a time. Pure.
#pragma once

#include "admin/language/words.h"
#include "pengine/analysis/replication_status.h"

namespace systole::crm {

struct RollingPlan {
  std::string database, clone;  // The primitive, and the outermost resource that holds it.
  std::string primary, successor;
  Words replicas;
  bool returns = false;      // The cluster prefers the present primary, and moves the role back afterwards.
  bool writes_wait = false;  // While the only replica is away, because of replication=strict.

  std::string text() const;  // Whole lines.
};

// The database that `resource` is or holds. kUnsupported if there is not exactly one.
Result<pengine::ReplicatedDatabase> database_to_roll(const cib::Document& live, const std::string& resource,
                                                     LocalTime now);
// kInvalidConfig says why it would not work.
Result<RollingPlan> plan_rolling_restart(const cib::Document& live, const std::string& resource,
                                         LocalTime now, const pengine::Present& present);

// These give words that are safe for a terminal, or nothing if all is well.
// Why some server could not be restarted or promoted, with the remedy.
std::string server_fault(const pengine::ReplicatedDatabase& database);
// Why the copy on that node is not a primary that takes writes, or an examined replica that could take over.
std::string unreadiness(const pengine::ReplicatedDatabase& database, const std::string& node);

}  // namespace systole::crm
