#include "admin/changes/move_obstacle.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "report/explain_text.h"

namespace systole::crm {
namespace {

// The clauses that speak against the node; those that count for it would only distract.
std::vector<std::string> objections_to(const pengine::Explanation& explanation,
                                       const pengine::InstanceExplanation& instance,
                                       pengine::NodeExplanation node) {
  std::erase_if(node.reasons,
                [](const pengine::Reason& reason) { return reason.score > -pengine::kInfinity; });
  return report::placement_clauses(explanation, instance, node);
}

// What outweighs a move, or weighs as much: scores of INFINITY for the node where the resource stays.
std::vector<std::string> holds_elsewhere(const pengine::Explanation& explanation) {
  std::vector<std::string> clauses;
  for (const pengine::InstanceExplanation& instance : explanation.instances)
    for (const pengine::NodeExplanation& node : instance.nodes)
      for (const pengine::Reason& reason : node.reasons)
        if (const std::string clause = report::reason_text(reason);
            node.here && reason.score >= pengine::kInfinity && !reason.promotion &&
            !reason.id.starts_with('#') && !std::ranges::contains(clauses, clause))
          clauses.push_back(clause);
  return clauses;
}

bool is_to_be_stopped(const pengine::InstanceExplanation& instance) {
  return std::ranges::any_of(instance.nodes, [](const pengine::NodeExplanation& node) {
    return std::ranges::any_of(node.reasons, [](const pengine::Reason& reason) {
      return reason.cause == pengine::Cause::kStopped && reason.id == "target-role" && !reason.promotion;
    });
  });
}

std::optional<std::string> promotion_obstacle(const pengine::Explanation& explanation,
                                              const std::string& node) {
  for (const pengine::InstanceExplanation& instance : explanation.instances) {
    const pengine::InstancePlacement& placement = instance.placement;
    const bool stays = placement.to == node && placement.from == std::vector{node};
    if (stays && placement.promotable && placement.next_role != "Promoted")
      return fmt::format("{} will not be promoted on {}: {}", explanation.resource, node,
                         fmt::join(report::promotion_clauses(explanation, instance), "; "));
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> move_obstacle(const cib::Document& moved, WallTime now,
                                         const std::string& resource, const std::string& node,
                                         const std::vector<std::string>& parts) {
  auto explanation = pengine::explain(moved, local_time(now), resource, {.node = node, .max_trials = 0});
  if (explanation && !parts.empty())
    std::erase_if(explanation->instances, [&](const pengine::InstanceExplanation& instance) {
      return std::ranges::count(parts, instance.placement.resource) == 0;
    });
  if (!explanation || explanation->instances.empty()) return std::nullopt;
  const auto arrives = [&](const pengine::InstanceExplanation& instance) {
    return node.empty() ? !instance.placement.to.empty() : instance.placement.to == node;
  };
  if (std::ranges::any_of(explanation->instances, arrives))
    return node.empty() ? std::nullopt : promotion_obstacle(*explanation, node);
  if (node.empty()) return fmt::format("No other node can run {}, so it will stop", resource);
  const pengine::InstanceExplanation& first = explanation->instances.front();
  if (is_to_be_stopped(first))
    return fmt::format("{} will not run on {} while its target-role is Stopped", resource, node);
  for (const pengine::NodeExplanation& target : first.nodes) {
    if (target.verdict.node != node) continue;
    const bool is_allowed =
        target.verdict.state == pengine::NodeVerdict::State::kUsable && target.verdict.score >= 0;
    if (const auto holds = holds_elsewhere(*explanation); is_allowed && !holds.empty())
      return fmt::format("{} will not move to {}: it is held on {}, because {}", resource, node,
                         first.placement.to, fmt::join(holds, "; "));
    return fmt::format("{} will not move to {}: {}", resource, node,
                       fmt::join(objections_to(*explanation, first, target), "; "));
  }
  return std::nullopt;
}

}  // namespace systole::crm
