// S19 and S20: which hosts really lose power to fencing devices. L20: a reboot gives it back.
#include <algorithm>

#include "controller/bus.h"
#include "sim/checks/race_limits.h"
#include "stonith/messages.h"

namespace systole::sim {
namespace {

class PowerCuts : public Checker {
 public:
  explicit PowerCuts(Bench& bench) : Checker(bench) {
    // One of two nodes has only its own journal's record of what it owes.
    if (bench.workload.scenario == "fencer-dies")
      for (const auto& m : bench.cluster.machines()) m->disk.records.emplace();
  }

  void on_send(Cluster::Machine&, ByteView bytes) override {
    if (bytes.empty() || bytes[0] != static_cast<std::uint8_t>(controller::Channel::kFencer)) return;
    const auto message = stonith::decode(bytes.subspan(1));
    const auto* order = message ? std::get_if<stonith::Order>(&*message) : nullptr;
    if (order == nullptr || order->request.action == "on") return;
    ordered_[order->request.target] = bench_.world().now();
    reboots_[order->request.target] = order->request.action == "reboot";
  }

  void happened(const ClusterWorld::Event& event) override {
    using EventKind = ClusterWorld::Event::Kind;
    limits_.happened(event);
    if (event.kind == EventKind::kPowerOn) check_return(event);
    if (event.kind == EventKind::kPowerOn) off_by_.erase(event.node);
    if (event.kind != EventKind::kPowerOff || !is_node(event.by)) return;
    off_by_[event.node] = event.by;
    if (reboots_[event.node]) rebooted_.try_emplace(event.node, bench_.world().now());
    check_target(event);
    if (event.by != event.node) check_survivor(event);
  }

 private:
  bool is_node(const std::string& name) const {
    return std::ranges::any_of(bench_.cluster.machines(), [&](const auto& m) { return m->name == name; });
  }

  void check_target(const ClusterWorld::Event& cut) {
    const auto order = ordered_.find(cut.node);
    if (order != ordered_.end() && bench_.world().now() - order->second < kOrderLasts) return;
    bench_.violated("S19 wrong node", fmt::format("{} cut the power of {}, whose fencing nobody had ordered",
                                                  cut.by, cut.node));
  }

  // Other scenarios have faults after which a node may stay off. So it may when the members that could know
  // of a later order have fenced themselves.
  void check_return(const ClusterWorld::Event& on) {
    const auto rebooted = rebooted_.extract(on.node);
    if (rebooted && bench_.workload.scenario == "fencer-dies" && !is_node(on.by) &&
        bench_.workload.no_quorum_policy != "suicide" &&
        bench_.world().now() - rebooted.mapped() > Seconds(100))
      bench_.violated("L20 owed power",
                      fmt::format("{} was rebooted, and stayed off until {} acted", on.node, on.by));
  }

  void check_survivor(const ClusterWorld::Event& cut) {
    const auto other = off_by_.find(cut.by);
    if (bench_.workload.nodes != 2 || other == off_by_.end() || other->second != cut.node) return;
    // Both may end up off within 200 s of an order through a device that fails, lies or acts late, or that
    // needs more than 4 s while the nodes take no turns. So they may after a false reading of "off". These
    // are the documented limits of the race between two nodes, and S4 allows them too.
    if (limits_.exceeded()) return;
    bench_.violated("S20 one survivor",
                    fmt::format("{} and {} have switched each other off", cut.node, cut.by));
  }

  // Nine levels may each use up their timeout, and the last device may act 90 s late.
  static constexpr Seconds kOrderLasts{640};
  std::map<std::string, Time> ordered_;        // By target, the last order to cut its power.
  std::map<std::string, std::string> off_by_;  // By host without power, the node that cut it.
  std::map<std::string, bool> reboots_;        // Whether the last order for each host was a reboot.
  std::map<std::string, Time> rebooted_;       // Since when, by host that is still off.
  RaceLimits limits_{bench_};
};

}  // namespace

std::unique_ptr<Checker> check_power_cuts(Bench& bench) { return std::make_unique<PowerCuts>(bench); }

}  // namespace systole::sim
