// The failures of a drill: what is predicted for one, and how that compares with what has happened. Pure.
#pragma once

#include "admin/findings/readiness.h"
#include "ipc/systole.pb.h"

namespace systole::crm::drill {

struct Trial {
  enum class Kind : std::uint8_t { kKill, kFence, kCut } kind = Kind::kKill;
  std::string target;  // A primitive, or a member.

  const char* kind_name() const;
  std::string text() const { return fmt::format("{} {}", kind_name(), target); }
  static std::optional<Kind> kind_named(std::string_view name);
};
// A kill of the last primitive of each resource that runs and is not promotable, and both failures of each
// other member.
std::vector<Trial> all_trials(const cli::Readiness& cluster, LocalTime now);

struct Forecast {
  std::string service;
  bool interrupted = false;
  bool may_pause = false;          // It is touched, but keeps an instance or its primary.
  std::vector<std::string> nodes;  // Afterwards; of a promotable clone, its primaries.
  Milliseconds outage{0};          // At most, if every action takes as long as the history says.
};
struct Prediction {
  std::string node;  // On which the failure is caused.
  std::vector<Forecast> services;
  Milliseconds notice{0};  // Until recovery begins, at most.
  bool certain_places = true;
};
// kUnsupported: this failure cannot be tried from here. kInvalidConfig: it would not be survived.
Result<Prediction> predict(const Trial& trial, const cli::Readiness& cluster, const ipc::FenceCheck& fencing,
                           const cli::Tolerance& tolerance, LocalTime now);

// A node that is cut off cannot hear that it counts as fenced. If its device switched another outlet, its
// services would run twice. So a cut needs a test in `history`, newest first, that has switched the node off.
Result<void> check_wiring_is_proven(const std::string& node, const std::vector<cli::FenceEvent>& history);

struct Comparison {
  Forecast forecast;
  bool was_down = false, is_down = false;
  std::string node = {};  // On which it came back. The record has none for a clone without a primary.
  Milliseconds outage{0};
  std::string disagreement = {};  // Empty if there is none.
};
// `struck_ms` is by the clock of the record, which begins before that. Services that are neither predicted
// nor found to be interrupted are left out.
std::vector<Comparison> compare(const Trial& trial, const Prediction& prediction,
                                const ipc::Availability& record, std::int64_t struck_ms);

}  // namespace systole::crm::drill
