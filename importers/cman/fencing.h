// Fence devices become stonith resources, and a node's methods its fencing levels.
#pragma once

#include "importers/cman/cluster_file.h"

namespace systole::importers {

void translate_fencing(ClusterFile& file);

}  // namespace systole::importers
