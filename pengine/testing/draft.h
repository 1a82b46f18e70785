// For tests of the verifier: a graph as the scheduler makes it, and ways to spoil it.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "pengine/dependencies/course.h"
#include "pengine/graph/plan.h"
#include "pengine/verify/timeline.h"

namespace systole::pengine::engine::verifier {

// Actions are called "start a n1" and "stonith n3"; instances go without their number.
struct Draft {
  explicit Draft(const std::string& xml) : cluster(read_cluster(*cib::Document::parse(xml), {})) {
    const Course course = plan_course(cluster, {});
    graph = make_plan({cluster, course.placement, course.transition}, {.attributes = false}).graph;
  }

  static std::string name(const Action& action) {
    if (action.resource.empty()) return action.task + " " + action.node;
    return fmt::format("{} {} {}", action.task, without_instance(action.resource), action.node);
  }
  std::size_t find(const std::string& wanted) const {
    const auto found = std::ranges::find(graph.actions, wanted, name);
    EXPECT_NE(found, graph.actions.end()) << wanted << " is not in " << graph.to_xml(0);
    return found == graph.actions.end() ? 0 : static_cast<std::size_t>(found - graph.actions.begin());
  }

  // It runs nothing any more, but passes orders on.
  Draft& drop(const std::string& action) {
    graph.actions[find(action)].kind = Action::Kind::kPseudo;
    return *this;
  }
  // It waits for these only.
  Draft& rewire(const std::string& action, const std::vector<std::string>& inputs = {}) {
    std::vector<int>& list = graph.synapses[find(action)].inputs;
    list.clear();
    for (const std::string& input : inputs) list.push_back(static_cast<int>(find(input)));
    return *this;
  }
  Draft& add(const std::string& task, const std::string& instance, const std::string& node,
             const std::vector<std::string>& inputs = {}) {
    const int index = static_cast<int>(graph.actions.size());
    Synapse synapse{index, 0, index, {}};
    for (const std::string& input : inputs) synapse.inputs.push_back(static_cast<int>(find(input)));
    graph.synapses.push_back(std::move(synapse));
    Action& action = graph.actions.emplace_back();
    action.kind = Action::Kind::kResource;
    action.task = task;
    action.key = op_key(instance, task);
    action.resource = instance;
    action.node = node;
    return *this;
  }

  Cluster cluster;
  Graph graph;
};

}  // namespace systole::pengine::engine::verifier
