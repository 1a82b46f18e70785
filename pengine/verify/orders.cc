// Mandatory orders, and those within groups.
#include <fmt/format.h>

#include "pengine/verify/parties.h"
#include "pengine/verify/wording.h"

namespace systole::pengine::engine::verifier {
namespace {

bool brings_up(Task task) { return task == Task::kStart || task == Task::kPromote; }
Level level_of(Task task) {
  return task == Task::kPromote || task == Task::kDemote ? Level::kPromoted : Level::kActive;
}

struct End {
  ResourceId named;
  std::vector<Members> instances;
  Task task = Task::kStart;
};

struct Rule {
  std::string_view id;
  const char* kind;  // "order" or "group"
  End first, then;
  bool symmetrical = true;
  bool same_node = false;  // Only the instances on one node concern each other.
  int needed = 0;          // So many instances of `first` are enough; 0: one, but all are waited for.
};

class OrderCheck {
 public:
  OrderCheck(Timeline& timeline, std::vector<Offence>& out)
      : timeline_(timeline), config_(timeline.config), circular_(circular_orders(config_)), out_(out) {}

  void run() {
    for (const Order& order : config_.orders) {
      if (order.kind != OrderKind::kMandatory) continue;
      const bool replicated = is_replicated(config_[order.first]);
      const int needed = replicated ? order.instances_needed : 0;
      check({order.id, "order", end(order.first, order.first_task), end(order.then, order.then_task),
             order.symmetrical,
             replicated && needed == 0 && is_replicated(config_[order.then]) &&
                 config_.arrangement(order.then).interleave,
             needed});
    }
    for (const AnyOrder& order : config_.any_orders)
      if (order.kind == OrderKind::kMandatory && !order.first.empty()) check_any(order);
    for (const ResourceId id : config_.resources.ids())
      if (config_[id].kind == Resource::Kind::kGroup && config_.arrangement(id).ordered) check_group(id);
  }

 private:
  End end(ResourceId id, Task task) const { return {id, instances_of(config_, id), task}; }

  void check_any(const AnyOrder& order) {
    End any{order.first.front(), {}, order.first_task};
    for (const ResourceId id : order.first)
      for (Members& members : instances_of(config_, id)) any.instances.push_back(std::move(members));
    for (const ResourceId id : order.then)
      check({order.id, "order", any, end(id, order.then_task), order.symmetrical, false, 1});
  }

  void check_group(ResourceId group) {
    const std::vector<ResourceId>& members = config_[group].children;
    for (std::size_t i = 1; i < members.size(); ++i)
      for (const Task task : {Task::kStart, Task::kPromote})
        if (task == Task::kStart || config_.promotable(group))
          check({config_.definition(group).id, "group", end(members[i - 1], task), end(members[i], task)});
  }

  void check(const Rule& rule) {
    if (circular_.contains(rule.id)) return;
    if (rule.needed == 0)
      check_sequence(rule, deeds_of(rule.first, rule.first.task), deeds_of(rule.then, rule.then.task));
    if (rule.symmetrical)
      check_sequence(rule, deeds_of(rule.then, opposite(rule.then.task)),
                     deeds_of(rule.first, opposite(rule.first.task)));
    if (!brings_up(rule.first.task) || !brings_up(rule.then.task)) return;
    check_footing(rule);
    if (rule.symmetrical && rule.then.task == Task::kStart) check_withdrawal(rule);
  }

  struct Act {
    ResourceId resource;
    Deed deed;
    NodeId host;
  };

  // The stop after a live migration ends nothing, so it is not one.
  std::vector<Act> deeds_of(const End& end, Task task) const {
    std::vector<Act> acts;
    for (const Members& members : end.instances)
      for (const ResourceId id : members)
        for (const Deed& deed : timeline_.deeds(id))
          if (deed.task == task && !is_tidying(id, deed))
            acts.push_back({id, deed, host_of(timeline_, deed.node, brings_up(task))});
    return acts;
  }

  bool is_tidying(ResourceId id, const Deed& deed) const {
    return deed.task == Task::kStop &&
           (timeline_.migrates(id) || timeline_.observed[id].on(deed.node) == nullptr);
  }

  // Only its interleaved partner has to wait for an instance that keeps failing, has to pass a check or
  // is restarted in its turn, or that follows such an instance, provided that another one stays up.
  bool may_lag(const Rule& rule, const Act& first, const Act& then) const {
    const ResourceId top = config_[first.resource].top;
    if (first.deed.task != Task::kStart || top != rule.first.named || !is_replicated(config_[top]) ||
        rule.same_node || config_[then.resource].top == top)
      return false;
    const auto stays = [&](ResourceId id) {
      const std::vector<Activity>& active = timeline_.observed[id].active;
      return config_[id].definition == config_[first.resource].definition && id != first.resource &&
             !active.empty() && !active.front().failure;
    };
    return std::ranges::any_of(config_.primitives(top), stays) && is_in_doubt(top, config_.orders.size());
  }

  bool takes_turns(ResourceId id) const {
    const cib::restarts::Notes& notes = timeline_.observed.restarts;
    const ResourceId top = config_[id].top;
    const auto names_it = [&](const cib::restarts::Request& request) {
      return config_.find_resource(request.instance) == id;
    };
    return notes.rollout_of(config_[top].id) != nullptr || std::ranges::any_of(notes.requests, names_it) ||
           (std::ranges::contains(timeline_.observed[id].active, Change::kRestart, &Activity::change) &&
            rolls_out(config_, top));
  }

