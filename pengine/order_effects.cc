// What an order between two actions makes of them: what is required, impossible or not to be migrated.
#include "pengine/order_effects.h"

#include <fmt/format.h>

#include <algorithm>

namespace systole::pengine::engine {
namespace {

enum class Filter : std::uint8_t { kOptional, kRunnable, kBoth };

void because(Action* target, const Action* reason, const char* change) {
  if (target->resource == reason->resource || !target->reason.empty()) return;
  target->reason = reason->resource ? fmt::format("{} {} {}", change, reason->resource->id, reason->task)
                                    : fmt::format("{} {}", change, reason->task);
}

void clear_optional(Action* a, const Action* reason) {
  if (!a->optional) return;
  require_action(a);
  because(a, reason, "required");
}
void clear_runnable_because(Action* a, const Action* reason) {
  if (!a->runnable) return;
  a->runnable = false;
  because(a, reason, "unrunnable");
}
void clear_migratable(Action* a, const Action* reason) {
  if (!a->migratable) return;
  a->migratable = false;
  because(a, reason, "unmigrateable");
}

bool runs_only_on(const Resource* r, const Node* node) {
  return node && r->running_on.size() == 1 && r->running_on.front() == node;
}

// Of a clone that is not up there is no stop or demotion that could run.
bool is_down_already(const Action* first) {
  if (!first->resource || !first->optional) return false;
  const std::string task = original_task(first, true);
  const Role role = role_of(first->resource, true);
  return (task == "stop" && role <= Role::kStopped) || (task == "demote" && role < Role::kPromoted);
}

bool takes_down(std::string_view task) { return task == "stop" || task == "demote"; }

// Without quorum nobody hears of what goes down on a lost node, nor may fence it: nothing stays up for that,
// as with a symmetrical order. (In Pacemaker it does, against no-quorum-policy, while what it needs is
// stopped.)
bool waits_in_vain(const Cluster& c, const Action* first, const Action* then) {
  return !c.config.have_quorum && c.config.no_quorum != Config::NoQuorum::kIgnore && first->resource &&
         takes_down(then->task) && takes_down(original_task(first, true)) &&
         std::ranges::any_of(first->resource->running_on, [](const Node* node) { return !node->online; });
}

// An order in one direction only: what cannot go first keeps the second from happening. (In Pacemaker for
// ever, where a clone that is down already was to go down first.)
void asymmetric(const Cluster& c, Action* first, Action* then) {
  const Resource* r = then->resource;
  if (!r || first->runnable) return;
  if (c.options.strict && (is_down_already(first) || waits_in_vain(c, first, then))) return;
  if (then->optional) {
    const Role role = role_of(r, true);
    if (role == Role::kStopped && then->task == "stop") return;
    if (role >= Role::kStarted && then->task == "start" && runs_only_on(r, then->node)) return;
  }
  clear_optional(then, first);
  clear_runnable_because(then, first);
}

// Who is not reached and may not be fenced goes its own way: what runs here does not stay up for it.
// (Pacemaker keeps it running, also without quorum, and what the group was ordered after stops under it.)
bool out_of_reach(const Cluster& c, const Action* first, const Action* then) {
  return c.options.strict && first->task == "stop" && then->task == "stop" && first->node && then->node &&
         !first->node->online && then->node->online;
}

// A stop before a start, of one resource or of two members of a group.
void restart_order(const Cluster& c, Action* first, Action* then, bool optional_counts,
                   bool runnable_counts) {
  const bool restart = optional_counts && !then->optional;
  // What should restart but cannot start stops all the same.
  const bool stop = runnable_counts && !then->runnable && then->resource && then->resource->managed &&
                    first->resource == then->resource;
  if (!restart && !stop) return;
  if (first->runnable || !then->optional) clear_optional(first, then);
  if (!then->migratable) clear_migratable(first, then);
  if (!first->optional && !first->runnable && !out_of_reach(c, first, then))
    clear_runnable_because(then, first);
}

unsigned update_primitive(Cluster& c, Action* first, Action* then, ActionFlags flags, Filter filter,
                          std::uint32_t type) {
  const bool optional_counts = filter != Filter::kRunnable, runnable_counts = filter != Filter::kOptional;
  const bool to = then->optional, tr = then->runnable, tm = then->migratable, tp = then->pseudo;
  const bool fo = first->optional, fr = first->runnable, fm = first->migratable;
  if (type & kAsymmetric) asymmetric(c, first, then);
  if ((type & kThenImpliesFirst) && !to) {
    if (optional_counts && !flags.optional) clear_optional(first, then);
    if (flags.migratable && !then->migratable) clear_migratable(first, then);
  }
  if ((type & kPromotedThenImpliesFirst) && optional_counts && !then->optional && then->resource &&
      then->resource->role == Role::kPromoted) {
    clear_optional(first, then);
    if (!then->migratable) clear_migratable(first, then);
  }
  if ((type & kUnmigratableThenBlocks) && optional_counts) {
    if (!then->migratable || !then->runnable) clear_runnable_because(first, then);
    if (!then->optional) clear_optional(first, then);
  }
  if ((type & kFirstElseThen) && optional_counts && !first->runnable) {
    clear_migratable(then, first);
    then->pseudo = false;
  }
  if ((type & kUnrunnableFirstBlocks) && runnable_counts && then->runnable && !flags.runnable) {
    clear_runnable_because(then, first);
    clear_migratable(then, first);
  }
  if ((type & kFirstImpliesThen) && optional_counts && then->optional && !flags.optional &&
      !first->migratable)
    clear_optional(then, first);
  if (type & kIntermediateStop) restart_order(c, first, then, optional_counts, runnable_counts);
  unsigned changed = 0;
  if (to != then->optional || tr != then->runnable || tm != then->migratable || tp != then->pseudo) {
    changed |= kChangedThen;
    if (then->resource && then->resource->parent) {
      update_for_orderings(c, then);
      // Reached through its group or clone, and nobody else tells its monitors, and what must run with it,
      // that it cannot start.
      if (c.options.strict && tr && !then->runnable) block_colocation_dependents(c, then);
      if (tr && !then->runnable)
        for (std::size_t i = then->after.size(); i-- > 0;)
          if (Action* next = then->after[i].action; next->resource == then->resource)
            update_for_orderings(c, next);
    }
  }
  if (fo != first->optional || fr != first->runnable || fm != first->migratable) changed |= kChangedFirst;
  return changed;
}

// The action of one instance that stands for the collective's. Of a bundle it is that of what is inside, but
// for a stop that goes first and for all that comes second except changes of role.
Action* instance_action(const Action* a, const Resource* instance, Task task, const Node* node, bool first) {
  const Resource* r = instance;
  if (instance->replica && instance->replica->container == instance && instance->replica->child) {
    const bool role = a->task.starts_with("promote") || a->task.starts_with("demote");
    const bool down = a->task == "stop" || a->task == "stopped";
    if ((first && !down) || (!first && role)) {
      r = instance->replica->child;
      node = nullptr;  // It is on the bundle's own node.
    }
  }
  return find_action(r->actions, "", task, node);
}

bool can_interleave(const Action* first, const Action* then) {
  const Resource *f = first->resource, *t = then->resource;
  if (!f || !t || f == t) return false;
  if (f->variant < Variant::kClone || t->variant < Variant::kClone) return false;
  const bool down = then->key.ends_with("_stop_0") || then->key.ends_with("_demote_0");
  return is_true(meta_or((down ? f : t)->meta, "interleave", ""));
}

unsigned update_actions(Cluster& c, Resource* by, Action* first, Action* then, const Node* node,
                        ActionFlags flags, Filter filter, std::uint32_t type);

unsigned interleave(Cluster& c, Action* first, Action* then, const Node* node, Filter filter,
                    std::uint32_t type) {
  unsigned changed = 0;
  const bool current = first->key.ends_with("_stopped_0") || first->key.ends_with("_demoted_0");
  const auto& members = first->resource->children;
  const bool fold = is_bundle(first->resource) || (!members.empty() && is_primitive(members.front()));
  const std::string task = original_task(first, fold);
  for (auto* then_instance : instances_of(then->resource)) {
    auto* first_instance = const_cast<Resource*>(
        find_compatible_instance(c, then_instance, first->resource, Role::kUnknown, current));
    if (!first_instance) {
      if (!current && (type & (kUnrunnableFirstBlocks | kFirstImpliesThen)) &&
          finalize_assignment(c, then_instance, nullptr, true, true))
        changed |= kChangedThen;
      continue;
    }
    Action* f = instance_action(first, first_instance, task, node, true);
    Action* t = instance_action(then, then_instance, then->task, node, false);
    if (!f || !t) continue;
    if (order_actions(f, t, type)) changed |= kChangedFirst | kChangedThen;
    changed |= update_actions(c, then_instance, f, t, node, action_flags(c, f, node), filter, type);
  }
  return changed;
}

// Nothing would come of it, whatever the second action is: no need to look at every instance's.
bool without_effect(const Action* first, ActionFlags flags, std::uint32_t type) {
  switch (type) {
    case kOrdered:
    case kMinRunnable:
      return true;
    case kFirstImpliesThen:
      return flags.optional;
    case kThenImpliesFirst:
      return flags.optional && !flags.migratable;
    case kUnrunnableFirstBlocks:
      return flags.runnable;
    case kFirstElseThen:
    case kAsymmetric:
      return first->runnable;
    default:
      return false;
  }
}

unsigned update_actions(Cluster& c, Resource* by, Action* first, Action* then, const Node* node,
                        ActionFlags flags, Filter filter, std::uint32_t type) {
  if (without_effect(first, flags, type) && !can_interleave(first, then)) return 0;
  auto plain = [&](Action* t) { return update_primitive(c, first, t, flags, filter, type); };
  Resource* r = then->resource;
  if (!r) return plain(then);
  const Resource* chooser = by ? by : r;
  if (chooser->variant >= Variant::kClone) {
    if (can_interleave(first, then)) return interleave(c, first, then, node, filter, type);
    unsigned changed = plain(then);
    if (r->variant < Variant::kClone) return changed;
    for (auto* instance : instances_of(r)) {
      Action* t = find_action(instance->actions, "", then->task, node);
      if (!t) continue;
      if (!action_flags(c, t, node).runnable) continue;
      const unsigned ic = update_actions(c, instance, first, t, node, flags, filter, type);
      changed |= ic;
      if (ic & kChangedThen)
        for (std::size_t i = t->after.size(); i-- > 0;) update_for_orderings(c, t->after[i].action);
    }
    return changed;
  }
  if (chooser->variant == Variant::kGroup) {
    unsigned changed = plain(then);
    if (is_group(r))
      for (auto* member : r->children)
        if (Action* t = find_action(member->actions, "", then->task, node))
          changed |= update_actions(c, member, first, t, node, flags, filter, type);
    return changed;
  }
  return plain(then);
}

}  // namespace

unsigned apply_effects(Cluster& c, Action* first, Action* then, const Node* node, ActionFlags ff,
                       ActionFlags tf, Relation& rel) {
  unsigned changed = 0;
  std::uint32_t type = rel.flags;
  if (type & kFirstImpliesSameNodeThen) {
    type = (type & ~kFirstImpliesSameNodeThen) | kFirstImpliesThen;
    rel.flags = type;
    node = first->node;
  }
  Resource* t = then->resource;
  const ActionFlags only_optional{.optional = ff.optional, .runnable = false};
  if (type & kFirstImpliesThen) {
    if (t)
      changed |= update_actions(c, t, first, then, node, only_optional, Filter::kOptional, kFirstImpliesThen);
    else if (!ff.optional && then->optional) {
      then->optional = false;
      changed |= kChangedThen;
    }
  }
  if ((type & kIntermediateStop) && t)
    changed |= update_actions(c, t, first, then, node, ff, Filter::kBoth, kIntermediateStop);
  if (type & kThenImpliesFirst) {
    if (first->resource)
      changed |=
          update_actions(c, first->resource, first, then, node, ff, Filter::kOptional, kThenImpliesFirst);
    else if (!ff.optional && first->runnable) {
      first->runnable = false;
      changed |= kChangedFirst;
    }
  }
  if ((type & kPromotedThenImpliesFirst) && t)
    changed |=
        update_actions(c, t, first, then, node, only_optional, Filter::kOptional, kPromotedThenImpliesFirst);
  if (type & kMinRunnable) {
    if (t) {
      changed |= update_actions(c, t, first, then, node, ff, Filter::kRunnable, kMinRunnable);
    } else if (ff.runnable) {
      ++then->runnable_before;
      if (then->runnable_before >= then->required_runnable_before && !then->runnable) {
        then->runnable = true;
        changed |= kChangedThen;
      }
    }
  }
  if ((type & kNestedRemoteProbe) && t) {
    if (!ff.runnable && first->resource && !first->resource->running_on.empty()) {
      rel.flags = kNone;
      return changed | kDisable;
    }
    changed |= update_actions(c, t, first, then, node, ff, Filter::kRunnable, kUnrunnableFirstBlocks);
  }
  if (type & kUnrunnableFirstBlocks) {
    if (t)
      changed |= update_actions(c, t, first, then, node, ff, Filter::kRunnable, kUnrunnableFirstBlocks);
    else if (!ff.runnable && then->runnable) {
      then->runnable = false;
      changed |= kChangedThen;
    }
  }
  if ((type & kUnmigratableThenBlocks) && t)
    changed |= update_actions(c, t, first, then, node, ff, Filter::kOptional, kUnmigratableThenBlocks);
  if ((type & kFirstElseThen) && t)
    changed |= update_actions(c, t, first, then, node, ff, Filter::kOptional, kFirstElseThen);
  if ((type & kOrdered) && t)
    changed |= update_actions(c, t, first, then, node, ff, Filter::kRunnable, kOrdered);
  if ((type & kAsymmetric) && t)
    changed |= update_actions(c, t, first, then, node, ff, Filter::kRunnable, kAsymmetric);
  if (first->runnable && (type & kFirstImpliesThenGraphed) && !ff.optional) then->always_in_graph = true;
  if ((type & kThenImpliesFirstGraphed) && !tf.optional) first->always_in_graph = true;
  if ((type & (kFirstImpliesThen | kThenImpliesFirst | kIntermediateStop)) && first->resource &&
      first->task == "stop" && !first->resource->managed && first->resource->blocked && !first->runnable &&
      then->runnable) {
    then->runnable = false;
    changed |= kChangedThen;
  }
  return changed;
}

}  // namespace systole::pengine::engine
