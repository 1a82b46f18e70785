#include "pengine/verify/ancestry.h"

#include <numeric>

namespace systole::pengine::engine::verifier {
namespace {

ActionId action_at(int index) { return ActionId(static_cast<std::size_t>(index)); }

}  // namespace

Ancestry::Ancestry(const Graph& graph) : inputs_(graph.actions.size()), is_found_(graph.actions.size()) {
  for (const Synapse& synapse : graph.synapses) inputs_[action_at(synapse.action)] = &synapse.inputs;
}

bool Ancestry::precedes(ActionId first, ActionId then) {
  if (!first || !then) return false;
  if (then != origin_) {
    for (const ActionId action : found_) is_found_[action] = false;
    origin_ = then;
    found_.assign(1, then);
    expanded_ = 0;
  }
  while (!is_found_[first] && expanded_ < found_.size()) {
    const std::vector<int>* inputs = inputs_[found_[expanded_++]];
    if (inputs == nullptr) continue;
    for (const int input : *inputs) {
      if (is_found_[action_at(input)]) continue;
      is_found_[action_at(input)] = true;
      found_.push_back(action_at(input));
    }
  }
  return is_found_[first];
}

void Ancestry::list_waiters() {
  first_waiter_.assign(inputs_.size() + 1, 0);
  for (const std::vector<int>* inputs : inputs_)
    if (inputs != nullptr)
      for (const int input : *inputs) ++first_waiter_[action_at(input).index()];
  std::partial_sum(first_waiter_.begin(), first_waiter_.end(), first_waiter_.begin());
  waiters_.resize(first_waiter_.back());
  for (const ActionId action : inputs_.ids())
    if (inputs_[action] != nullptr)
      for (const int input : *inputs_[action]) waiters_[--first_waiter_[action_at(input).index()]] = action;
}

const Table<ActionId, bool>& Ancestry::followers(ActionId first) {
  const auto [entry, is_new] = followers_.try_emplace(first, inputs_.size());
  Table<ActionId, bool>& follows = entry->second;
  if (!is_new) return follows;
  if (first_waiter_.empty()) list_waiters();
  for (std::vector<ActionId> open{first}; !open.empty();) {
    const std::size_t at = open.back().index();
    open.pop_back();
    for (std::size_t i = first_waiter_[at]; i < first_waiter_[at + 1]; ++i) {
      if (follows[waiters_[i]]) continue;
      follows[waiters_[i]] = true;
      open.push_back(waiters_[i]);
    }
  }
  return follows;
}

}  // namespace systole::pengine::engine::verifier
