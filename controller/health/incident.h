// An incident is a finding of health from its beginning to its end. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/time.h"

namespace systole::controller::health {

// As `crm cluster health --output-as=json` names it.
struct Finding {
  std::string area, kind, object;
  std::string host = {};  // The node that sees it, if its scope is "host"; otherwise empty.
  std::string text = {}, remedy = {};
  bool wrong = true;                   // False: a note.
  std::optional<WallTime> since = {};  // Always set in an incident.
  std::string follows = {};            // The identity() of its cause, or empty. It is not stored.

  std::string identity() const { return area + "/" + kind + "/" + object; }
  // One outage of a service can pass through all of these kinds.
  bool is_outage() const { return kind == "not-running" || kind == "no-primary" || kind == "blocked"; }
  // It concerns all members, but only a check as root finds it.
  bool needs_root() const { return kind == "missing-secret" || kind == "remote-key"; }
  // Findings with the same subject belong to one incident.
  std::string subject() const {
    return host + "/" + (is_outage() ? "outage" : area + "/" + kind) + "/" + object;
  }
};

// How far a recipient has been told.
enum class Told : std::uint8_t { kNothing, kBeginning, kEnd };

// A finding that had the same cause as its incident when that began.
struct Effect {
  std::string object;
  bool over = false;  // If it comes again, it is a new problem.
  bool operator==(const Effect&) const = default;
};
using Effects = std::map<std::string, Effect>;  // By Finding::subject().

struct Incident {
  std::string id;   // Random, and the same in every alert about this incident.
  Finding finding;  // As it was at the beginning.
  std::optional<WallTime> until = {};
  std::map<std::string, Told> recipients = {};  // By AlertCall::recipient_key().
  Effects effects = {};
};

}  // namespace systole::controller::health
