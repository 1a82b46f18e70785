// What the agent ocf:systole:PostgreSQL keeps in the CIB: one record of the copies that may be promoted, and
// a report and a pulse from each node. docs/design/postgresql.md explains them. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cib/document.h"

namespace systole::cib::replication {

inline constexpr const char* kAgent = "ocf:systole:PostgreSQL";
inline constexpr const char* kRecordSet = "systole-replication";  // The id of a set of cluster properties.

inline std::string record_property(const std::string& resource) { return resource + "-record"; }
inline std::string report_attribute(const std::string& resource) { return resource + "-report"; }  // Private.
inline std::string pulse_attribute(const std::string& resource) { return resource + "-pulse"; }    // Private.
// A person sets this transient attribute to "true" on the node whose copy is to be promoted.
inline std::string choice_attribute(const std::string& resource) { return resource + "-chosen"; }
// A person sets this transient attribute to "true" on the primary's node to dismiss what the archive lacks.
inline std::string dismissal_attribute(const std::string& resource) { return resource + "-dismiss-holes"; }

// A place in the write-ahead log (WAL).
struct Position {
  std::uint32_t timeline = 0;  // 0: not known.
  std::uint64_t lsn = 0;
  auto operator<=>(const Position&) const = default;
};

// A span in which one instance has watched the cluster without a break. It never resumes once it has ended.
struct Life {
  std::uint64_t incarnation = 0;  // Of the node's daemon.
  std::uint64_t number = 0;       // Grows within an incarnation.
  bool operator==(const Life&) const = default;
};

struct Record {
  struct Version {
    std::uint64_t era = 0;   // The Unix time of the first promotion, or of the last that a person has chosen.
    std::uint64_t term = 0;  // Counts promotions.
    std::uint64_t serial = 0;  // Counts the changes that one primary has made.
    auto operator<=>(const Version&) const = default;
  };
  Version version;
  std::string system;  // PostgreSQL's identifier of the database.
  std::string primary;
  std::uint32_t first_timeline = 0, timeline = 0;  // Of the era, and of the term.
  std::uint64_t floor = 0;                         // Every holder's WAL reaches at least this far.
  // The nodes that have every acknowledged transaction, the primary included. Only they may be promoted.
  std::map<std::string, Life> holders;

  // WAL that a former primary may not have archived.
  struct Debt {
    Position from;               // The start of the first such segment.
    std::uint32_t timeline = 0;  // They reach to the end of this timeline.
    bool operator==(const Debt&) const = default;
  };
  std::map<std::string, Debt> debts;

  // The archive has the history file of each timeline up to `histories`, apart from the `gaps`. The agent of
  // release 0.4.0 drops both, so 0 means that nothing is known.
  std::uint32_t histories = 0;
  std::set<std::uint32_t> gaps;

