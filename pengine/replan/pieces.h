// Pieces: what each top-level resource adds to a plan. A plan of some parts is completed with the pieces of
// the others. Those refer to nothing outside their part but fencing.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "pengine/graph/plan.h"
#include "pengine/replan/turns.h"

namespace systole::pengine::engine {

// Whether an action is the fencing of a node, which any part may wait for.
inline bool is_fencing(const Action& action) { return action.task == "stonith"; }

class Pieces {
 public:
  explicit Pieces(std::size_t roots) : pieces_(roots + 1) {}

  // Replaces the pieces of the resources in `config` by those of their plan. False if it fences other nodes
  // than the plans before it; the pieces are then of no use.
  bool take(const Configuration& config, const Turns& turns, const Plan& plan,
            const std::vector<Source>& sources);

  // Gives the plan that was taken last the actions and decisions of all pieces.
  void complete(Plan& plan) const;

 private:
  using Ref = std::pair<std::size_t, std::size_t>;  // A piece, and an action in it.
  struct Piece {
    std::vector<Action> actions;
    std::vector<std::vector<Ref>> inputs;  // Of each action. Behind the last piece: the nth fencing.
    std::vector<Decision> decisions;
  };

  std::vector<Piece> pieces_;  // By rank; the last has what belongs to no configured resource.
  std::optional<std::vector<std::string>> fencings_;  // Their keys.
};

}  // namespace systole::pengine::engine
