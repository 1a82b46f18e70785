// S6 where a quorum device votes: never two disjoint views at a time that have quorum, or the device's vote.
// L10: and where one may have it, one gets it, and the last node that lives keeps it.
#include <algorithm>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

class DeviceVotes : public Checker {
 public:
  explicit DeviceVotes(Bench& bench) : Checker(bench) {
    if (bench.cluster.device() != nullptr) look();
  }
  void on_boot(Machine&) override { trouble(); }
  void on_end(Machine&) override { trouble(); }
  void on_view(Machine&, const membership::View&) override {
    trouble();
    compare();
  }
  void on_quorum(Machine&) override { compare(); }

 private:
  // Who sleeps counts nothing; who has just woken needs a moment to see that its time is over.
  bool awake(const Machine& m) const {
    return m.member() && bench_.world().now() > m.host->paused_until() + kWaking;
  }
  static bool disjoint(const membership::View& a, const membership::View& b) {
    return std::ranges::none_of(
        a.members, [&](const NodeLife& life) { return std::ranges::count(b.members, life) > 0; });
  }
  // A node that wakes from a pause believes in its old view until its ring notices the loss, which takes up
  // to `token` plus `consensus`. If a member of that view has restarted and joined a later view, the two
  // share no life, but they do share a node. They are no rivals, unless the old view counts the device's
  // vote.
  bool outlived(const Machine& old, const Machine& later) const {
    const bool just_woken = bench_.world().now() <= old.host->paused_until() + old.ring->status().patience;
    return just_woken && !old.quorum.device_casts &&
           std::ranges::any_of(old.view.members, [&](const NodeLife& was) {
             return std::ranges::any_of(later.view.members, [&](const NodeLife& is) {
               return is.node == was.node && is.incarnation > was.incarnation;
             });
           });
  }
  void compare() {
    if (bench_.cluster.device() == nullptr) return;
    for (const auto& a : bench_.cluster.machines()) {
      if (!awake(*a) || !(a->quorum.quorate || a->quorum.device_casts)) continue;
      for (const auto& b : bench_.cluster.machines()) {
        if (b->id <= a->id || !awake(*b) || !disjoint(a->view, b->view)) continue;
        judge(*a, *b);
      }
    }
  }
  void judge(const Machine& a, const Machine& b) {
    const bool quorum = a.quorum.quorate && b.quorum.quorate && !outlived(a, b) && !outlived(b, a),
               vote = a.quorum.device_casts && b.quorum.device_casts;
    if (!quorum && !vote) return;
    // A node that waits for the device may seem to keep its previous quorum for kBetween.
    if (between_views(a) || between_views(b)) {
      const Time now = bench_.world().ring_now();
      auto& [seen, since] = between_[{a.id, b.id}];
      if (now - std::exchange(seen, now) > 2 * kLook) since = now;
      if (now - since < kBetween) return;
    }
    const std::string both = fmt::format("{} and {}, which share no member", a.name, b.name);
    if (quorum) bench_.violated("S6 one quorum", "quorate are the views of " + both);
    if (vote) bench_.violated("S6 device's vote", "it is counted in the views of " + both);
  }
  // Its ring has moved on, and waits for the device's word before the node hears of that. Nothing is
  // delivered meanwhile, so it begins nothing.
  static bool between_views(const Machine& m) { return m.ring->status().view != m.view; }

  // It runs with another arbitrator than the one that counts, so it can get no vote until all nodes agree.
  static bool changes_device(const Machine& m) { return !m.ring->status().device_problem.empty(); }

