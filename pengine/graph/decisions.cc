#include "pengine/graph/decisions.h"

#include <fmt/format.h>

#include "pengine/graph/names.h"

namespace systole::pengine::engine {
namespace {

// "db start"
std::string step_words(const Stages& stages, StepId id) {
  if (!id) return "step";
  const Step& step = stages.transition.steps[id];
  if (step.verb == Verb::kJoin) return name_step(stages.cluster, step, Fate::kHappens).key;
  if (!step.resource) return std::string(operation_of(step));
  return fmt::format("{} {}", stages.cluster.config[step.resource].id, operation_of(step));
}

// What follows "due to". Tools parse these words.
std::string motive_words(const Stages& stages, const Motive& motive) {
  switch (motive.kind) {
    case Motive::Kind::kNoNode:
      return "node availability";
    case Motive::Kind::kNoQuorum:
      return "no quorum";
    case Motive::Kind::kFrozen:
      return "quorum freeze";
    case Motive::Kind::kMultiple:
      return "being multiply active";
    case Motive::Kind::kChanged:
      return kChangedDefinition;
    case Motive::Kind::kAsked:
      return "a restart request";
    case Motive::Kind::kPaused:
      return "a pause before its start";
    case Motive::Kind::kWithheld:
      return "plan verification";
    case Motive::Kind::kRequired:
      return "required " + step_words(stages, motive.step);
    case Motive::Kind::kUnrunnable:
      return "unrunnable " + step_words(stages, motive.step);
    case Motive::Kind::kNotLive:
      return "unmigrateable " + step_words(stages, motive.step);
    case Motive::Kind::kColocation:
      if (const ResourceId other = motive.step ? stages.transition.steps[motive.step].resource : ResourceId())
        return "colocation with " + stages.cluster.config[other].id;
      return "";
    default:
      return "";
  }
}

Decision fencing_decision(const Stages& stages, StepId id) {
  const Step& step = stages.transition.steps[id];
  const Node& node = stages.cluster.config[step.node];
  Decision decision;
  decision.action = "Fence";
  decision.from = node.name;
  decision.fence_action = step.name;
  decision.reason = fencing_reason(stages, id);
  const std::string container =
      node.container ? fmt::format(" (resource: {})", stages.cluster.config[node.container].id) : "";
  decision.text = fmt::format("Fence ({}) {}{} '{}'", step.name, node.name, container, decision.reason);
  return decision;
}

// Names what the steps of one primitive amount to.
class Verdict {
 public:
  Verdict(const Stages& stages, ResourceId resource, bool reloads, std::vector<Decision>& out)
      : stages_(stages),
        transition_(stages.transition),
        resource_(resource),
        reloads_(reloads),
        state_(stages.cluster.observed[resource]),
        steps_(stages.transition.of[resource]),
        out_(out) {}

  void tell() {
    if (withheld(steps_.migrate_from)) return set_reason(add("Migrate", source(), target()), steps_.start);
    if (taken(steps_.migrate_from)) {
      const Step& arrival = transition_.steps[steps_.migrate_from];
      add("Migrate", arrival.peer, arrival.node);
    } else if (state_.active.empty()) {
      tell_start();
    } else if (const StepId stop = first_due(steps_.stops)) {
      tell_stop(stop);
    } else if (due(steps_.start) && !state_.on(target())) {
      tell_start();
    } else {
      tell_role_change();
    }
    tell_withheld();
  }

 private:
  bool withheld(StepId step) const {
    return step && transition_.outcomes[step].obstacle.kind == Motive::Kind::kWithheld;
  }
  bool due(StepId step) const { return transition_.fate(step) != Fate::kUnneeded && !withheld(step); }
  bool taken(StepId step) const { return transition_.in_graph(step); }
  StepId first_due(const std::vector<StepId>& steps) const {
    const auto found = std::ranges::find_if(steps, [&](StepId step) { return due(step); });
    return found == steps.end() ? StepId() : *found;
  }
  NodeId target() const { return stages_.placement[resource_].node; }
  NodeId source() const { return state_.active.front().node; }
  std::string name(NodeId node) const { return node ? stages_.cluster.config[node].name : ""; }

