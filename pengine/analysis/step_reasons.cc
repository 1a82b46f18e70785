// Why a step is due, and the root cause of one that is blocked.
#include <fmt/format.h>

#include <set>

#include "pengine/analysis/gather_reasons.h"
#include "pengine/graph/decisions.h"
#include "pengine/graph/names.h"

namespace systole::pengine {
namespace {

using engine::Motive, engine::Step, engine::StepId, engine::Verb;

class MotiveReader {
 public:
  MotiveReader(const engine::Stages& stages, const Quorum& quorum)
      : cluster_(stages.cluster),
        placement_(stages.placement),
        transition_(stages.transition),
        quorum_(quorum),
        roots_(stages.transition.steps.size()) {}

  // Empty if the placement alone asks for it.
  std::string why_due(StepId id) {
    const Step& step = transition_.steps[id];
    if (step.verb == Verb::kFence || step.verb == Verb::kUnfence)
      return fencing_reason({cluster_, placement_, transition_}, id);
    const Motive& due = transition_.outcomes[id].due;
    switch (due.kind) {
      case Motive::Kind::kNoQuorum:
      case Motive::Kind::kFrozen:
        return quorum_lack(quorum_);
      case Motive::Kind::kMultiple:
        return "it is active on several nodes";
      case Motive::Kind::kChanged:
        return "its definition changed";
      case Motive::Kind::kAsked:
        return "an administrator has asked for its restart";
      case Motive::Kind::kPending:
        return "an earlier transition began it, and it has not finished";
      case Motive::Kind::kRequired:
        return due.step ? words(due.step) + " requires it" : "";
      case Motive::Kind::kNotLive:
        return "it cannot migrate live because of " + words(due.step);
      case Motive::Kind::kUnrunnable:
      case Motive::Kind::kColocation:
        return because_of(due.step);
      default:
        return "";
    }
  }

  std::string why_blocked(StepId id) {
    const StepId next = transition_.outcomes[id].obstacle.step;
    return next ? because_of(next) : own_obstacle(id);
  }

  std::string unreachable(engine::NodeId node) const {
    if (!node) return "";
    const std::string& name = cluster_.config[node].name;
    if (!cluster_.observed[node].unclean)
      return name + (cluster_.observed[node].pending ? " is still joining" : " is offline");
    const engine::FencingPolicy& fencing = cluster_.config.policy.fencing;
    const std::string why = !fencing.enabled                     ? "fencing is disabled"
                            : !fencing.has_device                ? "no fencing device is configured"
                            : cluster_.config.policy.maintenance ? "the cluster is in maintenance mode"
                            : !quorum_.held                      ? quorum_lack(quorum_)
                                                                 : "";
    return fmt::format("{} is unclean and cannot be fenced{}{}", name, why.empty() ? "" : ": ", why);
  }

 private:
  std::string because_of(StepId id) {
    if (!id) return "";
    const StepId root = root_of(id);
    const std::string cause = own_obstacle(root);
    return fmt::format("it depends on {}{}", words(root),
                       cause.empty() ? ", which is not possible" : ", but " + cause);
  }

  // The end of the chain of obstacles. Chains are long and share their tails, so each is followed once.
  StepId root_of(StepId id) {
    std::vector<StepId> path;
    while (!roots_[id]) {
      roots_[id] = id;
      path.push_back(id);
      if (const StepId next = transition_.outcomes[id].obstacle.step) id = next;
    }
    const StepId root = roots_[id];
    for (const StepId each : path) roots_[each] = root;
    return root;
  }

  std::string own_obstacle(StepId id) const {
    const Step& step = transition_.steps[id];
    const std::string resource = step.resource ? cluster_.config[step.resource].id : "it";
    switch (transition_.outcomes[id].obstacle.kind) {
      case Motive::Kind::kNoQuorum:
      case Motive::Kind::kFrozen:
        return quorum_lack(quorum_);
      case Motive::Kind::kNoNode:
        if (step.resource && placement_[step.resource].obstacle == engine::Obstacle::kNoQuorum)
          return quorum_lack(quorum_);
        if (step.resource && placement_[step.resource].obstacle == engine::Obstacle::kTargetRole)
          return resource + " is to be stopped";
        if (step.verb == Verb::kPromote && placement_[step.resource].node)
          return resource + " is not chosen for promotion";
        return "no node can run " + resource;
      case Motive::Kind::kUnmanaged:
        if (step.resource && cluster_.observed[step.resource].block != engine::Block::kNone)
          return resource + " is blocked";
        return resource + " is not managed";
      case Motive::Kind::kUnreachable:
        return unreachable(step.node);
      case Motive::Kind::kPaused:
        return pause_of(step);
      case Motive::Kind::kWithheld:
        return "the plan verifier has withheld it as unsafe";
      default:
        return "";
    }
  }

  std::string pause_of(const Step& step) const {
    const std::string& id = cluster_.config.definition(step.resource).id;
    if (placement_[step.resource].pause == engine::Pause::kForPromotion)
      return fmt::format("another instance of {} is promoted first", id);
    const engine::Streak& streak = *cluster_.observed[step.resource].streak(step.node);
    return fmt::format(
        "{} has failed {} times in a row on {}, and is restarted after a pause of up to a minute", id,
        streak.count, cluster_.config[step.node].name);
  }

  // "the start of db"
  std::string words(StepId id) const {
    if (!id) return "another action";
    const Step& step = transition_.steps[id];
    if (step.verb == Verb::kJoin) return "one of several resources";
    if (!step.resource) {
      const char* what = step.verb == Verb::kFence     ? "fencing"
                         : step.verb == Verb::kUnfence ? "unfencing"
                                                       : "shutdown";
      return fmt::format("the {} of {}", what, cluster_.config[step.node].name);
    }
    std::string_view what = step.is_milestone() ? task_name(step.task) : operation_of(step);
    if (step.verb == Verb::kProbe) what = "probe";
    if (what == "promote") what = "promotion";
    if (what == "demote") what = "demotion";
    return fmt::format("the {} of {}", what, cluster_.config[step.resource].id);
  }

  const engine::Cluster& cluster_;
  const engine::Placement& placement_;
  const engine::Transition& transition_;
  const Quorum& quorum_;
  engine::Table<StepId, StepId> roots_;
};

}  // namespace

void gather_step_reasons(const engine::Stages& stages, const std::vector<engine::Source>& sources,
                         Reasons& reasons) {
  const engine::Configuration& config = stages.cluster.config;
  MotiveReader reader(stages, reasons.quorum);
  for (const engine::Source& source : sources)
    reasons.actions.push_back(source.step ? reader.why_due(source.step) : "");
  std::set<engine::NodeId> fenced;
  for (const StepId id : stages.transition.steps.ids()) {
    const Step& step = stages.transition.steps[id];
    if (step.verb == Verb::kFence && stages.transition.outcomes[id].in_graph()) fenced.insert(step.node);
    if (stages.transition.fate(id) != engine::Fate::kBlocked || step.is_milestone() || !step.resource ||
        !step.node)
      continue;
    reasons.blocked.push_back({config[step.resource].id, std::string(operation_of(step)),
                               config[step.node].name, reader.why_blocked(id)});
  }
  for (const engine::NodeId node : config.nodes.ids())
    if (stages.cluster.observed[node].unclean && !fenced.contains(node))
      reasons.unfenced.push_back({config[node].name, reader.unreachable(node)});
}

}  // namespace systole::pengine
