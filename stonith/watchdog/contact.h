// Contact: whether a safe message that returns to this node proves that nobody is waiting for its reset.
// Pure.
//
// It does in a view that has quorum to the exclusion of others. It also does when all absent nodes have shut
// down cleanly: promises are kept in the CIB's status section, which a daemon forgets when it ends. So the
// last node of a cluster that is being stopped is not reset.
#pragma once

#include <set>
#include <vector>

#include "base/ids.h"

namespace systole::stonith {

class Contact {
 public:
  // Events of the membership, in its order.
  void on_transitional(const std::vector<NodeLife>& surviving);
  void on_view(const std::vector<NodeLife>& members);
  void on_quorum(bool exclusive) { exclusive_ = exclusive; }
  void on_farewell(const NodeLife& life);  // A member says that its daemon is ending.
  void set_configured(std::set<NodeId> nodes) { configured_ = std::move(nodes); }

  bool sound() const { return exclusive_ || others_shut_down(); }
  // Between on_transitional() and on_view() a safe message reaches only those who stay together.
  bool proves() const { return !changing_ && sound(); }
  // Whether every node that could count on this node's watchdog gets what is delivered safely now.
  bool reaches_all() const { return sound() && !(changing_ && lost_somebody_); }
  bool is_changing() const { return changing_; }
  bool has_shut_down(NodeId node) const { return shut_down_.contains(node); }

 private:
  bool others_shut_down() const;

  std::vector<NodeLife> members_;
  std::set<NodeId> configured_;
  std::set<NodeId> shut_down_;
  bool exclusive_ = false, changing_ = false, lost_somebody_ = false;
};

}  // namespace systole::stonith
