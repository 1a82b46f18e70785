// What the place of a primary means for a resource that is colocated with it.
#pragma once

#include <vector>

#include "pengine/placement/board.h"

namespace systole::pengine::engine::placing {

// Where one copy of a primary is to be: the primitive, the group, an instance of a clone or a replica.
struct Position {
  NodeId node;           // None: it is stopped.
  ResourceId primitive;  // The one that chose the node.
  ResourceId missing;    // Its first primitive that has no node, if any.
};

// Whether the link decides which of the dependent's instances is promoted, rather than where they are.
bool about_promotion(const Configuration& config, const Link& link);

// False if the role that it names for the primary says nothing about where the dependent may run.
bool restricts_place(const Configuration& config, const Link& link);

// The copies of the link's primary that have the role that it names, as `subject` sees them: from outside, a
// bundle is on its hosts. Empty while the primary is not decided.
std::vector<Position> positions(const Board& board, ResourceId subject, const Link& link);

// Whether a part of the link's primary has its role at the node's place now, and is not to have it there.
bool primary_leaves(const Board& board, const Link& link, NodeId node);

// In a loop of colocations, a group's member can be placed before the one that it follows. That one,
// `member`, then has to join it.
void stay_with_early_member(const Board& board, ResourceId member, Sheet& sheet);

// Adds the terms that the link's primary gives to the primitive `subject`.
void follow(const Board& board, ResourceId subject, const Link& link, Sheet& sheet);

}  // namespace systole::pengine::engine::placing
