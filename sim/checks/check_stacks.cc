// L14: a stack that could run does run. Whether it could is worked out here, node by node, from the world and
// the configuration; the scheduler is not asked. S22: a virtual machine that is only moved is booted once.
#include <algorithm>

#include "sim/checks/liveness.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;
using Kind = Event::Kind;
using Machine = Cluster::Machine;

class Stacks : public Liveness {
 public:
  explicit Stacks(Bench& bench) : Liveness(bench), missing_(bench.workload.rules.stacks.size()) {}

  void happened(const Event& event) override {
    const Workload::Service* service = bench_.workload.service(event.resource);
    if (service == nullptr || event.action == "notify") return;
    if (event.kind == Kind::kAgentEnds) agent_ended(event, *service);
    const bool boots = event.kind == Kind::kAgentRuns && event.action == "start" && service->migrates;
    if (boots && bench_.workload.only_migrates && !booted_.insert(event.resource).second)
      bench_.violated("S22 live migration",
                      fmt::format("{} is booted again, on {}", event.resource, event.node));
  }
  void idle() override {
    const Machine* dc = quorate_dc();
    if (dc == nullptr || in_maintenance(*dc)) return;
    for (const Workload::Stack& stack : bench_.workload.rules.stacks) {
      if (const Machine* free = missed_holder(stack, *dc)) violated(stack, *free, "the DC is idle");
    }
  }

 private:
  // It begins anew with each view, fault or slow action, and while the DC waits for a fencing, for its turn
  // or for a remote node. A stack's own faults do not renew it, because it must recover from those.
  static constexpr Seconds kBound{90};

  struct Life {  // Of a node's daemon.
    std::string node;
    std::uint64_t number;
    auto operator<=>(const Life&) const = default;
  };
  Life life_of(const std::string& node) { return {node, bench_.cluster.machine(node).host->life()}; }

  // What is known of the stops of one service that failed.
  struct Stops {
    std::set<Life> failed;   // Since it last passed a monitor on a node where none failed.
    std::set<Life> blocked;  // Rightly: it may be active there, and that node is not to be fenced for it.
  };

  // A failed stop blocks if the configuration says so, or if fencing has not helped and nothing shows that
  // the fault is one node's.
  void agent_ended(const Event& event, const Workload::Service& service) {
    const Life life = life_of(event.node);
    Stops& stops = stops_[event.resource];
    stops.blocked.erase(life);
    if (event.action == "stop" && event.code != 0) {
      // Several failures in one life are one: a node that tries a stop by itself is asked for another.
      stops.failed.insert(life);
      const bool repeated = stops.failed.size() > 1;
      if (service.blocks || repeated) stops.blocked.insert(life);
    }
    const bool well = event.action == "monitor" && (event.code == 0 || event.code == 8);
    if (well && std::ranges::count(stops.failed, life.node, &Life::node) == 0) stops.failed.clear();
  }

  void look(const Machine& dc) override {
    const Time now = bench_.world().now();
    for (std::size_t i = 0; i < missing_.size(); ++i) {
      const Workload::Stack& stack = bench_.workload.rules.stacks[i];
      const Machine* free = missed_holder(stack, dc);
      if (free == nullptr || bench_.await_fencing.contains(dc.id) || awaits_turn() || awaits_remote()) {
        missing_[i] = now;
      } else if (is_well_for(kBound) && now - missing_[i] > kBound) {
        violated(stack, *free, fmt::format("for {} s", kBound.count()));
      }
    }
  }
  void violated(const Workload::Stack& stack, const Machine& free, const std::string& when) {
    bench_.violated("L14 stack runs",
                    fmt::format("{} is not served ({}), and {} could hold all that it needs",
                                stack.back().service, when, free.name));
  }

  // A member of the DC's view that could hold the stack, while none does. Null: all is as it should be.
  const Machine* missed_holder(const Workload::Stack& stack, const Machine& dc) {
    if (!std::ranges::all_of(stack, [&](const Workload::Up& up) { return is_wanted(up.service, dc); }))
      return nullptr;
    for (const auto& [name, remote] : bench_.cluster.remotes().all()) {
      const Machine& m = bench_.cluster.machine(name);
      if (std::ranges::all_of(stack, [&](const Workload::Up& up) { return is_up(up, m); })) return nullptr;
    }
    const Machine* free = nullptr;
    for (const NodeLife& life : dc.view.members) {
      const Machine& m = *bench_.cluster.machine(life.node);
      if (std::ranges::all_of(stack, [&](const Workload::Up& up) { return is_up(up, m); })) return nullptr;
      if (std::ranges::all_of(stack, [&](const Workload::Up& up) { return could_hold(up, m, dc); }))
        free = &m;
    }
    return free;
  }
  bool is_up(const Workload::Up& up, const Machine& m) {
    return up.promoted ? bench_.real().promoted(m.name, up.service)
                       : bench_.real().active(m.name, up.service);
  }
  // What is blocked on a node that has left is no excuse: that node is to be fenced.
  bool is_wanted(const std::string& service, const Machine& dc) {
    const std::string& top = bench_.workload.service(service)->top;
    return is_configured(top, dc) && !keeps_failing(top) &&
           std::ranges::none_of(stops_[service].blocked, [&](const Life& life) {
             return life == life_of(life.node) &&
                    std::ranges::count(dc.view.members, bench_.cluster.through(life.node).life) > 0;
           });
  }
  bool could_hold(const Workload::Up& up, const Machine& m, const Machine& dc) {
    const cib::Document& document = dc.node->cib().document();
    const std::string ban = fmt::format("cli-ban-{}-on-{}", bench_.workload.service(up.service)->top, m.name);
    return may_run_on(up.service, m, document) &&
           !bench_.real().local_faults.contains({m.name, up.service}) &&
           !document.section("constraints").find_child_by_attribute("id", ban.c_str()) &&
           !has_failed(up.service, m, document);
  }
  // It may be kept off that node until an administrator cleans up.
  static bool has_failed(const std::string& service, const Machine& m, const cib::Document& document) {
    const pugi::xml_node state = document.section("status").find_child_by_attribute("uname", m.name.c_str());
    const auto counts = [prefix = "fail-count-" + service + "#"](const pugi::xml_node& pair) {
      const std::string_view name = pair.attribute("name").value();
      return name.starts_with(prefix) && !counts_checks(name);
    };
    return !state.child("transient_attributes").find_node(counts).empty();
  }

  std::vector<Time> missing_;  // By stack: since when, at the latest.
  std::map<std::string, Stops> stops_;
  std::set<std::string> booted_;
};

}  // namespace

std::unique_ptr<Checker> check_stacks(Bench& bench) { return std::make_unique<Stacks>(bench); }

}  // namespace systole::sim
