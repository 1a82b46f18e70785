// Deals with the id-ref attributes that Pacemaker ignores and Systole would follow. Pure.
#pragma once

#include "cli/crm/takeover/conversion.h"

namespace systole::crm::takeover {

// Edits `pacemaker` in place so that the values which are in effect stay so, with a note for each edit. Adds
// an error instead where no edit is known to be right, because the import probes with these values.
void remove_ignored_references(const cib::Document& pacemaker, Conversion& conversion);

}  // namespace systole::crm::takeover