  void trouble() { calm_since_ = bench_.world().ring_now(); }
  // By ring time, as all that the device does.
  void look() {
    World& world = bench_.world();
    world.after_ring(kLook, [this] { look(); });
    compare();
    examine();
    keep_last_one();
    const NetworkFaults& n = world.network;
    bool well = n.loss + n.spike == 0 && bench_.real().heuristics.empty();
    bool some = false, may = false;
    for (const auto& m : bench_.cluster.machines()) {
      if (!m->alive()) continue;
      well &= !m->host->paused() && !m->disk.faults.read_only && bench_.cluster.device()->works_for(*m->host);
      well &= !changes_device(*m);
      some |= m->quorum.quorate;
      may |= m->member() && may_win(m->view.members.size());
    }
    if (!well) trouble();
    calm_since_ = std::max(calm_since_, bench_.cluster.device()->died());  // Shorter than a look, perhaps.
    const auto& device = bench_.cluster.config().quorum.device;
    const Duration bound = 4 * device.timeout + Seconds(3);
    if (may && !some && world.ring_now() > calm_since_ + bound)
      bench_.violated("L10 a side goes on",
                      fmt::format("nobody is quorate, though the quorum device has been well for {} s",
                                  bound / Seconds(1)));
  }
  // Who holds the disk's vote alone, though its heuristics have not passed for so long that it must know.
  void examine() {
    const auto& device = bench_.cluster.config().quorum.device;
    const auto& h = device.heuristics;
    if (device.model != membership::DeviceOptions::Model::kDisk || h.commands.empty()) return;
    const Duration bound = h.interval + h.tko * (h.timeout + Seconds(1)) + Seconds(2);
    for (const auto& m : bench_.cluster.machines()) {
      const auto faults = bench_.real().heuristics.find(m->name);
      const bool bad = faults != bench_.real().heuristics.end() && faults->second.never_pass();
      Time& since = bad_since_.try_emplace(m->id, bench_.world().ring_now()).first->second;
      if (!bad || !m->alive() || m->host->paused()) since = bench_.world().ring_now();
      if (bench_.world().ring_now() < since + bound || m->view.members.size() != 1) continue;
      if (m->member() && m->quorum.device_casts)
        bench_.violated("S6 device's vote",
                        fmt::format("{} has it, though its heuristics have not passed for {} s", m->name,
                                    bound / Seconds(1)));
    }
  }
  // With an arbitrator: that all others die costs the last node no quorum, whatever its heuristics do. But
  // the arbitrator must have heard of it: whoever has only just come may have to wait for the others' lease.
  void keep_last_one() {
    World& world = bench_.world();
    const auto& device = bench_.cluster.config().quorum.device;
    const NetworkFaults& n = world.network;
    bool well = n.loss + n.spike == 0 && !world.cut_up() && !world.pausing();
    const Machine* last = nullptr;
    std::size_t alive = 0;
    for (const auto& m : bench_.cluster.machines()) {
      well &= bench_.cluster.device()->works_for(*m->host) && !m->disk.faults.read_only;
      if (!m->alive()) continue;
      well &= !changes_device(*m);
      last = m.get();
      ++alive;
    }
    if (!well) ailed_ = world.ring_now();
    ailed_ = std::max(ailed_, bench_.cluster.device()->died());
    const bool quorate = alive == 1 && last->member() && last->quorum.quorate;
    const bool known = quorate && last->quorum.device_casts;
    const bool lost = std::exchange(last_quorate_, known ? last : nullptr) == last && alive == 1 && !quorate;
    const bool slow_to_tell = device.timeout < Seconds(8);  // A vote that ends before a new view has come.
    if (lost && last->member() && !slow_to_tell && device.model == membership::DeviceOptions::Model::kNet &&
        may_win(1) && world.ring_now() > ailed_ + 3 * device.timeout)
      bench_.violated("L10 a side goes on",
                      last->name + " is the last one, and has lost the quorum that it had");
  }
  bool may_win(std::size_t members) const {
    using Options = membership::DeviceOptions;
    const Options& device = bench_.cluster.config().quorum.device;
    const bool half =
        device.model == Options::Model::kNet && device.algorithm == Options::Algorithm::kFfsplit;
    return !half || 2 * members >= bench_.workload.nodes;
  }

  static constexpr Duration kLook = Milliseconds(200), kWaking = Milliseconds(100), kBetween = Seconds(2);
  std::map<std::pair<NodeId, NodeId>, std::pair<Time, Time>> between_;  // When last seen, and since when.
  Time calm_since_{}, ailed_{};                                         // Ring time.
  std::map<NodeId, Time> bad_since_;                                    // Ring time: heuristics.
  const Machine* last_quorate_ = nullptr;  // At the last look, as the last one alive.
};

}  // namespace

std::unique_ptr<Checker> check_device(Bench& bench) { return std::make_unique<DeviceVotes>(bench); }

}  // namespace systole::sim
