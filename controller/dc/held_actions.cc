#include "controller/dc/held_actions.h"

#include <algorithm>
#include <map>
#include <set>

#include "controller/actions.h"
#include "pengine/replan/parts.h"

namespace systole::controller {
namespace {

using pengine::Action;

bool cuts_off_a_node(const Action& action) {
  return action.kind == Action::Kind::kCluster && action.task == "stonith" &&
         action_attribute(action, "CRM_meta_stonith_action") != "on";
}

// Unrelated resources meet in these, so they pass a wait on only to what follows them.
bool is_shared(const Action& action) {
  return cuts_off_a_node(action) || action.task == "do_shutdown" || action.key == "all-fenced";
}

class Holder {
 public:
  Holder(const pengine::Graph& graph, const pengine::engine::Configuration& config)
      : graph_(graph),
        config_(config),
        parts_(config),
        held_(graph.actions.size()),
        neighbours_(graph.actions.size()) {
    for (const pengine::Synapse& synapse : graph.synapses) {
      const auto then = static_cast<std::size_t>(synapse.action);
      for (const int input : synapse.inputs) {
        const auto first = static_cast<std::size_t>(input);
        neighbours_[first].push_back(then);
        if (!is_shared(graph.actions[first]) && !is_shared(graph.actions[then]))
          neighbours_[then].push_back(first);
      }
    }
    for (std::size_t i = 0; i < graph.actions.size(); ++i)
      if (const auto part = part_of(graph.actions[i])) by_part_[*part].push_back(i);
  }

  std::vector<bool> hold_for(std::span<const Action> running) && {
    std::set<std::size_t> busy;
    bool all = false;
    for (const Action& action : running) {
      const auto part = part_of(action);
      all |= !part;
      if (part) busy.insert(*part);
      if (part) hold_part(*part);
      if (const auto way = connection_to(action.node)) hold_part(*way);
    }
    // What replaces a deleted resource may be the same service under another name.
    all |= std::ranges::any_of(graph_.actions, [&](const Action& action) {
      return action.kind == Action::Kind::kResource && action.task == "stop" && !part_of(action);
    });
    for (std::size_t i = 0; i < graph_.actions.size(); ++i) {
      const Action& action = graph_.actions[i];
      const auto way = connection_to(action.node);
      const bool is_unknown =
          action.kind != Action::Kind::kPseudo && action.task != "stonith" && !part_of(action);
      if (all || is_unknown || (way && busy.contains(*way))) hold(i);
    }
    while (!open_.empty()) {
      const std::size_t index = open_.back();
      open_.pop_back();
      for (const std::size_t other : neighbours_[index]) hold(other);
      if (const auto part = part_of(graph_.actions[index])) hold_part(*part);
    }
    return std::move(held_);
  }

 private:
  std::optional<std::size_t> part_of(const Action& action) const {
    if (action.task == "clear_failcount")
      return parts_.find(action.key.substr(0, action.key.rfind("_clear_failcount")));
    return action.resource.empty() ? std::nullopt : parts_.find(action.resource);
  }

  // The part that has the connection of a remote or guest node.
  std::optional<std::size_t> connection_to(const std::string& name) const {
    const pengine::engine::NodeId node = config_.find_node(name);
    if (!node || !config_[node].connection) return std::nullopt;
    return parts_.find(config_[config_[node].connection].id);
  }

  void hold(std::size_t index) {
    if (held_[index] || cuts_off_a_node(graph_.actions[index])) return;
    held_[index] = true;
    open_.push_back(index);
  }

  void hold_part(std::size_t part) {
    if (const auto actions = by_part_.extract(part))
      for (const std::size_t index : actions.mapped()) hold(index);
  }

  const pengine::Graph& graph_;
  const pengine::engine::Configuration& config_;
  const pengine::engine::Parts parts_;
  std::vector<bool> held_;
  std::vector<std::vector<std::size_t>> neighbours_;         // To which each action passes its wait on.
  std::map<std::size_t, std::vector<std::size_t>> by_part_;  // Of the parts that are not held yet.
  std::vector<std::size_t> open_;
};

}  // namespace

std::vector<bool> held_actions(const pengine::Graph& graph, std::span<const pengine::Action> running,
                               const pengine::engine::Configuration& config) {
  if (running.empty()) return std::vector<bool>(graph.actions.size());
  return Holder(graph, config).hold_for(running);
}

}  // namespace systole::controller
