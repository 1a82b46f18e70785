// All decisions of the PostgreSQL agent on one node: docs/design/postgresql.md. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agents/postgresql/decision/mark.h"
#include "agents/postgresql/decision/wal.h"
#include "base/result.h"
#include "base/time.h"
#include "cib/reading/replication.h"

namespace systole::agents::postgresql {

using cib::replication::Backlog, cib::replication::Checks;
using cib::replication::Disk, cib::replication::Pulse, cib::replication::Life, cib::replication::Mode,
    cib::replication::Obstacle, cib::replication::Record, cib::replication::Report, cib::replication::State;

struct Policy {
  Mode mode = Mode::kSync;
  std::uint64_t max_lag = 16 << 20;
  Duration replica_timeout = Seconds(5);
  Duration disk_timeout = Seconds(60);
};

// What this node's daemon knows.
struct ClusterFacts {
  struct Peer {
    std::optional<std::uint64_t> incarnation;  // Of its daemon, while that is a member.
    bool gone = false;                         // It was fenced, or has left in order.
    std::optional<Report> report;              // Only one from its present incarnation.
    bool chosen = false;
    std::optional<Pulse> pulse = {};  // Only one from its present incarnation.
  };
  std::string self;
  std::map<std::string, Peer> peers;  // All other configured members.
  std::optional<Record> record;       // The one in the CIB.
  bool by_majority = false;           // Nothing but a majority of the votes has quorum in this cluster.
  bool has_majority = false;          // It is such a cluster, and this node is in the majority.
  bool left_alone = false;            // The resource is unmanaged, or in maintenance.
  bool chosen = false;                // A person has chosen this node's copy.
  std::uint64_t unix_time = 0;
  bool remedies_sickness = true;  // The property sick-node-remedy.
  bool holes_dismissed = false;   // A person has asked this node to forget what the archive lacks.
};

inline constexpr unsigned kLevel = 1;  // See Report::level.

// What the test writes to the database's disk have shown.
struct DiskFacts {
  static constexpr Seconds kLateAfter{1}, kHangsAfter{10};

  Disk last = Disk::kUnproven;  // The result of the last write that has returned.
  std::string problem = {};     // The directory, and the error if there was one.
  Duration waiting{};           // For the write that is under way.
  Duration stalled{};           // The sum of the times by which writes were late.
  Time proven{};                // When the last write began, if it has succeeded.

  bool is_late() const { return waiting >= kLateAfter; }
  Disk state() const { return waiting >= kHangsAfter ? Disk::kHangs : last; }
};

struct DataFacts {
  enum class Kind : std::uint8_t {
    kEmpty,
    kOtherFiles,
    kDamaged,  // By a rewind that has not finished.
    kDatabase,
    kUnreadable,  // And no server runs.
  };
  Kind kind = Kind::kEmpty;
  std::string system;
  std::optional<Record> record;
  bool clean = false;        // It was shut down in order, so its start takes no time.
  bool unfinished = false;   // It comes from a rewind or a copy, and was not consistent yet.
  bool disowned = false;     // See Decision::disown.
  bool was_primary = false;  // It has last run as a primary, or is a backup of one.
  bool full = false;         // Its disk, or that of its WAL.
  std::uint64_t segment_size = 16 << 20;

  // What the files of its WAL show. They are read only while no server answers.
  struct Wal {
    Position end;
    Forks forks;                        // Of that timeline.
    std::uint32_t newest_timeline = 0;  // Among its history files.
  };
  Wal wal = {};
  Backlog backlog = {};
  std::set<std::uint32_t> closed_gaps = {};  // The agent's archiver has seen to these of Record::gaps.
  // It has found all segments in the archive from a Record::Debt's beginning up to the given one.
  std::map<Position, Position> found_segments = {};
};
// A copy that cannot be read may still be the newest, so it is reported as that of this database.
inline constexpr const char* kUnknownSystem = "unknown";

// The replicas for which commits wait.
struct Awaited {
  std::set<std::string> nodes;
  bool blocked = false;  // They wait for one that does not exist.
  bool operator==(const Awaited&) const = default;
};

struct ServerFacts {
  enum class Phase : std::uint8_t { kDown, kStarting, kSilent, kReplica, kPrimary };
  Phase phase = Phase::kDown;
  std::string problem;  // Why it is silent.
  // The end of what a primary has flushed, or of what a replica has replayed. While it starts, the segment
  // that it reads. A replica's timeline is known only if it streams or has replayed all.
  Position position;
  Forks forks;                        // Of that timeline.
  std::uint32_t newest_timeline = 0;  // Among its history files.

