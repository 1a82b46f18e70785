#include "admin/changes/step_order.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>

namespace systole::crm {
namespace {

// Gives each action a turn that is later than those of all actions that it waits for.
class ActionTurns {
 public:
  explicit ActionTurns(const pengine::Graph& graph)
      : inputs_(graph.actions.size()), turns_(graph.actions.size()), seen_(graph.actions.size()) {
    for (const pengine::Synapse& synapse : graph.synapses)
      inputs_[static_cast<std::size_t>(synapse.action)].assign(synapse.inputs.rbegin(),
                                                               synapse.inputs.rend());
  }

  // An action that is asked for earlier gets an earlier turn, unless it has to wait.
  std::size_t of(std::size_t action) {
    for (std::vector<std::size_t> path{action}; !path.empty();) {
      const std::size_t at = path.back();
      seen_[at] = true;
      if (inputs_[at].empty()) {
        if (turns_[at] == 0) turns_[at] = ++last_turn_;
        path.pop_back();
        continue;
      }
      const auto input = static_cast<std::size_t>(inputs_[at].back());
      inputs_[at].pop_back();
      if (!seen_[input]) path.push_back(input);
    }
    return turns_[action];
  }

 private:
  std::vector<std::vector<int>> inputs_;  // Those that are yet to be visited.
  std::vector<std::size_t> turns_;        // 0: none yet.
  std::vector<bool> seen_;
  std::size_t last_turn_ = 0;
};

std::vector<std::string> action_keys(const pengine::Decision& decision) {
  if (decision.action == "Fence") return {"stonith " + decision.from};
  std::vector<std::string> keys;
  for (const char* task : {"demote", "stop", "migrate_from", "start", "reload-agent", "promote"})
    keys.push_back(fmt::format("{}_{}_0", decision.resource, task));
  return keys;
}

}  // namespace

void sort_by_turn(pengine::Plan& plan) {
  if (plan.decisions.size() < 2) return;
  std::map<std::string, std::vector<std::size_t>> actions;
  for (std::size_t i = 0; i < plan.graph.actions.size(); ++i) {
    const pengine::Action& action = plan.graph.actions[i];
    const std::string& key = action.internal_key.empty() ? action.key : action.internal_key;
    actions[action.task == "stonith" ? "stonith " + action.node : key].push_back(i);
  }
  ActionTurns turns(plan.graph);
  std::multimap<std::size_t, pengine::Decision> sorted;
  for (pengine::Decision& decision : plan.decisions) {
    std::size_t last = 0;
    for (const std::string& key : action_keys(decision))
      if (const auto found = actions.find(key); found != actions.end())
        for (const std::size_t action : found->second) last = std::max(last, turns.of(action));
    sorted.emplace(last == 0 || decision.blocked ? std::numeric_limits<std::size_t>::max() : last,
                   std::move(decision));
  }
  plan.decisions.clear();
  for (auto& [turn, decision] : sorted) plan.decisions.push_back(std::move(decision));
}

}  // namespace systole::crm
