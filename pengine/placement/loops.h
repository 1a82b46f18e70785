// In a loop of colocations one resource has to be placed before its primary. These rules look at the
// colocation that was skipped for that.
#pragma once

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// When all is placed: if such a colocation is mandatory and broken, its dependent loses the node or the role,
// and so does all that must be with it. What breaks one already may stay as it is.
void close_loops(Board& board);

}  // namespace systole::pengine::engine::placing
