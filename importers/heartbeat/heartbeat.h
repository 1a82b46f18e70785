// Heartbeat without a CRM. Sources: ha.cf(5), authkeys(5) and the commented sample files of Heartbeat 3.0.
#pragma once

#include "importers/translation.h"

namespace systole::importers {

void translate_heartbeat(Translation& translation);

}  // namespace systole::importers
