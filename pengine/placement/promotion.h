// Promotion: which instances of a promotable clone get the promoted role.
#pragma once

#include <optional>

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// Draws an instance to the nodes on which its agent says that it could be promoted.
void add_promotion_scores(const Board& board, ResourceId instance, Sheet& sheet);
// The highest of these scores; 0 without any.
int best_promotion_score(const Board& board, ResourceId instance);

// An estimate for comparing nodes: the score that the primitive's agent has set there, if any, plus the
// locations of the promoted role.
int own_merit(const Board& board, ResourceId primitive, NodeId node);

// The clone's scores without the wishes of those that are colocated with its unpromoted role; nothing if
// there are none. To be asked before any wish is added to the clone's sheet.
std::optional<Sheet> impartial_scores(const Board& board, ResourceId clone);

// Gives the placed instances their roles. Of equal candidates, the earlier one in the clone's ranking wins.
void promote(Board& board, ResourceId clone, const std::optional<Sheet>& impartial);

}  // namespace systole::pengine::engine::placing
