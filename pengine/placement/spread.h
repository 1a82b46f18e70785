// Spreading the instances of a clone, or the replicas of a bundle, over the nodes.
#pragma once

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// Places and promotes all that is in the clone or bundle. Its primaries have been placed.
void spread(Board& board, ResourceId collection);

}  // namespace systole::pengine::engine::placing
