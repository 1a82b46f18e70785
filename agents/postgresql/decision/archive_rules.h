// What the WAL archive lacks after a change of the primary, and which files may go there. Pure.
#pragma once

#include <string>
#include <string_view>

#include "agents/postgresql/decision/decision.h"

namespace systole::agents::postgresql {

struct Standing;

// Notes in the record of a promotion what the last primary had not archived when this copy last heard of it.
void add_debt(const Mark& mark, Record& promotion);
// Once a database has been archived, what a primary writes without archive_mode is a debt. It is told only
// when a primary archives again, because a person may have given up the archive.
void note_archive_mode(const Situation& at, Record& next);
// Removes from `next` the debts that are paid or dismissed, and tells the others in the report.
void settle_debts(const Standing& standing, Record& next, Report& report);
// A debt only says what the archive may lack. The agent's archiver looks there for the segments of these,
// which nobody is archiving. `own` is this node's report.
std::vector<Record::Debt> debts_to_look_for(const ClusterFacts& cluster, const Report& own);
// The segment that a recovery to `timeline` reads from `lsn` on, where a segment begins.
Position segment_at(std::uint64_t lsn, const Forks& forks, std::uint32_t timeline, std::uint64_t size);
// A restore asks the archive for one history file after the other, and takes the last that it gets for the
// newest timeline. This keeps in `next`, and in the report, the numbers at which it might stop too early.
void settle_gaps(const Situation& at, Record& next, Report& report);
// Those for which the agent's archiver is to archive a file now. `own` is this node's report.
std::set<std::uint32_t> gaps_to_close(const Report& own);
// Whether the archive may have a history file of that name which a person still needs, and which this
// primary cannot reproduce. `forks` are all of the primary's.
bool may_be_another_history(std::uint32_t gap, const Forks& forks, const Record& record);
// After a promotion, PostgreSQL can try to archive the segment in which a former timeline ended, or the
// history file of a skipped one. The archive may have other content under that name, and the archiver then
// fails for ever. No recovery needs such a segment, and the agent sees to the history file.
std::vector<std::string> needless_files(const ServerFacts& server, std::uint64_t segment_size);
// The earlier of what PostgreSQL's archiver and the agent's have yet to archive.
Position first_unarchived(Position by_server, const DataFacts& data);

// Those of the `names` in a stopped server's pg_wal that go into the backlog. `statuses` are in
// archive_status.
std::vector<std::string> unarchived_files(std::vector<std::string> names,
                                          const std::set<std::string>& statuses, const DataFacts& data,
                                          const Mark& mark);

// Where the files of a backlog come from.
struct Origin {
  std::string system;
  std::uint64_t era = 0;
  std::uint64_t segment_size = 0;
  std::uint32_t collected = 0;  // See Backlog::collected.
  bool clean = false;           // That timeline has ended with a clean shutdown.

  bool operator==(const Origin&) const = default;
  std::string text() const;
  static std::optional<Origin> from(std::string_view text);
};

enum class Verdict : std::uint8_t {
  kWait,  // It is not known yet whether the cluster's history includes it.
  kArchive,
  kHold,     // It is not in the primary's history, but a person may still choose this node's.
  kDiscard,  // The cluster's history has left it behind. A repair keeps such WAL aside.
};
// For one file of this node's backlog. `own` is this node's report.
Verdict decide(std::string_view file, const Origin& origin, const ClusterFacts& cluster, const Report& own);

}  // namespace systole::agents::postgresql
