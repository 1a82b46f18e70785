// The directives stonith and stonith_host, as resources of cluster-glue's plugins.
#pragma once

#include "importers/heartbeat/directives.h"

namespace systole::importers {

void add_stonith(Translation& translation, const Directive& directive);

}  // namespace systole::importers
