// Turns: what the assignment of each top-level resource did to the number of resources on each node, and
// where that number decided. With a scope, what is left out counts as if it had had its turn.
#pragma once

#include <vector>

#include "pengine/model.h"

namespace systole::pengine::engine {

class Turns {
 public:
  explicit Turns(Cluster& c) : c_(c) {}
  void begin(const Resource* r);  // Null: the rest of what is left out.
  void end();

 private:
  void count_left_out(const Resource* r);
  int winner(const Turn& turn, const Tie& tie) const;
  void repeat(const Turn& turn, int part);

  Cluster& c_;
  std::size_t rank_ = 0;
  std::vector<int> before_;  // By slot: how many there were when the turn began.
};

// The first of the nodes was taken, because there were fewer resources on it than on others that were as
// good.
void note_tie(Cluster& c, const std::vector<Place>& nodes, const Node* active);

}  // namespace systole::pengine::engine