  Decision& add(const char* action, NodeId from, NodeId to) {
    Decision& decision = out_.emplace_back();
    decision.resource = stages_.cluster.config[resource_].id;
    decision.action = action;
    decision.from = name(from);
    decision.to = name(to);
    return decision;
  }

  // Roles are told where there is more than being started.
  void set_roles(Decision& decision, Role next) const {
    if (state_.role <= Role::kStarted && next <= Role::kStarted) return;
    decision.role = role_name(state_.role);
    if (next != state_.role && next != Role::kStopped) decision.next_role = role_name(next);
  }

  void set_reason(Decision& decision, StepId step) const {
    const Outcome& outcome = transition_.outcomes[step];
    decision.blocked = outcome.fate == Fate::kBlocked;
    if (decision.blocked) decision.reason = motive_words(stages_, outcome.obstacle);
    if (decision.reason.empty()) decision.reason = motive_words(stages_, outcome.due);
  }

  // What the verifier has withheld has a line of its own, after what is still done.
  void tell_withheld() {
    if (withheld(steps_.start)) return set_reason(add("Start", {}, target()), steps_.start);
    if (!withheld(steps_.promote)) return;
    Decision& decision = add("Promote", target(), target());
    decision.role = role_name(Role::kUnpromoted);
    decision.next_role = role_name(Role::kPromoted);
    set_reason(decision, steps_.promote);
  }

  void tell_start() {
    if (!target() || !due(steps_.start)) return;
    const bool promotes = due(steps_.promote);
    Decision& decision = add(promotes ? "Promote" : "Start", {}, target());
    if (promotes) set_roles(decision, Role::kPromoted);
    if (!taken(steps_.start))
      set_reason(decision, steps_.start);
    else if (promotes && !taken(steps_.promote))
      set_reason(decision, steps_.promote);
  }

  void tell_stop(StepId stop) {
    if (!target()) {
      for (const StepId each : steps_.stops)
        if (due(each) && state_.on(transition_.steps[each].node)) add_stop(each);
      return;
    }
    if (transition_.fate(steps_.start) == Fate::kBlocked) {
      Decision& decision = add_stop(stop);
      const Motive& obstacle = transition_.outcomes[steps_.start].obstacle;
      if (!decision.blocked && obstacle.step) decision.reason = motive_words(stages_, obstacle);
      return;
    }
    const bool surplus =
        state_.active.size() > 1 &&
        stages_.cluster.config.settings(resource_).multiple_active == MultipleActive::kStopUnexpected;
    // It stays, and only another node is cleaned up.
    if (!due(steps_.start) && !surplus) return tell_role_change();
    const NodeId from = due(steps_.start) ? source() : target();
    Decision& decision = add(state_.failed      ? "Recover"
                             : from == target() ? "Restart"
                                                : "Move",
                             from, target());
    const bool stays_unpromoted = transition_.fate(steps_.promote) == Fate::kBlocked;
    set_roles(decision, stays_unpromoted ? Role::kUnpromoted : stages_.placement[resource_].role);
    set_reason(decision, stop);
    const Motive& start = transition_.outcomes[steps_.start].due;
    if (decision.action == "Move")
      decision.reason = start.kind == Motive::Kind::kNotLive ? motive_words(stages_, start) : "";
  }

  Decision& add_stop(StepId stop) {
    Decision& decision = add("Stop", transition_.steps[stop].node, {});
    set_roles(decision, Role::kStopped);
    set_reason(decision, stop);
    return decision;
  }

  void tell_role_change() {
    const StepId demote = first_due(steps_.demotes);
    if (!demote && reloads_)
      return set_roles(add("Reload", source(), source()), stages_.placement[resource_].role);
    if (!demote && (!due(steps_.promote) || state_.role == Role::kPromoted)) return;
    const char* action = !demote ? "Promote" : due(steps_.promote) ? "Re-promote" : "Demote";
    Decision& decision = add(action, source(), source());
    set_roles(decision, due(steps_.promote) ? Role::kPromoted : Role::kUnpromoted);
    if (const StepId first = demote ? demote : steps_.promote; !taken(first)) set_reason(decision, first);
  }

