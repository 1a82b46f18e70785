// What a node has to do in a roll, and how far it has come. It is on the node's disk, and not in the CIB.
#pragma once

#include "admin/findings/readiness.h"
#include "admin/session/workspace.h"
#include "cib/reading/roll.h"

namespace systole::crm::roll {

// A worker of release 0.3.0 drops the fields that it does not know, so each must work with its default.
struct Job {
  enum class Stage : std::uint8_t { kWaiting, kRunning, kRan, kRebooting, kDone };

  std::string id;  // Of the roll.
  std::string command;
  bool reboots = false;
  std::vector<std::string> may_stop, ignored;  // Resources, and kinds of findings.
  bool loses_quorum = false;                   // That is accepted.
  bool has_proof_wait = false;                 // Otherwise the monitor intervals apply.
  std::uint64_t proof_seconds = 0;
  // The first nodes of the roll have a bad update. Until they are repaired, these findings are accepted.
  unsigned repairs = 0;
  std::vector<std::string> damage;

  Stage stage = Stage::kWaiting;
  bool has_left = false;  // The roll has stopped the cluster here, so it also starts it.
  std::string failure;
  std::optional<cib::roll::Record> last;  // For cleaning up if somebody deletes the record.

  // What Watch has seen.
  bool knows_failures = false;
  std::vector<std::string> known_failures;
  std::string trouble;       // Why the roll must halt.
  bool told_strays = false;  // Those that the probes have found since the node left.
  std::vector<std::string> ran_before, promoted_before;  // Of the services that may stop.

  bool operator==(const Job&) const = default;
  cli::Tolerance tolerance() const;
  std::optional<Seconds> proof_wait() const;
  std::string text() const;
  static std::optional<Job> from(std::string_view text);
};

// This node's job, if a roll has stopped the cluster here and is to start it again. Only root can read it.
std::optional<Job> job_while_away(const Paths& paths);

// What speaks against the roll's taking this node out of the cluster now.
cli::Findings objections_to_leaving(Workspace& workspace, const cli::Readiness& seen, const std::string& node,
                                    const Job& job);

}  // namespace systole::crm::roll
