// A saved scheduler input without its secrets, from which the scheduler still decides as it did. Pure.
#pragma once

#include "admin/edit/redactor.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::crm {

// Redactor::redact_tree() removes the history's digests, and without them every resource would seem changed.
// This keeps those of resources without a secret. The others get Pacemaker's digest of their remaining
// parameters, unless they were in fact due to be restarted.
void redact_for_replay(Redactor& redactor, cib::Document& input, LocalTime now);

}  // namespace systole::crm