  std::uint64_t received = 0;
  bool replayed_all = false;
  bool needs_restart = false;  // It replays no more, because the primary allows more connections or locks.
  bool has_raised_limits = false;      // It was started with its last primary's, which are above its own.
  std::uint32_t streams_timeline = 0;  // 0: it does not stream.
  bool replay_blocked = false;         // By a session.
  // A replica that takes no connections yet, and has no source. It sleeps if it needs WAL that it lacks.
  bool starts_alone = false, sleeps = false;

  enum class Starter : std::uint8_t { kAgent, kPerson };
  Starter starter = Starter::kAgent;
  Checks checks = {};
  std::set<std::string> taken_back = {};      // See Report::taken_back. These are new since the last round.
  std::set<std::string> pinning_slots = {};   // The nodes whose slot keeps dead rows.
  std::set<std::string> failover_slots = {};  // Of a replica: those that it has from its time as a primary.

  // Only a primary has the rest, apart from `slots` and `oldest_wal`.
  std::uint64_t durable = 0;  // All WAL up to here would be replayed after a power loss.
  Position archived = {};     // See Report::archived.
  std::vector<std::string> pending_of_former_timelines = {};  // Files that are yet to be archived.
  bool history_pending = false;                               // So is the history file of its own timeline.
  std::optional<Awaited> in_force = {};
  // By node, the address of a server that streams under its name, but without its slot.
  std::map<std::string, std::string> namesakes = {};
  std::uint64_t waiting_commit = 0;  // The oldest transaction that waits for a replica. 0: none does.
  struct Sender {
    bool streams = false;  // It has caught up.
    std::uint64_t flushed = 0, replayed = 0;
    std::string address = {};
  };
  std::map<std::string, Sender> senders;       // By node.
  std::map<std::string, std::uint64_t> slots;  // By node, from where each keeps WAL. 0: it is over the limit.
  std::uint64_t checkpoint = 0, redo = 0;      // The last checkpoint's record, and where its replay begins.
  std::uint64_t oldest_wal = 0;
  bool rewindable = false;
  std::optional<Awaited> proven;  // It is in force, and a whole checkpoint has run since.
};

// What the keeper has seen and tried. A new keeper begins without it, which only costs time. What safety
// needs is in the record and in the mark.
struct Memory {
  struct Watch {
    std::uint64_t flushed = 0;
    Time progressed{};
    Time advanced{};  // Unlike `progressed`, it stands still while there is nothing to flush.
  };
  struct Join {
    Life life;
    std::optional<std::uint64_t> mark;  // It has everything once it confirms this.
  };
  std::map<std::string, Watch> watches;
  std::map<std::string, Join> joins;
  Report report;                           // The last one.
  bool has_run = false;                    // PostgreSQL has run since it was last stopped on purpose.
  bool is_mute = false;                    // This replica has replayed all its WAL, and takes no connections.
  bool catches_up = false;                 // It streams from another replica, while there is no primary.
  std::optional<Time> needed_since;        // A holder waits for the WAL of this dormant node.
  std::optional<Time> unapplied_since;     // This primary has another Awaited in force than it should.
  std::pair<std::uint64_t, Time> waiting;  // ServerFacts::waiting_commit, and when it was first seen.
  std::map<std::string, Time> denied_since;  // A node says that it does not stream, but its name does.
  std::map<std::string, Time> taken_back;
  std::optional<Time> silent_since;
  std::optional<Time> yields_since;  // To a newer holder, while there is no primary.
  std::optional<Time> stuck_since;   // A replica has neither streamed nor replayed anything since.
  Position stuck_at;
  Record::Version stuck_term;  // The primary's, without the serial number.
  Duration disk_stalled{};     // DiskFacts::stalled in the last round.

  // The keeper sets these.
  std::string apply_error;  // Why the last decision was not carried out.
  bool failed = false;      // The cluster has been told of a failure.
  // The newest attempts to log in on the primary: nothing before the first, and an empty text for success.
  std::optional<std::string> replication_error, query_error;
  bool rewind_spent = false, copy_spent = false;  // Since it last streamed, or the primary changed.
  std::string repair_error;
  unsigned failed_repairs = 0;
  Time repair_after{};
};

inline constexpr unsigned kMostDeaths = 3;  // See Decision::Step::kGiveUp.

struct Situation {
  Policy policy;
  ClusterFacts cluster;
  DataFacts data;
  ServerFacts server;
  bool promoted = false;  // The role in which the cluster holds this instance.
  Life life;              // Its number is the time at which it began, in milliseconds.
  Time now{};
  DiskFacts disk = {};
  // The life in which a promotion of this node began that has not succeeded. Nothing if the members have
  // changed since.
  std::optional<Life> attempt = {};
  Mark mark = {};
  bool resumes = false;  // This node was promoted while it was dormant, and its server is yet to be started.
  bool unchecked = false;  // No start has checked the present settings.
  unsigned deaths = 0;  // So many times in a row, PostgreSQL has ended before it had finished its recovery.
};

struct Decision {
  enum class Step : std::uint8_t {
    kNone,
    kStart,   // As a replica.
    kResume,  // A start as a primary, on the same timeline.
    kRestart,
    kRewind,
    kCopy,
    kPromote,
    kNewLife,
    kFail,
    kGiveUp,  // A failure without another start, because PostgreSQL keeps dying.
  };
  static constexpr int kNever = -1'000'000, kSecond = 400, kRestarted = 500, kInSync = 1000, kDormant = 1005,
                       kIsPrimary = 1010;
  // The name and the slot with which a replica streams.
  enum class Identity : std::uint8_t { kOwn, kNone };

