// What the parts of decide() share: which record counts, and what it says of this node. Pure.
#pragma once

#include "agents/postgresql/decision/decision.h"

namespace systole::agents::postgresql {

inline bool is_same_term(const Record& a, const Record& b) {
  return a.version.era == b.version.era && a.version.term == b.version.term && a.primary == b.primary;
}
// Whether there is a report, and its node has stored a record of that term.
inline bool is_of_term(const Report* report, const Record& record) {
  return report != nullptr && report->record && is_same_term(*report->record, record);
}

inline bool is_of_era(const Report* report, const Record& record) {
  return report != nullptr && report->system == record.system && report->record &&
         report->record->version.era == record.version.era;
}

struct Standing {
  explicit Standing(const Situation& situation);

  const Situation& at;
  std::optional<Record> record;     // The newest that any node has.
  const Report* primary = nullptr;  // Of another node that is the primary under that record.

  const Report* report_of(const std::string& node) const;  // Null if there is none.
  Pulse pulse_of(const std::string& node) const;           // An empty one if there is none.
  bool has_the_database() const;
  bool is_holder() const;
  bool is_in_sync() const;  // The record names its present life, so no later one can lack it.
  // The end of this copy's WAL. Its timeline is 0 if that is not known now.
  Position wal_end() const;
  std::uint64_t reached_before() const;  // By its mark.
  bool has_gone_back() const;            // It has less than its mark says, as after a restore.
  // It was shut down cleanly as the last primary, and could go on where it was, with its unlogged tables.
  bool can_resume() const;
  bool has_ended(const std::string& node, Life life) const;
  bool has_seen_all_records() const;
  // The holders that could have a later record. Empty: the record is the last that was written.
  std::set<std::string> unheard() const;
  // A record that begins an era, with this node as its only holder.
  Record new_era(std::uint32_t timeline) const;
};

// Each fills in its part of the decision.
void lead(const Standing& standing, Memory& memory, Decision& decision);    // This node is promoted.
void follow(const Standing& standing, Memory& memory, Decision& decision);  // Another node is the primary.
void elect(const Standing& standing, Memory& memory, Decision& decision);   // None is.

// Notes in the mark that this copy has this much of the WAL of the record's primary.
void advance_mark(const Record& record, Position position, Position archived, Mark& mark);

// Starts PostgreSQL, or reports that it has ended. Returns whether it answers queries as a replica.
bool keep_running(const Standing& standing, const Memory& memory, Decision& decision);
// The score of a holder that is in sync.
void offer_takeover(const Standing& standing, const Memory& memory, Decision& decision);

// Since when a condition has held without a break, or nothing if it does not hold now.
inline std::optional<Time> held_since(bool holds, std::optional<Time> before, Time now) {
  return holds ? std::optional(before.value_or(now)) : std::nullopt;
}

// How long PostgreSQL may fail to answer before that is reported.
inline constexpr Seconds kLongSilence{5};

}  // namespace systole::agents::postgresql
