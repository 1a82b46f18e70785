// Wishes: what the resources that are colocated with a primary would like its node to be.
#pragma once

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// How far a wish can lower a score.
enum class Force : std::uint8_t {
  kFull,
  kGentle,  // It makes no score negative: a positive one stays 1 at least. Not within a group.
};

// Adds to the sheet of `subject` the scores of the link's dependent, and of all that depend on that in turn.
// Each counts in proportion to the scores of the colocations on the way. A wish that would leave the subject
// no node is passed over, with those behind it.
void add_wishes(const Board& board, ResourceId subject, const Link& link, Force force, Sheet& sheet);

// An estimate for putting resources in order: adds the scores of all of the subject's primaries in full, and
// the wishes of its dependents gently.
void add_outlook(const Board& board, ResourceId subject, Sheet& sheet);
// The same for one node, as if there were no other: what would ban it does not count.
int outlook_on(const Board& board, ResourceId subject, NodeId node);

}  // namespace systole::pengine::engine::placing
