// Pacemaker ranks attribute sets of equal score differently from Systole. This gives the sets of its CIB the
// scores under which Systole reads the values that Pacemaker has used. Pure.
#pragma once

#include "cli/crm/takeover/conversion.h"

namespace systole::crm::takeover {

// Changes `pacemaker` in place, and adds a note for each changed set and a warning for what no score can
// express.
void keep_ranking_of_sets(const cib::Document& pacemaker, Conversion& conversion);

}  // namespace systole::crm::takeover
