// What happens to stacks: faults of one resource on one node, and moves during which something else changes.
#include "sim/faults/faults.h"

namespace systole::sim {
namespace {

constexpr Seconds kRetired{170};

// Of a stack on a clone, one of the services above it.
const std::string& some_member(const Workload::Stack& stack, SeededRandom& random) {
  return stack[stack.size() == 1 ? 0 : 1 + random.below(stack.size() - 1)].service;
}

}  // namespace

std::pair<const Workload::Stack*, std::string> Injector::some_stack(const Cluster::Machine& otherwise,
                                                                    SeededRandom& random) {
  const std::vector<Workload::Stack>& stacks = workload_.rules.stacks;
  if (stacks.empty()) return {};
  const Workload::Stack& stack = stacks[random.below(stacks.size())];
  const std::vector<std::string> where = cluster_.real().where(stack.back().service);
  return {&stack, where.empty() ? otherwise.name : where.front()};
}

void Injector::spoil(const std::string& node, const std::string& service, LocalFault fault, Duration lasts) {
  world_.trace(fmt::format("FAULT it is {} on {}, for {} s", service, node, lasts / Seconds(1)));
  cluster_.real().local_faults[{node, service}] = fault;
  world_.after(lasts, [this, node, service] {
    if (cluster_.real().local_faults.erase({node, service}) > 0)
      world_.trace(fmt::format("FAULT {} is repaired on {}", service, node));
  });
}

// As `crm resource ban` and `crm resource clear` do.
void Injector::move_away(const Workload::Stack& stack, const std::string& node, Duration lasts) {
  Cluster::Machine* dc = cluster_.dc();
  if (dc == nullptr) return;
  const bool role = stack.front().promoted;
  const std::string& top = workload_.service((role ? stack.front() : stack.back()).service)->top;
  const std::string id = fmt::format("cli-ban-{}-on-{}", top, node);
  submit(*dc, "constraints",
         fmt::format(R"(<rsc_location id="{}" rsc="{}" role="{}" node="{}" score="-INFINITY"/>)", id, top,
                     role ? "Promoted" : "Started", node),
         cib::Op::Kind::kModify, "ban " + top);
  world_.after(lasts, [this, id] {
    if (Cluster::Machine* now = cluster_.dc())
      submit(*now, "constraints", fmt::format(R"(<rsc_location id="{}"/>)", id), cib::Op::Kind::kDelete,
             "clear " + id);
  });
}

void Injector::member_fails(Cluster::Machine& m, SeededRandom& random) {
  const auto [stack, node] = some_stack(m, random);
  if (stack == nullptr) return;
  const std::string& service = random.chance(0.2) ? stack->front().service : some_member(*stack, random);
  spoil(node, service, LocalFault::kCannotRun, random.between(Seconds(120), Seconds(180)));
}

void Injector::member_sticks(Cluster::Machine& m, SeededRandom& random) {
  const auto [stack, node] = some_stack(m, random);
  if (stack == nullptr) return;
  const bool moved = random.chance(0.5);
  const Duration lasts = random.between(Seconds(20), Seconds(60));
  spoil(node, some_member(*stack, random), moved ? LocalFault::kCannotStop : LocalFault::kStuck, lasts);
  if (moved) move_away(*stack, node, lasts + Seconds(15));
}

void Injector::primary_sticks(Cluster::Machine& m, SeededRandom& random) {
  const auto [stack, node] = some_stack(m, random);
  if (stack == nullptr || !stack->front().promoted) return;
  const Duration lasts = random.between(Seconds(20), Seconds(60));
  spoil(node, stack->front().service, LocalFault::kHoldsRole, lasts);
  move_away(*stack, node, lasts + Seconds(15));
}

void Injector::stack_node_vanishes(Cluster::Machine& m, SeededRandom& random) {
  const auto [stack, node] = some_stack(m, random);
  if (stack != nullptr) cluster_.crash_host(cluster_.machine(node));
}

void Injector::node_breaks(Cluster::Machine& m, SeededRandom& random) {
  const auto [stack, node] = some_stack(m, random);
  if (stack == nullptr) return;
  const Duration lasts = random.between(Seconds(360), Seconds(480));
  const std::size_t only = random.below(stack->size() + 1);  // Beyond the last: all of them.
  for (std::size_t i = 0; i < stack->size(); ++i) {
    if (i == only || only == stack->size()) spoil(node, (*stack)[i].service, LocalFault::kBroken, lasts);
  }
}

void Injector::retire_broken(Cluster::Machine& /*unused*/, SeededRandom& /*unused*/) {
  const auto& faults = cluster_.real().local_faults;
  if (faults.empty()) return;
  Cluster::Machine& m = cluster_.machine(faults.begin()->first.first);
  if (!m.alive()) return;
  m.awaited = true;
  property(m, "shutdown-escalation", "10s");
  world_.after(Seconds(1), [&m] {
    if (m.alive()) m.node->shutdown();
  });
  world_.after(kRetired, [this, &m] {
    m.awaited = false;
    cluster_.boot(m);
  });
}

void Injector::switchover(Cluster::Machine& m, SeededRandom& random) {
  const auto [stack, node] = some_stack(m, random);
  if (stack != nullptr) move_away(*stack, node, random.between(Seconds(15), Seconds(150)));
}

void Injector::churn_in_switchover(Cluster::Machine& m, SeededRandom& random) {
  const auto [stack, node] = some_stack(m, random);
  if (stack == nullptr || !stack->front().promoted) return;
  const Duration after = random.between({}, workload_.habits.at(stack->front().service).slow);
  next_agent_["promote"] = [this, after, draw = random.next()](const std::string& promoting) {
    world_.after(after, [this, promoting, draw] {
      SeededRandom details(draw);
      Cluster::Machine* other = cluster_.dc();
      if (other == nullptr || other->name == promoting || details.chance(0.5))
        other = another(cluster_.machine(promoting), details);
      if (other == nullptr) return;
      const char* const kinds[] = {"crash-host", "crash-daemon", "shutdown", "die-young"};
      const std::string chosen = kinds[details.below(std::size(kinds))];
      const FaultKind& kind = fault_kind(chosen);
      world_.trace(fmt::format("FAULT during the promotion: {} ({})", kind.name, other->name));
      (this->*kind.bring)(*other, details);
    });
  };
  // The primary's node leaves by itself, or its role is moved.
  if (random.chance(0.25)) return shutdown(cluster_.machine(node), random);
  move_away(*stack, node, Seconds(60));
}

void Injector::migrate(Cluster::Machine& m, SeededRandom& random) {
  const auto [stack, node] = some_stack(m, random);
  if (stack == nullptr) return;
  const Duration after = random.between({}, workload_.habits.at(stack->back().service).slow);
  next_agent_["migrate_to"] = [this, after, draw = random.next()](const std::string& source) {
    world_.after(after, [this, &on = cluster_.machine(source), draw] {
      SeededRandom details(draw);
      if (details.chance(0.5)) return admin_mark(on, details);
      cluster_.real().set_attribute(on.name, "load", std::to_string(details.next()));
    });
  };
  move_away(*stack, node, Seconds(20));
}

}  // namespace systole::sim