  Step step = Step::kNone;
  Report report;
  int score = kNever;
  std::optional<Record> promotion;  // What a promotion would have to record. Nothing: it must be refused.
  std::set<std::string> unchoose;   // A person's choice of these nodes has been used, or comes too late.

  // The keeper does these in this order.
  std::optional<Awaited> awaited;
  std::optional<std::map<std::string, std::uint64_t>>
      slots;                     // All that shall exist, and how far they may advance.
  std::optional<Record> store;   // Only into the data directory.
  std::optional<Record> write;   // Into the CIB, and when that is confirmed, into the data directory.
  std::optional<Report> source;  // The node that `follow` and the repairs use.
  Identity identity = Identity::kOwn;
  bool follow = false, unfollow = false;
  // Void the record in the data directory: its history is no longer the one that the record describes.
  bool disown = false;
  bool checkpoint = false;
  bool end_queries = false;
  std::set<std::string> drop_slots;         // Failover slots, by name.
  std::vector<std::string> skip_archiving;  // See needless_files().
  bool end_dismissal = false;
  // Only a start as a primary puts lower limits in force. The action `promote` does that, before clients
  // come.
  bool lowers_limits = false;
  bool recovered = false;  // Situation::deaths begins anew.
  bool recheck = false;    // A person may change the data directory, so the next start checks its settings.
  Mark mark;               // It replaces Situation::mark.
  bool test_replication = false, test_queries = false;
};

Decision decide(const Situation& situation, Memory& memory);
// The result of a rewind or a copy. kUnsupported: it is no use to try that one again.
void note_repair(Decision::Step step, const Result<void>& result, Time now, Memory& memory);
Decision decide_while_stopped(const Situation& situation);  // Only the report and the mark count.
// The data directory is the one in which this node last ran as a primary, so it has all that is unarchived.
bool has_own_wal(const DataFacts& data, const Mark& mark);

// Whether the primary must wait until the members' disks have a record. Only a plain majority trusts the
// CIB's record. Elsewhere the one in the primary's data directory decides, so a member whose disk is sick
// delays nothing.
inline bool needs_durable_cib(const ClusterFacts& cluster) { return cluster.by_majority; }

// The rest is for the sentry, which goes on while the keeper hangs on the disk. Its Situation has no facts of
// the server, and of the data only what was last reported.

struct KeeperProgress {
  Time reported{};            // When it last confirmed its report.
  std::uint64_t flushed = 0;  // The end of the WAL that it last saw a primary flush.
};

// Who would take over from this node, with all that runs with the database.
struct Successor {
  std::string node = {};  // Empty: nobody.
  bool fences = true;     // This node would be fenced if its server could not be stopped.
};

struct SentryFacts {
  KeeperProgress progress = {};
  Successor successor = {};
  Report report = {};          // This node's last one.
  std::uint64_t question = 0;  // That of a demotion which is under way. See Pulse::question.
};

// A new sentry begins without it, which only makes its limits begin anew.
struct SentryMemory {
  Time now{};
  Duration watched{};  // The time for which it has run. The other durations are readings of this clock.
  Time reported{};
  Duration reported_at{};
  std::uint64_t flushed = 0;
  Duration excused_at{};  // Since then, this primary could not write and a replica could.
  Time flushed_at{};
  std::uint64_t question = 0;  // Its own.
  std::uint64_t heard = 0;     // The primary's.
  Time heard_at{};
  Life given_up;
};

// The sentry does these in this order.
struct SentryDecision {
  bool end_life = false;
  std::optional<std::string> failure;  // Why the cluster is to replace this primary.
  bool withdraw = false;               // The score becomes kNever. Only the keeper raises it.
  Pulse pulse;
};

SentryDecision decide(const Situation& situation, const SentryFacts& facts, SentryMemory& memory);
// Whether a replica that could be promoted has neither answered this question nor said that its disk is sick.
bool has_untested_successor(const ClusterFacts& cluster, std::uint64_t question);

}  // namespace systole::agents::postgresql
