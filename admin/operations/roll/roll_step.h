// The decisions of a roll: what the node whose turn it is does next. docs/design/roll.md explains them. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/reading/roll.h"

namespace systole::crm::roll {

using cib::roll::Phase, cib::roll::Record;

// Whose standby a node is in.
enum class Standing : std::uint8_t { kOnline, kHeld, kPersons };

// What the node knows while its cluster runs.
struct Facts {
  Record record;
  std::uint64_t now = 0;   // Unix time.
  Duration waited{};       // Since the phase began or was resumed.
  bool may_write = false;  // It has a DC, and quorum or no-quorum-policy=ignore.
  Standing standing = Standing::kOnline;
  bool transient_standby = false;
  std::string standby_value;  // The permanent one.
  bool is_empty = false;      // No service runs on it, except those that may stop.
  cli::Findings objections;   // Of gather_readiness(), without the roll itself.
  cli::Findings absence;      // What speaks against its leaving.
  Duration objected_for{};    // How long there have been objections that do not pass by themselves.
  Duration down_for{};        // How long is_outage() has held for an objection, in an idle cluster.
  bool work_done = false;  // The cluster was stopped, the command has succeeded, and the node has rebooted.
  std::string failure;     // Of that work.
  std::string
      trouble;  // A failure that is new since the roll began or was resumed, or a service that ran twice.
  std::string unproven;   // What has started on an updated node, and has yet to pass its monitor.
  cli::Findings missing;  // Services that may stop, ran before this turn, and are down.
};

struct Step {
  // kProve waits too, and demands the monitors that are due.
  enum class Kind : std::uint8_t { kWait, kProve, kWrite, kLeave, kFinish } kind = Kind::kWait;
  Record record = {};          // Of kWrite. The standby follows its holds_standby.
  std::string waits_for = {};  // Of kWait and kProve.
};

bool is_outage(const cli::Finding& objection);
Step next_step(const Facts& facts);
// The record with which a halted roll goes on.
Record resumed(Record record, std::uint64_t now);

// How a halted roll goes on with a corrected command.
struct Correction {
  Record record;
  unsigned repairs = 0;  // So many nodes, from the first, have been updated by the old command.
};
Correction corrected(const Record& halted, std::uint64_t now);

}  // namespace systole::crm::roll
