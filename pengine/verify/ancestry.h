// Ancestry: which actions of a graph are complete before another begins, in every order that the graph
// allows.
#pragma once

#include <map>
#include <vector>

#include "pengine/verify/verifier.h"

namespace systole::pengine::engine::verifier {

class Ancestry {
 public:
  explicit Ancestry(const Graph& graph);

  // Searches back from `then`, nearest inputs first, and no further than to `first`. The next question about
  // the same `then` goes on from there. False if either is none.
  bool precedes(ActionId first, ActionId then);

  // All that wait for an action, directly or not. It is remembered, for the few that many wait for.
  const Table<ActionId, bool>& followers(ActionId first);

 private:
  Table<ActionId, const std::vector<int>*> inputs_;  // Null: it has no synapse.

  ActionId origin_;  // Of the search under way.
  std::vector<ActionId> found_;
  std::size_t expanded_ = 0;  // So many of `found_` have had their inputs added.
  Table<ActionId, bool> is_found_;

  // Those that have action i as an input are waiters_[first_waiter_[i]] up to the first waiter of i + 1.
  std::vector<std::size_t> first_waiter_;
  std::vector<ActionId> waiters_;
  std::map<ActionId, Table<ActionId, bool>> followers_;

  void list_waiters();
};

}  // namespace systole::pengine::engine::verifier