  const Stages& stages_;
  const Transition& transition_;
  ResourceId resource_;
  bool reloads_;
  const ResourceState& state_;
  const RoleSteps& steps_;
  std::vector<Decision>& out_;
};

// "n1 -> n2", "Unpromoted -> Promoted n1"
std::string movement(const Decision& d) {
  const bool moves = !d.from.empty() && !d.to.empty() && d.from != d.to;
  const std::string& node = d.to.empty() ? d.from : d.to;
  const std::string role = d.role.empty() ? "" : d.role + " ";
  const std::string next = d.next_role.empty() ? "" : d.next_role + " ";
  if (moves && next.empty() && !role.empty()) return fmt::format("{} -> {} {}", d.from, d.to, d.role);
  if (moves) return fmt::format("{}{} -> {}{}", role, d.from, next, d.to);
  return next.empty() ? role + node : fmt::format("{}-> {}{}", role, next, node);
}

// A bundle is told replica by replica.
std::vector<ResourceId> in_telling_order(const Configuration& config, ResourceId root) {
  if (config[root].kind != Resource::Kind::kBundle) return config.primitives(root);
  std::vector<ResourceId> all = config.primitives(root);
  std::ranges::stable_sort(
      all, {}, [&](ResourceId id) { return std::pair(config[id].replica, bool(config[id].clone)); });
  return all;
}

}  // namespace

std::string fencing_reason(const Stages& stages, StepId id) {
  const Step& step = stages.transition.steps[id];
  const Motive& due = stages.transition.outcomes[id].due;
  if (step.verb == Verb::kFence) {
    const std::string& observed = stages.cluster.observed[step.node].fence_reason;
    return observed.empty() ? "its connection cannot be restored, and resources may be active there"
                            : observed;
  }
  if (due.kind == Motive::Kind::kChanged) return "a fencing device's definition changed";
  return due.step ? "required by " + step_words(stages, due.step) : "the node has not been unfenced";
}

std::vector<Decision> decisions_of(const Stages& stages) {
  const Configuration& config = stages.cluster.config;
  std::vector<Decision> decisions;
  std::vector<bool> busy(config.resources.size()), reloads(config.resources.size());
  for (const StepId id : stages.transition.steps.ids()) {
    const Step& step = stages.transition.steps[id];
    const Outcome& outcome = stages.transition.outcomes[id];
    if (step.resource && outcome.fate != Fate::kUnneeded) busy[config[step.resource].top.index()] = true;
    if (!outcome.in_graph()) continue;
    if (step.verb == Verb::kFence || step.verb == Verb::kUnfence)
      decisions.push_back(fencing_decision(stages, id));
    if (step.verb == Verb::kReload) reloads[step.resource.index()] = true;
  }
  for (const ResourceId root : config.roots) {
    if (!busy[root.index()]) continue;
    for (const ResourceId resource : in_telling_order(config, root))
      if (stages.cluster.observed[resource].managed)
        Verdict(stages, resource, reloads[resource.index()], decisions).tell();
  }
  write_texts(decisions);
  return decisions;
}

void write_texts(std::vector<Decision>& decisions) {
  constexpr std::size_t kShort = 5;  // Names up to this length get narrower columns.
  std::size_t resource_width = kShort, movement_width = kShort;
  for (Decision& d : decisions) {
    if (d.action == "Fence") continue;
    d.text = movement(d);
    resource_width = std::max(resource_width, d.resource.size());
    movement_width = std::max(movement_width, d.text.size());
  }
  resource_width += resource_width > kShort ? 5 : 3;
  for (Decision& d : decisions) {
    if (d.action == "Fence") continue;
    d.text =
        fmt::format("{:<8}   {:<{}}( {:>{}} )", d.action, d.resource, resource_width, d.text, movement_width);
    if (!d.reason.empty()) d.text += "  due to " + d.reason;
    if (d.blocked) d.text += d.reason.empty() ? "  blocked" : " (blocked)";
  }
}

}  // namespace systole::pengine::engine
