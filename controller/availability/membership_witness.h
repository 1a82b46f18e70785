// MembershipWitness: decides which changes of membership and quorum this node puts on record. Pure.
//
// Of the nodes that went from one view to the next together, the one with the lowest id writes. A partition
// without quorum does not call the others lost, because it may be the one that is cut off.
#pragma once

#include "controller/availability/cluster_events.h"
#include "controller/node.h"

namespace systole::controller::availability {

class MembershipWitness {
 public:
  struct Seen {
    Entry entry;
    std::optional<NodeId> lost = {};  // It happened when that node was last heard.
  };

  // What has changed since the last call.
  std::vector<Seen> look(Node& node, const FencedNodes& fenced);

 private:
  std::vector<NodeLife> members_;
  bool quorate_ = false, was_ever_quorate_ = false;
};

}  // namespace systole::controller::availability
