// Checks the dates in rules. The schema takes any text there, and a rule with a wrong date never matches.
// Pure.
#pragma once

#include "admin/edit/agents.h"
#include "admin/edit/configuration.h"

namespace systole::crm {

// Errors: dates that are not understood or never match. Warnings: those that match otherwise than they read.
Notes check_rule_dates(const Configuration& configuration);

}  // namespace systole::crm