  bool operator==(const Record&) const = default;
  std::string text() const;
  static std::optional<Record> from(std::string_view text);
};

enum class State : std::uint8_t {
  kStopped,
  kRecovering,  // PostgreSQL starts, or replays its own WAL.
  kWaiting,     // It has nothing to do until there is a primary, or until the obstacle is gone.
  kConnecting,  // It can follow the primary, and does not stream yet.
  kStreaming,
  kRewinding,
  kCopying,
  kPromoting,  // It is the primary, and replays WAL before it takes writes.
  kPrimary,
};

// Why a copy does not get on by itself.
enum class Obstacle : std::uint8_t {
  kNone,
  // While there is no primary:
  kNoDatabase,          // No node has a database.
  kStale,               // This copy may lack transactions. `nodes` have them.
  kUnheard,             // `nodes` may have newer data, and are absent or have no usable copy.
  kDiverged,            // There is no record, and the copies on `nodes` have changes that this one lacks.
  kDifferentDatabases,  // There is no record, and `nodes` have another database.
  // On any node:
  kOtherDatabase,  // The data directory holds something else than the cluster's database, and is left alone.
  kNoAnswer,       // The agent cannot query PostgreSQL: `detail`.
  kUnrecorded,     // PostgreSQL runs as a primary here, but the cluster has not promoted it.
  // On a replica:
  kNoConnection,  // It cannot replicate from the primary: `detail`.
  kRepairFailed,  // A rewind or a copy has failed, and is tried again: `detail`.
  kNoRewind,      // It streams, but would need a whole copy in place of a rewind: `detail`.
  // On the primary:
  // Writes wait for `nodes`, which do not answer. They may still think that they can be promoted, or else
  // `detail` says why no record without them is stored. Without `nodes`, only `detail` tells the cause.
  kWritesWait,
  kNoReplica,  // Writes wait for any replica, because of replication=strict.
  // Readers derive these from the pulse. No report has them.
  kDiskHangs,
  kDiskFails,
  kOutdated,
};

enum class Mode : std::uint8_t { kSync, kStrict, kAsync };

// What the agent finds when it examines a running server through a new login, every few seconds.
struct Checks {
  bool done = false;           // The server has been examined since its start. Otherwise all else is empty.
  std::string login_error;     // The agent cannot open a new session, which a promotion needs.
  std::string refused_reload;  // An error in the configuration, for which PostgreSQL rejects every reload.
  std::string refused_start;   // Another error or an unsuitable setting, for which the next start would fail.
  std::string unloaded_file;   // It has changed since PostgreSQL last read it.
  std::set<std::string> pending_restart;  // Settings whose new value needs a restart.
  // A checksum of each configured setting that should be the same on all nodes, and one for "pg_hba.conf".
  std::map<std::string, std::string> settings;

  // Of a replica: slots that are not the agent's, that nobody uses, and that keep dead rows.
  std::set<std::string> left_slots;
  bool feeds_back = false;  // hot_standby_feedback is on, so those slots hold back vacuum on the primary.
  // The logical slots with the option `failover` that a primary has, or that a replica has synchronized.
  std::set<std::string> failover_slots;

  // Of a primary: why its archiver fails or stands still. It is told until the archiver has caught up.
  std::string archive_error;

  bool operator==(const Checks&) const = default;
};

// WAL that this node has written as a primary, and that PostgreSQL had not archived when it stopped.
struct Backlog {
  unsigned files = 0;     // That the agent has yet to archive.
  std::string first;      // The name of the oldest.
  std::string directory;  // Where they are kept.
  std::string error;      // Of the last attempt.
  // Up to the end of this timeline, all that the node had not archived has gone into the backlog.
  std::uint32_t collected = 0;

  bool operator==(const Backlog&) const = default;
};

struct Report {
  State state = State::kStopped;
  Life life;
  Mode mode = Mode::kSync;
  std::string system;            // Empty: the node has no usable copy.
  std::optional<Record> record;  // The one that is stored with its copy.
  Position position;        // The end of its WAL, while there is no primary. Of a primary, only the timeline.
  bool promotable = false;  // It could take over now.

  Obstacle obstacle = Obstacle::kNone;
  std::set<std::string> nodes;
  std::string detail;

  std::uint64_t done = 0,
                total = 0;  // Bytes of a recovery, rewind, copy or promotion. A total of 0 is unknown.
  std::string directory;    // The data directory.
  unsigned kept = 0;        // Directories named DIRECTORY.kept-* that hold what a repair has put aside.

