// Constraints that are valid, and that the scheduler cannot apply as they are written. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/document.h"
#include "cib/rules/resolver.h"

namespace systole::cli {

// Whether it is, or is in, a promotable clone or any bundle.
bool may_be_promoted(cib::rules::Resolver& resolver, pugi::xml_node resource);

// A rule on the failures of a monitor that does not exist, a role or an action of promotable clones on
// another resource, a resource that is colocated with itself, and what contradicts a group. Tags, templates
// and patterns are not looked into.
Findings idle_constraint_findings(const cib::Document& document, LocalTime now);

}  // namespace systole::cli
