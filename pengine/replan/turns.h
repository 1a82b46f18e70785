// Turns: what the placement of each top-level resource added to the load on the nodes, and where that load
// decided. A plan of some parts replays the turns of the others.
#pragma once

#include <vector>

#include "pengine/placement/placement.h"
#include "pengine/replan/parts.h"

namespace systole::pengine::engine {

class Turns {
 public:
  // From a configuration of all resources.
  Turns(const Configuration& config, const Parts& parts);

  std::size_t count() const { return turns_.size(); }
  // The place of a top-level resource among the turns; count() if it is not configured.
  std::size_t rank(std::string_view root) const;

  // Notes the turns of a placement of all or some resources, made with PlacementOptions::ties.
  void remember(const Configuration& config, const Placement& placement);

  class Replay {
   public:
    Replay(const Turns& turns, const std::vector<bool>& selected) : turns_(turns), selected_(selected) {}
    // Adds the load of the parts that are not selected, up to the turn of `root` (empty: to the end).
    void advance(std::string_view root, Table<NodeId, int>& load);
    // The parts among them that would choose another node now.
    const std::vector<std::size_t>& overturned() const { return overturned_; }

   private:
    const Turns& turns_;
    const std::vector<bool>& selected_;
    std::size_t next_ = 0;
    std::vector<std::size_t> overturned_;
  };

 private:
  struct Pick {
    NodeId node;
    std::vector<NodeId> rivals;  // LoadTie::rivals
  };
  struct Turn {
    std::size_t part = 0;
    std::vector<Pick> picks;
  };
  std::vector<Turn> turns_;
  TextTable<std::size_t> rank_;  // By the id of the top-level resource.
};

}  // namespace systole::pengine::engine
