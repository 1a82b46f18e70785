// Services become groups, and failover domains their location constraints.
#pragma once

#include "importers/cman/cluster_file.h"

namespace systole::importers {

void translate_services(ClusterFile& file);

}  // namespace systole::importers
