#include "web/metrics/replication_metrics.h"

#include "report/status/server_copies.h"

namespace systole::web {
namespace {

void collect_copies(Exposition& out, const pengine::ReplicatedDatabases& databases) {
  Metric& info =
      out.gauge("systole_replication_copy_info", "Always 1; the labels hold the state of a node's copy.");
  Metric& holder = out.gauge("systole_replication_holder", "1 if the copy is known to be in sync.");
  Metric& lag =
      out.gauge("systole_replication_lag_bytes", "The WAL that the replica has not written to its disk.");
  Metric& replay_lag = out.gauge("systole_replication_replay_lag_bytes",
                                 "The WAL that the replica has written but not replayed.");
  Metric& done = out.gauge("systole_replication_progress_bytes",
                           "The part of a recovery, rewind, copy or promotion that is done.");
  Metric& total = out.gauge("systole_replication_progress_expected_bytes", "The expected size of that work.");
  Metric& kept = out.gauge("systole_replication_kept_directories",
                           "The directories with data that a repair has put aside.");
  Metric& pending = out.gauge("systole_replication_pending_restart",
                              "1 if a changed setting needs a restart of the server.");
  Metric& dormant = out.gauge("systole_replication_dormant",
                              "1 if a former primary stays shut down until a node is promoted.");
  Metric& gone_back =
      out.gauge("systole_replication_gone_back", "1 if the copy has less WAL than it had before.");
  Metric& unarchived = out.gauge("systole_replication_unarchived_files",
                                 "The WAL files that a former primary has yet to archive.");
  for (const pengine::ReplicatedDatabase& database : databases) {
    for (const pengine::DatabaseCopy& copy : database.copies) {
      const Metric::Labels labels{{"node", copy.node}, {"resource", database.id}};
      info.add({{"node", copy.node},
                {"obstacle", name_of(copy.obstacle())},
                {"resource", database.id},
                {"state", copy.state_name()}},
               1);
      holder.add_flag(labels, database.is_in_sync(copy).value_or(false));
      if (copy.lag) lag.add(labels, static_cast<double>(*copy.lag));
      if (copy.replay_lag) replay_lag.add(labels, static_cast<double>(*copy.replay_lag));
      if (!copy.report) continue;
      pending.add_flag(labels, !copy.checks().pending_restart.empty());
      dormant.add_flag(labels, copy.report->dormant);
      gone_back.add_flag(labels, copy.report->gone_back);
      unarchived.add(labels, copy.report->backlog.files);
      kept.add(labels, copy.report->kept);
      if (!copy.has_progress()) continue;
      done.add(labels, static_cast<double>(copy.report->done));
      if (copy.report->total > 0) total.add(labels, static_cast<double>(copy.report->total));
    }
  }
}

}  // namespace

void collect_replication(Exposition& out, const pengine::ReplicatedDatabases& databases) {
  Metric& writable =
      out.gauge("systole_replication_writable", "1 if the database has a primary that takes writes.");
  Metric& failover = out.gauge("systole_replication_failover_possible",
                               "1 if a replica would be promoted if the primary's node died now.");
  for (const pengine::ReplicatedDatabase& database : databases) {
    writable.add_flag({{"resource", database.id}}, database.takes_writes());
    failover.add_flag({{"resource", database.id}}, database.failover == pengine::Failover::kPossible);
  }
  collect_copies(out, databases);
}

void collect_server_copies(Exposition& out, const pengine::Memory& memory) {
  Metric& info =
      out.gauge("systole_server_copy_info",
                "Always 1; the labels hold what a MariaDB, MySQL or Redis server says of its replication.");
  Metric& seconds =
      out.gauge("systole_server_copy_lag_seconds", "How far a MariaDB or MySQL replica is behind.");
  Metric& bytes = out.gauge("systole_server_copy_lag_bytes", "How far a Redis replica is behind.");
  for (const pengine::ServerCopy& copy : memory.copies) {
    const Metric::Labels labels{{"node", copy.node}, {"resource", copy.resource}};
    info.add({{"node", copy.node}, {"resource", copy.resource}, {"state", cli::state_name(copy.state)}}, 1);
    if (copy.lag_seconds) seconds.add(labels, static_cast<double>(*copy.lag_seconds));
    if (copy.lag_bytes) bytes.add(labels, static_cast<double>(*copy.lag_bytes));
  }
}

}  // namespace systole::web