  unsigned level = 0;     // 1 since release 0.4.0.
  bool old_name = false;  // Only from release 0.4.0: the agent of 0.3.0 has started this replica.
  bool by_hand = false;   // A person has started this replica, so it is not in sync during the maintenance.
  // PostgreSQL was shut down cleanly as a primary, and stays stopped until some node is promoted. The state
  // is kWaiting.
  bool dormant = false;
  // This copy has less WAL than it had before, as after a restore. Without a primary, the obstacle is kStale.
  bool gone_back = false;
  // This copy has acknowledged transactions that the primary lacks, and waits for a person. The obstacle is
  // kRepairFailed.
  bool disputes = false;
  bool disk_full = false;
  std::string bad_parameter;         // Why the resource's changed parameters have not taken effect.
  std::set<std::string> taken_back;  // Settings of ALTER SYSTEM that the agent has undone within an hour.
  Checks checks;
  Backlog backlog;

  // Only a primary tells the rest. Other copies also tell `hosts` and `port` while there is no primary.
  struct Replica {
    std::uint64_t lag = 0;        // Bytes of WAL that it has not written to its disk.
    std::uint64_t kept_from = 0;  // The primary keeps WAL for it from here on. 0: it keeps none.
    bool connected = false;
    bool operator==(const Replica&) const = default;
  };
  std::map<std::string, Replica> replicas;
  std::map<std::string, Life> dismissed;  // These holders are asked to end that life.
  std::vector<std::string> hosts;
  unsigned port = 0;
  std::vector<Position> forks;   // Where each of its latest former timelines ended.
  std::uint64_t oldest_wal = 0;  // It has no WAL before this.
  bool rewindable = false;       // It has made a checkpoint on its timeline, which pg_rewind needs.
  std::map<std::string, std::uint64_t> unreplayed;  // Bytes that each replica has written but not replayed.
  // By node, the address of another server that streams under that node's name.
  std::map<std::string, std::string> impostors;
  Position archived;  // The first segment that may not be in the archive. Zero: it archives nothing.
  // By former primary, the segments that the archive may lack, as "FIRST to LAST". Those in `owed` wait for
  // that node. It no longer has those in `holes`, or has been removed.
  std::map<std::string, std::string> owed, holes;
  // The former timelines whose history file the archive may lack. The agent of release 0.4.0 tells none.
  std::set<std::uint32_t> gaps;

  bool is_primary() const { return state == State::kPrimary || state == State::kPromoting; }
  // The keeper of release 0.3.0 outlives an upgrade until its instance stops. It is no peer of this release.
  bool is_of_old_agent() const { return level == 0; }
  bool operator==(const Report&) const = default;
  std::string text() const;
  static std::optional<Report> from(std::string_view text);
};

enum class Disk : std::uint8_t {
  kUnproven,  // It is full, or has not been tested.
  kWrites,
  kHangs,
  kFails,
};
inline bool is_sick(Disk disk) { return disk == Disk::kHangs || disk == Disk::kFails; }

// What an active instance tells without needing its disk.
struct Pulse {
  std::uint64_t incarnation = 0;  // Of the node's daemon.
  Disk disk = Disk::kUnproven;
  std::string detail = {};  // Of a sick disk.
  bool outdated = false;    // The node's report has not been confirmed lately.
  Life given_up = {};       // This life has ended, whatever the report says.
  bool flushes = false;     // This primary's WAL advances although a disk hangs.
  // Before a primary gives up its role, it asks with a new number. A replica repeats that after its next test
  // write.
  std::uint64_t question = 0, answer = 0;

  bool operator==(const Pulse&) const = default;
  std::string text() const;
  static std::optional<Pulse> from(std::string_view text);
};

const char* name_of(State state);        // "streaming"
const char* name_of(Obstacle obstacle);  // "no-database"
const char* name_of(Mode mode);          // As in the parameter `replication`.

// All that the CIB says of one resource. An absent node's report is outdated, and the caller must skip it.
struct Replication {
  std::optional<Record> record;
  std::map<std::string, Report> reports;  // By node.
  std::map<std::string, Pulse> pulses;

  bool has_same_reports(const Replication& other) const {
    return reports == other.reports && pulses == other.pulses;
  }
};
Replication read(const Document& document, const std::string& resource);

}  // namespace systole::cib::replication
