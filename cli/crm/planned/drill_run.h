// One failure of a drill in the running cluster: it is caused, watched through the recovery and the return,
// and judged.
#pragma once

#include "admin/operations/disruption/drill_verdict.h"
#include "cli/crm/planned/planned.h"
#include "cli/crm/shell.h"

namespace systole::crm::drill {

struct Outcome {
  std::vector<Comparison> services = {};
  std::optional<std::vector<Comparison>> back = {};  // Nothing if the drill has not come to the return.
  Words faults = {};                                 // What else went wrong: devices, actions, nodes.
  bool lacks_node = false;                           // The lost node has not come back in time.

  Words disagreements() const;  // The faults too.
  bool agrees() const { return disagreements().empty(); }
};

// Keeps other drills and rolls out meanwhile, and leaves the result in the availability record. If the
// failure cannot be caused, that is a fault. `arguments.limit` is for the recovery, and again for the return.
Outcome run_trial(Shell& shell, const Trial& trial, const Prediction& prediction,
                  const cli::Readiness& before, const PlannedArguments& arguments);

}  // namespace systole::crm::drill
