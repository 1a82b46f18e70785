// Work that disturbs the cluster on purpose: `crm cluster roll` and `crm cluster drill`.
#pragma once

#include "admin/findings/readiness.h"
#include "cli/crm/shell.h"
#include "cli/tool/options.h"

namespace systole::crm {

bool run_roll(Shell& shell, const Invocation& call);
bool run_drill(Shell& shell, const Invocation& call);

// What both commands take.
struct PlannedArguments {
  cli::Parsed parsed;
  bool json = false;
  Seconds limit{};
  Words ignored;  // Names of kinds.
  cli::Tolerance tolerance;
};
Result<PlannedArguments> planned_arguments(Shell& shell, const Invocation& call, std::vector<cli::Option> own,
                                           Seconds limit);

// Waits up to `limit` while `is_awaited` holds for every objection. The result may still have objections.
Result<cli::Readiness> await_readiness(Shell& shell, const cli::Tolerance& tolerance, Duration limit,
                                       const std::function<bool(const cli::Finding&)>& is_awaited);
// Lists them as an error, with the options that would accept them. Returns false.
bool refuse_for(Shell& shell, const std::string& what, const cli::Findings& objections);

}  // namespace systole::crm
