// Constraints that are valid, and that the scheduler cannot apply as they are written. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/document.h"

namespace systole::cli {

// A role or an action of promotable clones on another resource, a resource that is colocated with itself, and
// what contradicts a group. Tags, templates and patterns are not looked into.
Findings idle_constraint_findings(const cib::Document& document);

}  // namespace systole::cli
