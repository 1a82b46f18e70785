// The choice of a primitive's node, once its colocations are in its scores.
#pragma once

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// `wanted`, if it is given, wins where no node has a higher score.
Verdict choose(const Board& board, ResourceId primitive, Sheet sheet, NodeId wanted = {});

// Whether the node is sick, and no correction has found that the resource is needed there.
bool avoids(const Board& board, ResourceId resource, NodeId node);

// The nodes in the order in which a resource without any scores would take them.
std::vector<NodeId> nodes_by_preference(const Board& board);

}  // namespace systole::pengine::engine::placing
