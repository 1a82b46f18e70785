// Promotion: which instances of a promotable clone get the promoted role.
#pragma once

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// Draws an instance to the nodes on which its agent says that it could be promoted.
void add_promotion_scores(const Board& board, ResourceId instance, Sheet& sheet);
// The highest of these scores; 0 without any.
int best_promotion_score(const Board& board, ResourceId instance);

// An estimate for comparing nodes: the score that the primitive's agent has set there, if any, plus the
// locations of the promoted role.
int own_merit(const Board& board, ResourceId primitive, NodeId node);

// Gives the placed instances their roles. Of equal candidates, the earlier one in the clone's ranking wins.
void promote(Board& board, ResourceId clone);

}  // namespace systole::pengine::engine::placing
