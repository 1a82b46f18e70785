// haresources: each line becomes a group that prefers its node.
#pragma once

#include "importers/heartbeat/ha_cf.h"

namespace systole::importers {

void translate_haresources(Translation& translation, const std::vector<Directive>& lines,
                           const HaPolicy& policy);

}  // namespace systole::importers
