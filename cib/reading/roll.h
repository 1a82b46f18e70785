// What `crm cluster roll` keeps in the CIB: one cluster property with its progress, and a private attribute
// in which each node says what it waits for. docs/design/roll.md explains both. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cib/document.h"

namespace systole::cib::roll {

inline constexpr const char* kSet = "systole-roll";  // The id of a set of cluster properties.
inline constexpr const char* kProperty = "systole-roll-progress";
inline constexpr const char* kReportAttribute = "systole-roll";
inline constexpr const char* kOutcomeAttribute = "systole-roll-outcome";
inline constexpr const char* kCommandLog = "/var/log/systole-roll.log";  // On each node.

// The steps of one node's turn.
enum class Phase : std::uint8_t {
  kChecking,  // Nothing has been done to the node yet.
  kEmptying,  // It is in standby, and its services move.
  kAway,      // Its cluster stops, the command runs, it reboots, and it joins again.
  kFailed,    // It is back and still in standby, because the command or the reboot has failed.
  kSyncing,   // It is online again, and its replicas catch up.
};

struct Record {
  std::string id;
  std::vector<std::string> nodes;  // In their order.
  unsigned turn = 0;               // An index into `nodes`.
  Phase phase = Phase::kChecking;
  std::uint64_t since = 0;  // The Unix time at which the phase began or was resumed.
  std::uint64_t limit = 0;  // Seconds for each phase.
  std::string halted;       // Why it waits for a person. Empty: it goes on.

  bool holds_standby = false;      // The roll has put the node into standby, and must end that.
  std::string standby_before;      // The permanent attribute that it has replaced. Empty: there was none.
  bool transient_standby = false;  // A person's standby, which the node forgets when it leaves.

  // Only for display. The nodes act on what root has written to their own disks.
  bool runs_command = false, reboots = false;

  bool operator==(const Record&) const = default;
  const std::string& node() const { return nodes.at(turn); }
  bool overdue(std::uint64_t now) const { return now > since + limit; }
  std::string text() const;
  static std::optional<Record> from(std::string_view text);
};

struct Report {
  std::string id;  // Of the roll.
  Phase phase = Phase::kChecking;
  std::string waits_for;
  bool finished = false;  // This node was the last, and has deleted the record or is about to.

  bool operator==(const Report&) const = default;
  std::string text() const;
  static std::optional<Report> from(std::string_view text);
};

// How a roll has ended. Each node that took part keeps it in a private attribute, and on its disk.
struct Outcome {
  std::optional<Record> last;  // The record at the end. from() gives no outcome without it.
  bool complete = false;       // Otherwise it was abandoned.
  std::uint64_t ended = 0;     // Unix time.

  bool operator==(const Outcome&) const = default;
  std::string text() const;
  static std::optional<Outcome> from(std::string_view text);
};

const char* name_of(Phase phase);  // "emptying"

// Null if there is no roll. A record that is damaged, or of a later release, has a property but cannot be
// read.
pugi::xml_node property(const Document& document);
std::optional<Record> read(const Document& document);
std::optional<Report> read_report(const Document& document, const std::string& node);
std::optional<Outcome> newest_outcome(const Document& document);  // Of all nodes.

}  // namespace systole::cib::roll
