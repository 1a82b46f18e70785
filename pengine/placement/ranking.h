// The order in which the instances of a clone, or the containers of a bundle, get their seats.
#pragma once

#include <vector>

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// `instances` are primitives or groups. Where there are too few seats, the last ones are stopped.
std::vector<ResourceId> rank_instances(const Board& board, ResourceId collection,
                                       std::vector<ResourceId> instances);

}  // namespace systole::pengine::engine::placing
