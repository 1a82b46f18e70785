// L16: members know who is sick. L18: a sick disk keeps no healthy node out. L19: no executor stays stuck.
#include "sim/checks/check_sickness.h"

#include <algorithm>

#include "cib/reading/nodes.h"
#include "cib/reading/sickness.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

class SickNodes : public Checker {
 public:
  explicit SickNodes(Bench& bench) : Checker(bench) { look(); }

  void on_view(Machine& m, const membership::View&) override { bench_.steady_since[m.id] = now(); }
  void on_quorum(Machine& m) override { bench_.steady_since[m.id] = now(); }
  void on_boot(Machine&) override { upset_ = now(); }
  void on_end(Machine& m) override {
    const bool others_are_ready = std::ranges::all_of(machines(), [&](const auto& other) {
      return other.get() == &m ||
             (other->alive() && now() - other->condition_since > kAdjusted &&
              (!other->disk.faults.takes_no_write() || upset_ + kAdjusted < other->condition_since));
    });
    expected_ = others_are_ready && now() - std::max(upset_, m.condition_since) > kAdjusted ? &m : nullptr;
    upset_ = ended_ = now();
    for (auto& [node, since] : bench_.steady_since) since = now();
  }

 private:
  static constexpr Seconds kLook{1};
  static constexpr Seconds kAdjusted{20};  // By then healthy nodes store few ring sequences ahead.
  static constexpr Seconds kGivesWay{75};  // By then a sick node that cannot admit another has left the ring.
  // The longest interval of a monitor, its timeout, the wait before SIGKILL, and the 15 s after that.
  static constexpr Seconds kLongestStuck{75};

  Time now() const { return bench_.world().now(); }
  const std::vector<std::unique_ptr<Machine>>& machines() const { return bench_.cluster.machines(); }

  void look() {
    bench_.world().after(kLook, [this] { look(); });
    if (bench_.world().cut_up()) upset_ = now();
    for (const auto& m : machines()) {
      if (!is_steady(*m)) bench_.steady_since[m->id] = now();
      if (bench_.world().cut_up() || m->condition_since > ended_) expected_ = nullptr;
    }
    for (const auto& m : machines()) {
      judge_executor(*m);
      for (const auto& other : machines()) {
        if (must_know_condition(bench_, *m, *other)) judge_knowledge(*m, *other);
        judge_admission(*m, *other);
      }
    }
  }

  bool is_steady(const Machine& m) const {
    return m.member() && !bench_.world().cut_up() &&
           std::ranges::all_of(m.view.members, [&](const NodeLife& life) {
             const Machine& other = *bench_.cluster.machine(life.node);
             return other.life == life && other.view == m.view && other.in_ring();
           });
  }

  void judge_knowledge(const Machine& member, const Machine& node) {
    using enum cib::Sickness::Disk;
    const pugi::xml_node state = cib::node_state(member.node->cib().document(), node.name);
    const cib::Sickness known = cib::Sickness::from(cib::transient_value(state, cib::kSickAttribute));
    const DiskFaults& disk = node.disk.faults;
    const cib::Sickness truth{disk.hangs       ? kHangs
                              : disk.read_only ? kFails
                                               : kWorks,
                              known.error, node.executor_stuck()};
    if (known != truth)
      bench_.violated("L16 sickness known", fmt::format(R"({} believes "{}" of {}, but "{}" is true)",
                                                        member.name, known ? known.cause() : "it is well",
                                                        node.name, truth ? truth.cause() : "it is well"));
  }

  void judge_admission(const Machine& m, const Machine& other) {
    if (!m.alive() || !other.alive() || m.disk.faults.takes_no_write() ||
        std::ranges::count(m.view.members, other.life) > 0 || m.left() || other.left())
      return;
    const Duration apart = now() - std::max({upset_, m.condition_since, other.condition_since});
    if (&m == expected_ ? apart > Bounds::kOneView : apart > kGivesWay && !other.disk.faults.takes_no_write())
      bench_.violated("L18 healthy node admitted",
                      fmt::format("{} is healthy, and has not joined {} within {} s", m.name, other.name,
                                  apart / Seconds(1)));
  }

  void judge_executor(const Machine& m) {
    const bool leaves_unwatched =
        m.executor_stuck() && std::ranges::any_of(bench_.workload.services, [&](const auto& service) {
          return bench_.real().active(m.name, service.id);
        });
    if (!leaves_unwatched) watched_[m.id] = now();
    if (now() - std::max(watched_[m.id], bench_.steady_since[m.id]) > kLongestStuck)
      bench_.violated("L19 stuck executor", fmt::format("the services on {} have not been monitored for {} s",
                                                        m.name, kLongestStuck.count()));
  }

  Time upset_{};                       // When a daemon last began or ended, or the network was cut.
  Time ended_{};                       // When a daemon last ended.
  const Machine* expected_ = nullptr;  // It has ended when even a sick member was ready to admit it again.
  std::map<NodeId, Time> watched_;
};

}  // namespace

bool must_know_condition(Bench& bench, const Machine& member, const Machine& node) {
  // A new daemon without quorum has no DC for `dc-deadtime`, and is no member of a cluster until then.
  constexpr Seconds kJoined{20 + 5};
  const bool awaits_dc =
      !member.quorum.quorate && std::ranges::any_of(member.view.members, [&](const NodeLife& life) {
        return bench.world().now() - bench.cluster.machine(life.node)->born < kJoined;
      });
  return !awaits_dc && bench.workload.sick && member.alive() &&
         std::ranges::count(member.view.members, node.life) > 0 &&
         bench.world().now() - std::max(bench.steady_since[member.id], node.condition_since) >=
             kSicknessKnown;
}

std::unique_ptr<Checker> check_sickness(Bench& bench) { return std::make_unique<SickNodes>(bench); }

}  // namespace systole::sim
