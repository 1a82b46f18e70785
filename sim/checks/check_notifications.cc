// L15: an instance of a clone with notify=true that stays active through a start, stop, promotion or demotion
// is told of it afterwards, whatever becomes of the membership and the DC meanwhile.
#include <algorithm>

#include "sim/checks/liveness.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;
using Kind = Event::Kind;
using Machine = Cluster::Machine;

class Notifications : public Liveness {
 public:
  using Liveness::Liveness;

  void happened(const Event& event) override {
    const Workload::Service* service = bench_.workload.service(event.resource);
    if (service == nullptr || !service->notified) return;
    if (event.kind == Kind::kAgentRuns) began(event);
    if (event.kind == Kind::kAgentEnds) ended(event);
    if (event.kind == Kind::kDied) excuse(event.node, event.resource);
  }
  void on_end(Machine& m) override {
    excuse(m.name);
    ended_[m.name] = bench_.world().now();
  }
  void on_quorum(Machine& m) override {
    Liveness::on_quorum(m);
    if (!m.quorum.quorate) forgive(m.name);
  }
  // Nobody can tell of a result that was lost with its node, and what came up there is gone with it.
  void on_view(Machine& m, const membership::View& view) override {
    Liveness::on_view(m, view);
    if (!m.quorum.quorate) forgive(m.name);
    std::erase_if(debts_, [&](const Debt& debt) {
      return debt.to == m.name && (!debt.recorded || debt.comes_up()) &&
             std::ranges::count(view.members, debt.actor) == 0;
    });
  }
  void on_change(Machine& m, const cib::Change& change) override {
    if (change.configuration && in_maintenance(m)) forgive(m.name);
    for (Debt& debt : debts_)
      if (debt.to == m.name && debt.ended && !debt.recorded) debt.recorded = is_recorded(debt, m);
  }
  void idle() override {
    for (const Debt& debt : debts_)
      if (debt.ended) violated(debt);
  }

 private:
  static constexpr Seconds kBound{90};

  // A notification that an instance is owed, once the action has ended well.
  struct Debt {
    std::string to, service, action;
    NodeLife actor;
    std::optional<Time> ended;
    bool recorded = false;  // The result has reached the document of `to`.
    bool comes_up() const { return action == "start" || action == "promote"; }
  };

  void began(const Event& event) {
    if (event.action == "notify") {
      std::erase_if(debts_, [&](const Debt& debt) {
        return debt.ended && debt.to == event.node && debt.service == event.resource &&
               event.notice == "post-" + debt.action;
      });
      return;
    }
    if (event.action == "stop") excuse(event.node, event.resource);
    const bool down = event.action == "stop" || event.action == "demote";
    if (!down && event.action != "start" && event.action != "promote") return;
    // A daemon that stops a service without an order tells nobody.
    const auto told = bench_.told_to_stop.find({event.node, event.resource});
    if (down && (told == bench_.told_to_stop.end() || told->second < ended_[event.node])) return;
    const Machine& actor = bench_.cluster.machine(event.node);
    if (!actor.quorum.quorate || in_maintenance(actor)) return;
    for (const auto& m : bench_.cluster.machines()) {
      const bool starts = m.get() == &actor && event.action == "start";
      if (m->view == actor.view && (starts || up_.contains({m->name, event.resource})))
        debts_.push_back({m->name, event.resource, event.action, actor.life, {}});
    }
  }
  void ended(const Event& event) {
    if (event.action == "notify") return;
    const bool well = event.code == 0 || (event.action == "monitor" && event.code == 8);
    const auto is_its = [&, life = bench_.cluster.machine(event.node).life](const Debt& debt) {
      return !debt.ended && debt.actor == life && debt.service == event.resource;
    };
    if (!well) std::erase_if(debts_, is_its);
    std::erase_if(debts_, [&](const Debt& debt) { return is_outdated(debt, event, well); });
    for (Debt& debt : debts_)
      if (is_its(debt)) debt.ended = bench_.world().now();
    if (well && bench_.real().active(event.node, event.resource))
      up_.insert({event.node, event.resource});
    else
      excuse(event.node, event.resource);
  }
  // What is no longer true need not be told: replicas are not to follow a primary that has failed since.
  bool is_outdated(const Debt& debt, const Event& event, bool well) {
    if (!debt.ended || debt.service != event.resource ||
        debt.actor.node != bench_.cluster.machine(event.node).id)
      return false;
    if (debt.action == "stop") return event.action == "start";
    if (debt.action == "demote") return event.action == "promote";
    return !well || event.action == "stop" || (debt.action == "promote" && event.action == "demote");
  }
  // An instance, or each one on the node, has stopped or failed.
  void excuse(const std::string& node, const std::string& service = {}) {
    const auto is_meant = [&](const std::string& on, const std::string& of) {
      return on == node && (service.empty() || of == service);
    };
    std::erase_if(up_, [&](const auto& place) { return is_meant(place.first, place.second); });
    std::erase_if(debts_, [&](const Debt& debt) { return is_meant(debt.to, debt.service); });
  }
  // The cluster may not call the node's agents.
  void forgive(const std::string& node) {
    std::erase_if(debts_, [&](const Debt& debt) { return debt.to == node; });
  }
  bool is_recorded(const Debt& debt, const Machine& m) {
    const std::string& actor = bench_.cluster.machine(debt.actor.node)->name;
    const pugi::xml_node state =
        m.node->cib().document().section("status").find_child_by_attribute("uname", actor.c_str());
    const LastAction last = last_action(
        state.child("lrm").child("lrm_resources").find_child_by_attribute("id", debt.service.c_str()));
    return last.task == debt.action && last.rc == 0;
  }

  void look(const Machine& dc) override {
    if (!is_well_for(kBound)) return;
    const Time now = bench_.world().now();
    if (bench_.await_fencing.contains(dc.id)) fencing_ = now;
    for (const Debt& debt : debts_) {
      const bool due = debt.ended && now - std::max(*debt.ended, fencing_) > kBound;
      if (due && bench_.cluster.machine(debt.to).view == dc.view) violated(debt);
    }
  }
  void violated(const Debt& debt) {
    bench_.violated("L15 notifications",
                    fmt::format("{} on {} was not told post-{}, which ended on {} at {} s", debt.service,
                                debt.to, debt.action, bench_.cluster.machine(debt.actor.node)->name,
                                debt.ended->time_since_epoch() / Seconds(1)));
  }

  std::vector<Debt> debts_;
  std::map<std::string, Time> ended_;  // Of each node's last daemon.
  std::set<std::pair<std::string, std::string>>
      up_;          // By node and service: its agent has said so in this life.
  Time fencing_{};  // When the DC last waited for one.
};

}  // namespace

std::unique_ptr<Checker> check_notifications(Bench& bench) { return std::make_unique<Notifications>(bench); }

}  // namespace systole::sim
