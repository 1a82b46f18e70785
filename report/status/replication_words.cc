#include "report/status/replication_words.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "report/format/bytes_text.h"
#include "report/format/output.h"
#include "report/status/cluster_votes.h"

namespace systole::cli {
namespace {

using cib::replication::Obstacle, cib::replication::Report, cib::replication::State;

// " (40% of 1.2 GiB)", or nothing. A total is an estimate, which the work may exceed.
std::string progress_remark(const pengine::DatabaseCopy& copy) {
  if (!copy.report || !copy.has_progress()) return "";
  const Report& report = *copy.report;
  if (report.done == 0 && report.total == 0) return "";
  const auto done = static_cast<double>(report.done), total = static_cast<double>(report.total);
  if (report.done >= report.total) return fmt::format(" ({} so far)", bytes_text(done));
  return fmt::format(" ({}% of {})", static_cast<int>(100 * done / total), bytes_text(total));
}

const char* activity_of(State state) {
  switch (state) {
    case State::kStopped:
      return "is stopped";
    case State::kRecovering:
      return "is replaying its WAL";
    case State::kWaiting:
      return "is waiting";
    case State::kConnecting:
      return "is connecting to the primary";
    case State::kStreaming:
      return "is catching up";
    case State::kRewinding:
      return "is being rewound";
    case State::kCopying:
      return "is taking a copy";
    case State::kPromoting:
      return "is still replaying WAL for its promotion";
    case State::kPrimary:
      break;
  }
  return "runs as a primary";
}

std::string obstacle_of(const Report& report) {
  const std::string nodes = fmt::to_string(fmt::join(report.nodes, ", "));
  switch (report.obstacle) {
    case Obstacle::kNone:
      break;
    case Obstacle::kNoDatabase:
      return "has no database, and neither has any other node";
    case Obstacle::kStale:
      if (report.gone_back || nodes.empty()) return "has less WAL than it had before, as after a restore";
      return "may lack transactions that are on " + nodes;
    case Obstacle::kUnheard:
      return fmt::format("waits for {}, which may have newer data", nodes);
    case Obstacle::kDiverged:
      return "lacks changes that are on " + nodes;
    case Obstacle::kDifferentDatabases:
      return "has another database than " + nodes;
    case Obstacle::kOtherDatabase:
      return fmt::format("has {} in {}",
                         report.system.empty() ? "files that are no database" : "another database",
                         report.directory);
    case Obstacle::kNoAnswer:
      return "does not answer the agent's queries";
    case Obstacle::kUnrecorded:
      return "runs as a primary, although the cluster has not promoted it";
    case Obstacle::kNoConnection:
      return "cannot replicate from the primary";
    case Obstacle::kRepairFailed:
      return report.disputes ? "has acknowledged transactions that the primary lacks"
                             : "could not be rewound or copied";
    case Obstacle::kNoRewind:
      return "would need a whole copy in place of a rewind";
    case Obstacle::kWritesWait:
      return nodes.empty() ? "cannot finish commits" : "holds back writes for " + nodes;
    case Obstacle::kNoReplica:
      return "holds back writes until it has a replica";
    case Obstacle::kDiskHangs:
      return "has a disk that hangs";
    case Obstacle::kDiskFails:
      return "cannot write to its disk";
    case Obstacle::kOutdated:
      return "has stopped reporting its state";
  }
  return "";
}

void add_copy(pugi::xml_node parent, const pengine::ReplicatedDatabase& database,
              const pengine::DatabaseCopy& copy) {
  const pugi::xml_node element = add(parent, "copies");
  set(element, "node", copy.node);
  set(element, "state", copy.state_name());
  set(element, "holder", database.is_in_sync(copy).value_or(false));
  set(element, "promotable", copy.promotable());
  set(element, "obstacle", name_of(copy.obstacle()));
  set(element, "reason", obstacle_text(copy));
  if (copy.lag) set(element, "lag_bytes", static_cast<std::int64_t>(*copy.lag));
  if (copy.replay_lag) set(element, "replay_lag_bytes", static_cast<std::int64_t>(*copy.replay_lag));
  if (!copy.report) return;
  set(element, "kept_count", static_cast<std::int64_t>(copy.report->kept));
  set(element, "dormant", copy.report->dormant);
  set(element, "gone_back", copy.report->gone_back);
  set(element, "unarchived_count", static_cast<std::int64_t>(copy.report->backlog.files));
  set(element, "pending_restart", !copy.checks().pending_restart.empty());
  if (!copy.has_progress()) return;
  set(element, "done_bytes", static_cast<std::int64_t>(copy.report->done));
  if (copy.report->total > 0) set(element, "total_bytes", static_cast<std::int64_t>(copy.report->total));
}

}  // namespace

std::string activity_text(const pengine::DatabaseCopy& copy) {
  if (!copy.report) return copy.online ? "has not reported its state" : "is offline";
  if (copy.report->dormant) return "stays shut down until a node is promoted";
  if (copy.report->by_hand) return "was started by hand, and is not in sync";
  return activity_of(copy.report->state) + progress_remark(copy);
}

std::string obstacle_text(const pengine::DatabaseCopy& copy) {
  if (!copy.report || copy.report->obstacle == Obstacle::kNone) return "";
  const std::string& detail = copy.report->detail;
  return obstacle_of(*copy.report) + (detail.empty() ? "" : " (" + detail + ")");
}

std::string failover_text(const pengine::ReplicatedDatabase& database) {
  switch (database.failover) {
    case pengine::Failover::kPossible:
      return fmt::format("a failover to {} is possible", database.successor);
    case pengine::Failover::kNoPrimary:
      return "there is no primary";
    case pengine::Failover::kNoReplica:
      return "no failover is possible, because no replica is ready";
    case pengine::Failover::kPrevented:
      return fmt::format("no failover is possible, although a replica is ready; see crm whatif {} dies",
                         database.primary);
    case pengine::Failover::kUnknown:
      break;
  }
  return "it is not known whether a failover is possible";
}

std::string copy_summary(const pengine::ReplicatedDatabase& database, const pengine::DatabaseCopy& copy) {
  std::string text = copy.state_name() + progress_remark(copy);
  if (database.record && copy.node != database.primary) {
    const bool async = database.mode() == cib::replication::Mode::kAsync;
    const std::optional<bool> in_sync = database.is_in_sync(copy);
    text += fmt::format(", {}{}",
                        !in_sync   ? "not known to be "
                        : *in_sync ? ""
                                   : "not ",
                        async ? "within max_lag" : "in sync");
  }
  if (copy.lag) text += ", lag " + bytes_text(static_cast<double>(*copy.lag));
  if (const std::uint64_t bytes = copy.replay_lag.value_or(0); bytes > 0)
    text += ", replay lag " + bytes_text(static_cast<double>(bytes));
  if (!copy.report) return text;
  if (copy.report->dormant) text += ", dormant";
  if (copy.report->gone_back) text += ", gone back";
  if (!copy.checks().pending_restart.empty()) text += ", restart pending";
  if (const unsigned files = copy.report->backlog.files; files > 0)
    text += fmt::format(", {} unarchived {}", files, files == 1 ? "file" : "files");
  if (const unsigned kept = copy.report->kept; kept > 0)
    text += fmt::format(", {} kept {}", kept, kept == 1 ? "directory" : "directories");
  return text;
}

void add_replication(pugi::xml_node parent, const pengine::ReplicatedDatabase& database) {
  const pugi::xml_node element = add(parent, "replication");
  set(element, "resource", database.id);
  if (const auto mode = database.mode()) set(element, "mode", name_of(*mode));
  set(element, "primary", database.primary);
  set(element, "writable", database.takes_writes());
  set(element, "failover", failover_name(database.failover));
  set(element, "successor", database.successor);
  set(element, "summary", failover_text(database));
  for (const pengine::DatabaseCopy& copy : database.copies) add_copy(element, database, copy);
}

pengine::ReplicatedDatabases shown_databases(const StatusData& data) {
  const StatusInput& input = *data.input;
  const LocalTime now = local_time(input.now);
  pengine::ReplicatedDatabases databases =
      input.info && input.info->partial_view
          ? pengine::replicated_databases(*input.document, now)
          : pengine::replicated_databases(*input.document, now,
                                          input.info ? present_of(*input.info) : pengine::Present());
  std::erase_if(databases, [&](const pengine::ReplicatedDatabase& database) {
    return find_status(data.view.status.resources, database.id) == nullptr;
  });
  for (pengine::ReplicatedDatabase& database : databases)
    std::erase_if(database.copies,
                  [&](const pengine::DatabaseCopy& copy) { return data.view.node(copy.node) == nullptr; });
  return databases;
}

}  // namespace systole::cli
