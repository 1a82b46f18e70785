// The failures of a drill: which can be tried, and what is predicted for each. Pure.
#pragma once

#include "admin/findings/readiness.h"
#include "admin/operations/disruption/disruption.h"
#include "cib/reading/drill.h"
#include "ipc/systole.pb.h"

namespace systole::crm::drill {

struct Trial {
  using Kind = cib::drill::Failure;
  Kind kind = Kind::kKill;
  std::string target;  // A primitive, or a member.

  std::string text() const { return fmt::format("{} {}", name_of(kind), target); }
};
// A kill in each resource that runs and is not promotable, and both failures of each other member. What is
// killed is the last primitive that does more than measure or notify.
std::vector<Trial> all_trials(const cli::Readiness& cluster, LocalTime now);

struct Forecast {
  std::string service;
  bool interrupted = false;
  bool may_pause = false;          // It need not be interrupted, but it may be.
  std::vector<std::string> nodes;  // Afterwards; of a promotable clone, its primaries.
  Milliseconds outage{0};          // At most, if every action takes as long as the history says.
  // Other nodes that it may go to, where scores are equal or depend on what an agent will say.
  std::vector<std::string> also = {};
};
struct Prediction {
  std::string node;  // On which the failure is caused.
  std::vector<Forecast> services;
  Milliseconds notice{0};  // Until recovery begins, at most. It is part of each outage in `services`.
  // The return: the node joins again, or the drill cleans up the failure that it has caused. A fail count
  // that was there before is not the drill's to clear, and then there is no return.
  bool returns = false;
  std::vector<Forecast> back = {};
};
// kUnsupported: this failure cannot be tried from here. kInvalidConfig: the cluster could not recover.
Result<Prediction> predict(const Trial& trial, const cli::Readiness& cluster, const ipc::FenceCheck& fencing,
                           LocalTime now);

// What assess() is asked before the failure, and whether its findings and the prediction allow it.
Disruption disruption_of(const Trial& trial);
Result<void> check_is_survived(const Prediction& prediction, cli::Findings assessed,
                               const cib::Document& document, const cli::Tolerance& tolerance);

// A node that is cut off cannot hear that it counts as fenced. If its device switched another outlet, its
// services would run twice. So a cut needs a test in `history`, newest first, that has switched the node off.
Result<void> check_wiring_is_proven(const std::string& node, const std::vector<cli::FenceEvent>& history);

}  // namespace systole::crm::drill
