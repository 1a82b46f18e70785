// Capacity: which nodes have room for a primitive, under a placement-strategy other than the default.
#pragma once

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// Bans the nodes that have no room for the primitive together with all that must be with it and is not placed
// yet. If no node has that much, it bans those without room for the primitive alone, and returns the node
// with the most room.
NodeId require_room(const Board& board, ResourceId primitive, Sheet& sheet);

// Whether the node has room for the primitive alone, or that does not matter.
bool fits_alone(const Board& board, ResourceId primitive, NodeId node);

// Above 0 if `a` has more left than `b` of most capacities, below 0 if less.
int compare_room(const Board& board, NodeId a, NodeId b);

}  // namespace systole::pengine::engine::placing