  bool is_in_doubt(ResourceId top, std::size_t depth) const {
    const auto by_itself = [&](ResourceId id) {
      return has_checked_start(config_, id) || !timeline_.observed[id].streaks.empty() || takes_turns(id);
    };
    const auto by_order = [&](const Order& order) {
      return order.then == top && is_replicated(config_[order.first]) && !circular_.contains(order.id) &&
             is_in_doubt(order.first, depth - 1);
    };
    return std::ranges::any_of(config_.primitives(top), by_itself) ||
           (depth > 0 && std::ranges::any_of(config_.orders, by_order));
  }

  // If both ends act, then in this order.
  void check_sequence(const Rule& rule, const std::vector<Act>& firsts, const std::vector<Act>& thens) {
    for (const Act& then : thens) {
      const auto missed = std::ranges::find_if(firsts, [&](const Act& first) {
        return (!rule.same_node || first.host == then.host) && !may_lag(rule, first, then) &&
               !timeline_.precedes(first.deed.action, then.deed.action);
      });
      if (missed == firsts.end()) continue;
      report(rule, then.deed.action, {missed->resource, missed->deed.node, Level::kActive, {}, {}},
             fmt::format("it does not wait for the {} of {} on {}", noun(task_name(missed->deed.task)),
                         config_[missed->resource].id, config_[missed->deed.node].name));
    }
  }

  std::vector<Tenure> tenures_of(const End& end) const {
    std::vector<Tenure> tenures;
    for (const Members& members : end.instances)
      for (const ResourceId id : members) timeline_.add_tenures(id, level_of(end.task), tenures);
    return tenures;
  }

  // Whether enough instances of the first have, in each of their members, a tenure that is as asked.
  template <class Holds>
  bool has_enough(const Rule& rule, NodeId host, Holds holds) {
    const Level level = level_of(rule.first.task);
    int missing = std::max(rule.needed, 1);
    std::vector<Tenure> tenures;
    const auto is_up = [&](ResourceId id) {
      // A bundle's container has no roles.
      if (level == Level::kPromoted && !config_.promotable(id)) return true;
      tenures.clear();
      timeline_.add_tenures(id, level, tenures);
      return std::ranges::any_of(tenures, [&](const Tenure& tenure) {
        return (!rule.same_node ||
                host_of(timeline_, tenure.node, static_cast<bool>(tenure.begin)) == host) &&
               holds(tenure);
      });
    };
    return std::ranges::any_of(rule.first.instances, [&](const Members& members) {
      return std::ranges::all_of(members, is_up) && --missing == 0;
    });
  }

  // What comes up finds the first up.
  void check_footing(const Rule& rule) {
    for (const Tenure& then : tenures_of(rule.then)) {
      if (!then.begin) continue;
      const auto is_there = [&](const Tenure& first) {
        if (first.begin) return first.source || timeline_.precedes(first.begin, then.begin);
        return !timeline_.ends(first);
      };
      const NodeId host = host_of(timeline_, then.node, true);
      if (has_enough(rule, host, is_there)) continue;
      // An order that is not symmetrical does not ask an interleaved instance to have a partner. One that
      // leaves is none.
      const auto remains = [&](const Tenure& first) { return first.begin || !timeline_.ends(first); };
      if (rule.same_node && !rule.symmetrical && !has_enough(rule, host, remains)) continue;
      report(rule, then.begin, {rule.first.named, {}, Level::kActive, {}, {}},
             fmt::format("{} need not be {} by then", config_[rule.first.named].id,
                         rule.first.task == Task::kPromote ? "promoted" : "active"));
    }
  }

  // The first does not go down under what stays active.
  void check_withdrawal(const Rule& rule) {
    const std::vector<Act> downs = deeds_of(rule.first, opposite(rule.first.task));
    if (downs.empty()) return;
    const auto was_there = [](const Tenure& first) { return !first.begin; };
    const auto stays = [&](const Tenure& first) {
      // With a number, instances may take turns, and what follows them is never restarted.
      if (first.begin) return first.source || rule.needed > 0;
      return !timeline_.ends(first);
    };
    for (const Tenure& then : tenures_of(rule.then)) {
      if (then.begin || timeline_.ends(then) || !is_bound(then)) continue;
      const NodeId host = host_of(timeline_, then.node, false);
      if (!has_enough(rule, host, was_there) || has_enough(rule, host, stays)) continue;
      const auto down =
          std::ranges::find_if(downs, [&](const Act& act) { return !rule.same_node || act.host == host; });
      if (down == downs.end()) continue;
      report(rule, down->deed.action, then,
             fmt::format("{} stays active on {}", config_[then.resource].id, config_[then.node].name));
    }
  }

  // What is blocked keeps up what it relies on. What is merely unmanaged, or on a lost node, does not.
  bool is_bound(const Tenure& tenure) const {
    return is_within_reach(timeline_, tenure) || timeline_.observed[tenure.resource].block != Block::kNone;
  }

  void report(const Rule& rule, ActionId action, const Tenure& other, const std::string& harm) {
    if (!reported_.emplace(action, rule.id).second) return;
    out_.push_back(timeline_.offence(Violation::Kind::kOrder, action, other,
                                     fmt::format("{}, against {} '{}'", harm, rule.kind, rule.id)));
    out_.back().violation.constraint = rule.id;
  }

  Timeline& timeline_;
  const Configuration& config_;
  const std::set<std::string_view> circular_;
  std::set<std::pair<ActionId, std::string_view>> reported_;
  std::vector<Offence>& out_;
};

}  // namespace

void check_orders(Timeline& timeline, std::vector<Offence>& out) { OrderCheck(timeline, out).run(); }

}  // namespace systole::pengine::engine::verifier
