// L4: what becomes of a request to fence. Whoever asks hears of an outcome; what failed is for the scheduler
// to ask for again. Two nodes that take turns miss none without a cause. S18: a majority in maintenance mode
// asks for none.
#include "controller/bus.h"
#include "controller/records/properties.h"
#include "sim/checks/checkers.h"
#include "sim/checks/waits.h"
#include "stonith/messages.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

class Requests : public Checker {
 public:
  explicit Requests(Bench& bench) : Checker(bench) { look(); }

  void on_boot(Machine& m) override { forget(m); }
  void on_end(Machine& m) override { forget(m); }
  void on_send(Machine& m, ByteView bytes) override {
    if (bytes.empty() || bytes[0] != static_cast<std::uint8_t>(controller::Channel::kFencer)) return;
    const auto message = stonith::decode(bytes.subspan(1));
    const auto* order = message ? std::get_if<stonith::Order>(&*message) : nullptr;
    if (order == nullptr) return;
    const stonith::Request& request = order->request;
    const Time now = bench_.world().now();
    const Duration step = request.timeout + std::max(request.delay, Milliseconds::zero()) + kMargin;
    // Each member tries each device, which has its timeout for the action and for two readings. One of two
    // nodes may wait for four such turns first.
    const unsigned turns = bench_.workload.nodes == 2 ? 6 : bench_.workload.nodes;
    const auto [open, fresh] =
        open_[m.id].try_emplace(request.target, Open{step, now, now + step * 3 * kMostDevices * turns});
    open->second.due = std::max(open->second.due, now + step);
    if (request.action == "on") return;
    if (fresh) judge(m, request);
    if (!takes_turns()) return;
    any_order_ = true;
    aimed_at_.insert(request.target);
    // Before it fences the other member, the executor waits out a cancelled order against itself.
    const auto spared = spared_at_.find(order->executor);
    if (spared != spared_at_.end() && order->executor != request.life.node && m.view.members.size() == 2)
      open->second.due =
          std::max(open->second.due, spared->second + longest_waits(bench_.workload).order + step);
  }
  void on_fencing(Machine& m, const stonith::Outcome& outcome) override {
    open_[m.id].erase(outcome.request.target);
    if (outcome.request.target != m.name) return;
    aimed_at_.erase(m.name);
    if (outcome.called_off) spared_at_[m.id] = bench_.world().now();
  }
  void on_view(Machine& m, const membership::View& view) override {
    if (aimed_at_.erase(m.name) > 0) spared_at_[m.id] = bench_.world().now();
    if (takes_turns() && view.members.size() == 1 && !any_order_)
      bench_.world().after(kAsksWithin, [this, &m] { judge_first_turn(m); });
  }
  void happened(const ClusterWorld::Event& event) override {
    if (event.kind != ClusterWorld::Event::Kind::kFenceRuns) return;
    // A device takes one action at a time, so a node's other requests may wait for its order too, if they
    // need that device. A BMC serves one node, and the second switch comes after another device.
    const Machine* ordering = event.action == "off" ? &bench_.cluster.machine(event.by) : nullptr;
    for (auto& [asker, requests] : open_) {
      for (auto& [target, open] : requests) {
        open.begun |= target == event.node;
        const bool shares = event.device == kFirstSwitch || (event.device == kSecondSwitch && open.begun);
        if (target == event.node || (shares && ordering != nullptr && ordering->id == asker))
          open.due = std::max(open.due, bench_.world().now() + open.step);
      }
    }
  }
  void on_change(Machine& m, const cib::Change& change) override {
    if (!change.configuration) return;
    if (!controller::property_is(m.node->cib().document(), "maintenance-mode", false))
      maintained_.erase(m.id);
    else
      maintained_.try_emplace(m.id, bench_.world().now());
  }

 private:
  void forget(const Machine& m) {
    open_.erase(m.id);
    maintained_.erase(m.id);
    spared_at_.erase(m.id);
    aimed_at_.erase(m.name);
  }
  bool takes_turns() const { return bench_.workload.takes_turns && bench_.workload.nodes == 2; }
  // A node skips a turn after a pause, or for an earlier order. Otherwise it keeps to its forecast.
  void judge_first_turn(const Machine& m) {
    if (any_order_ || !m.alive() || m.ring->status().delays > 0 || m.host->paused_until() != Time{}) return;
    const stonith::Fencer& fencer = m.node->fencer();
    for (const stonith::OpenRequest& open : fencer.open_requests()) {
      const Milliseconds most = fencer.forecast(open.request.target).most;
      if (open.wait == stonith::Wait::kTurn && open.time_left > most)
        bench_.violated(
            "L4 first turn",
            fmt::format("{} waits another {} ms for its turn to fence {}, and its forecast is {} ms", m.name,
                        open.time_left.count(), open.request.target, most.count()));
    }
  }
  // What was asked for before may have waited for a tie-break or a delay; a minority's also for the storm
  // brake.
  void judge(const Machine& m, const stonith::Request& request) {
    const auto since = maintained_.find(m.id);
    const bool majority = bench_.majority(m);
    if (!majority || since == maintained_.end() || bench_.world().now() - since->second < kMargin) return;
    bench_.violated("S18 maintenance",
                    fmt::format("{} asks for the fencing of {} in maintenance mode", m.name, request.target));
  }
  // Who is asleep, or has no ring that takes messages (with a read-only disk it joins none), hears of it
  // later.
  void look() {
    const Time now = bench_.world().now();
    bench_.world().after(Seconds(5), [this] { look(); });
    bench_.await_fencing.clear();
    for (const auto& m : bench_.cluster.machines()) {
      if (!open_[m->id].empty()) bench_.await_fencing.insert(m->id);
      for (auto& [target, open] : open_[m->id]) {
        const bool cut_off = m->host->paused() || m->disk.faults.read_only || !bench_.world().whole();
        if (!m->alive() || cut_off) {
          open.due = std::max(open.due, now + kMargin);
          open.latest = std::max(open.latest, now + kMargin);
        }
        if (now > std::min(open.due, open.latest))
          bench_.violated("L4 fencing ends",
                          fmt::format("{} has not heard what became of the fencing of {}", m->name, target));
      }
    }
  }

  static constexpr Seconds kMargin{15};
  static constexpr Seconds kAsksWithin{1};  // After the loss of the other node.
  static constexpr int kMostDevices = 2;  // Of one node.
  struct Open {
    Duration step;  // The longest between two signs of progress: an order, or an agent that is run.
    Time due;       // Of the next one, or the outcome.
    Time latest;    // Of the outcome.
    bool begun = false;  // A device has been run for it.
  };
  std::map<NodeId, std::map<std::string, Open>> open_;  // By who asked, and target.
  std::map<NodeId, Time> maintained_;                   // Since when, as the node knows it.

  // Of two nodes that take turns.
  bool any_order_ = false;
  std::set<std::string> aimed_at_;    // Their fencing was ordered in their present view, and has not ended.
  std::map<NodeId, Time> spared_at_;  // When a new view or a cancellation last ended an order against it.
};

}  // namespace

std::unique_ptr<Checker> check_requests(Bench& bench) { return std::make_unique<Requests>(bench); }

}  // namespace systole::sim
