// Finds the id-ref attributes that Pacemaker ignores and Systole follows. Pure.
#pragma once

#include "cli/crm/takeover/conversion.h"

namespace systole::crm::takeover {

// Adds an error for each one. A warning would come too late, because the import probes with these values.
// The references are not deleted, because other builds may follow them.
void refuse_ignored_references(const cib::Document& pacemaker, Conversion& conversion);

}  // namespace systole::crm::takeover
