// Finds the id-ref attributes that Pacemaker 3.0.0 ignores and Systole follows. Pure.
#pragma once

#include "cli/crm/takeover/conversion.h"

namespace systole::crm::takeover {

// Adds a warning for each one, if the CIB is that of Pacemaker 3. The references stay, because Pacemaker 2.1
// follows them and releases after 3.0.0 may do so.
void warn_of_ignored_references(const cib::Document& pacemaker, Conversion& conversion);

}  // namespace systole::crm::takeover
