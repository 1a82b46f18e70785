// What a change would bring about although it does not ask for it. Pure.
#pragma once

#include <set>
#include <string>

#include "admin/findings/finding.h"
#include "pengine/analysis/standby/arrivals.h"

namespace systole::cli {

struct SideEffects {
  Findings outages = {};   // Of the kinds kNotRunning, kNoPrimary and kWritesWait.
  Findings restarts = {};  // Of clones whose instances get new parameters outside a rollout.
  std::set<std::string> fenced = {};
  pengine::Arrivals arrivals = {};  // Of services that are active already.
  bool loses_quorum = false;        // For the members that are left, if there are any.
  bool stops_something = false;     // Even if that starts again elsewhere.
  bool needs_fencing = false;       // The first transition has one, whether or not the change causes it.
};

// How the cluster gets from the one CIB to the other. That decides the wording.
enum class Upheaval : std::uint8_t {
  kChange,   // Only the configuration or an attribute differs.
  kRestart,  // The second CIB has restart requests.
  kAbsence,  // Nodes are shutting down, or are lost.
};

// Both CIBs are followed until the cluster has nothing left to do, and the results are compared.
SideEffects side_effects(const cib::Document& before, const cib::Document& after, LocalTime now,
                         const pengine::Present& present, Upheaval upheaval = Upheaval::kChange);

}  // namespace systole::cli
