// Record: when each resource changed between up, down and unknown, and the spans of time in which a node was
// recording. Outside those spans nothing is known. Pure.
//
// Adding is idempotent and commutative, limits included, so nodes that have exchanged their records hold the
// same one. Times are milliseconds of record time, which never goes back; a span maps it to Unix time.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace systole::controller::availability {

// Stored values. Of two states of a resource at one time the greater counts.
enum class State : std::uint8_t {
  kUp = 0,
  kUnknown = 1,
  kPlanned = 2,
  kUnplanned = 3,
  kDeleted = 4,
  kFailedOperation = 5,  // An event beside the resource's states.
};

// Stored, and part of the API: docs/guide/availability.md.
namespace causes {
constexpr const char* kFailure = "failure";
constexpr const char* kNodeLost = "node-lost";
constexpr const char* kDependency = "dependency";
constexpr const char* kAttribute = "attribute";
constexpr const char* kFoundStopped = "found-stopped";
constexpr const char* kNoWrites = "no-writes";
constexpr const char* kRanTwice = "ran-twice";
constexpr const char* kNoQuorum = "no-quorum";
constexpr const char* kNoNode = "no-node";
constexpr const char* kDrill = "drill";  // Only in answers: drill_causes.h.
constexpr const char* kRoll = "roll";
constexpr const char* kStopped = "stopped";
constexpr const char* kEnded = "ended";
constexpr const char* kMove = "move";
constexpr const char* kStandby = "standby";
constexpr const char* kShutdown = "shutdown";
constexpr const char* kConfiguration = "configuration";
constexpr const char* kCleanup = "cleanup";
constexpr const char* kRestart = "restart";
constexpr const char* kNodeJoined = "node-joined";
constexpr const char* kScheduler = "scheduler";
constexpr const char* kMaintenance = "maintenance";
constexpr const char* kNotProbed = "not-probed";
}  // namespace causes
// The detail of an outage that has begun with failed health checks.
constexpr const char* kFailingCheck = "health check: failed";

struct Entry {
  std::int64_t at = 0;
  std::string resource;
  State state = State::kUnknown;
  std::string cause, node, detail, exit_reason;

  bool is_event() const { return state == State::kFailedOperation; }
  bool is_down() const { return state == State::kPlanned || state == State::kUnplanned; }
  auto operator<=>(const Entry&) const = default;
};

struct Span {
  std::int64_t begin = 0, end = 0;
  std::int64_t offset = 0;  // Record time minus Unix time.
  auto operator<=>(const Span&) const = default;
};

// A part of a record, as it is sent and stored.
struct Batch {
  std::vector<Entry> entries;
  std::vector<Span> spans;
  bool empty() const { return entries.empty() && spans.empty(); }
  bool operator==(const Batch&) const = default;
};

// The oldest go first. The present state of a resource that exists is always kept, and is not counted in
// `entries`.
struct RecordLimits {
  std::size_t entries = 30'000, states_of_one = 1000, events_of_one = 200, spans = 2000;
};

class Record {
 public:
  using Series = std::vector<const Entry*>;  // Oldest first.
  using SeriesByResource = std::map<std::string, Series>;
  // By day of record time, a checksum of its entries; under kSpanDigest, of the spans.
  using Digests = std::map<std::int64_t, std::uint64_t>;
  static constexpr std::int64_t kSpanDigest = INT64_MAX;

  explicit Record(RecordLimits limits = {}) : limits_(limits) {}
  Record(Record&&) = default;
  Record& operator=(Record&&) = default;

  // False: the record had it already, or has no room for something so old.
  bool add(const Entry& entry);
  bool add(const Span& span);
  Batch merge(const Batch& batch);  // Returns what was new.

  const Entry* latest(const std::string& resource) const;  // Its state; null if it has none.
  const SeriesByResource& states() const { return states_; }
  const SeriesByResource& events() const { return events_; }
  const std::vector<Span>& spans() const { return spans_; }  // By their beginnings.
  std::int64_t end() const { return end_; }                  // Of all spans; 0 without any.
  std::int64_t last_offset() const { return spans_.empty() ? 0 : spans_.back().offset; }
  std::size_t size() const { return entries_.size(); }

  Digests digests() const;
  void copy_part(std::int64_t digest_key, Batch& to) const;
  Batch everything() const;

 private:
  struct ByTime {
    bool operator()(const Entry& a, const Entry& b) const;
    bool operator()(const Entry* a, const Entry* b) const { return (*this)(*a, *b); }
  };
  SeriesByResource& table_of(const Entry& entry) { return entry.is_event() ? events_ : states_; }
  void insert(const Entry& entry);
  void erase(const Entry& entry);

  RecordLimits limits_;
  std::set<Entry, ByTime> entries_;
  std::set<const Entry*, ByTime> expendable_;  // All but the present states.
  SeriesByResource states_, events_;
  std::vector<Span> spans_;
  std::int64_t end_ = 0;
  Digests days_;
};

}  // namespace systole::controller::availability
