// L15: an instance of a clone with notify=true that stays active through a start, stop, promotion or demotion
// is told of it afterwards, whatever becomes of the membership and the DC meanwhile. A remote node counts as
// in the view of the member that holds its connection, and stays owed when that moves.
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
    forget_lost_remotes();
    if (event.kind == Kind::kHostLost) excuse(event.node);  // A guest may never begin another life.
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
      return is_held_by(debt.to, m) && (!debt.recorded || (debt.comes_up() && !is_remote(debt.actor))) &&
             std::ranges::count(view.members, debt.reporter) == 0;
    });
  }
  void on_change(Machine& m, const cib::Change& change) override {
    if (change.configuration && in_maintenance(m)) forgive(m.name);
    for (Debt& debt : debts_)
      if (is_held_by(debt.to, m) && debt.ended && !debt.recorded) debt.recorded = is_recorded(debt, m);
  }
  void idle() override {
    forget_lost_remotes();
    for (const Debt& debt : debts_)
      if (debt.ended) violated(debt);
  }

 private:
  // It begins anew with each view, fault or slow action, and while the DC waits for a fencing or for a remote
  // node.
  static constexpr Seconds kBound{90};

  // A notification that an instance is owed, once the action has ended well.
  struct Debt {
    std::string to, service, action, actor;
    NodeLife reporter;  // The actor, or the member that held its connection.
    std::optional<Time> ended;
    bool recorded = false;  // The result has reached the document of `to`.
    bool comes_up() const { return action == "start" || action == "promote"; }
  };

  bool is_remote(const std::string& node) { return bench_.cluster.remotes().find(node) != nullptr; }
  bool is_held_by(const std::string& node, const Machine& m) { return &bench_.cluster.through(node) == &m; }

  // As when a member's daemon ends. So does an order's result that is lost with the connection.
  void forget_lost_remotes() {
    for (const auto& [name, remote] : bench_.cluster.remotes().all()) {
      const bool open = remote.has_open_stream();
      const bool ended = std::exchange(remote_lives_[name], remote.host->life()) != remote.host->life();
      std::erase_if(debts_, [&, &node = name](const Debt& debt) {
        return debt.actor == node && (debt.recorded ? ended && debt.comes_up() : ended || !open);
      });
      if (ended) excuse(name);
    }
  }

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
    const Machine& reporter = bench_.cluster.through(event.node);
    // Without quorum and in maintenance mode nothing is owed, because the cluster may not call the agents.
    if (!reporter.alive() || !reporter.quorum.quorate || in_maintenance(reporter)) return;
    std::set<std::string> owed;
    if (event.action == "start") owed.insert(event.node);
    for (const auto& [node, service] : up_)
      if (service == event.resource && bench_.cluster.through(node).view == reporter.view &&
          !awaits_check(node, service))
        owed.insert(node);
    for (const std::string& node : owed)
      debts_.push_back({node, event.resource, event.action, event.node, reporter.life, {}});
  }
  // An instance with a health check is not active before its start has passed that check.
  bool awaits_check(const std::string& node, const std::string& service) const {
    return bench_.workload.checks.contains(service) && std::ranges::any_of(debts_, [&](const Debt& debt) {
             return debt.action == "start" && debt.actor == node && debt.to == node &&
                    debt.service == service && !debt.recorded;
           });
  }
  void ended(const Event& event) {
    if (event.action == "notify") return;
    const bool well = event.code == 0 || (event.action == "monitor" && event.code == 8);
    const auto is_its = [&, life = bench_.cluster.through(event.node).life](const Debt& debt) {
      return !debt.ended && debt.actor == event.node && debt.reporter == life &&
             debt.service == event.resource;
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
    if (!debt.ended || debt.service != event.resource || debt.actor != event.node) return false;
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
  // The cluster may not call the agents of that member, nor of the remote nodes that it holds.
  void forgive(const std::string& member) {
    std::erase_if(debts_, [&](const Debt& debt) { return bench_.cluster.through(debt.to).name == member; });
  }
  bool is_recorded(const Debt& debt, const Machine& m) {
    const pugi::xml_node state =
        m.node->cib().document().section("status").find_child_by_attribute("uname", debt.actor.c_str());
    const LastAction last = last_action(
        state.child("lrm").child("lrm_resources").find_child_by_attribute("id", debt.service.c_str()));
    return last.task == debt.action && last.rc == 0;
  }

  void look(const Machine& dc) override {
    forget_lost_remotes();
    const Time now = bench_.world().now();
    // A start goes on after its agent has ended, until its health check passes.
    for (Debt& debt : debts_)
      if (debt.action == "start" && debt.ended && !debt.recorded &&
          bench_.real().has(ServiceFault::kFailsCheck, debt.actor, debt.service))
        debt.ended = now;
    if (!is_well_for(kBound)) return;
    if (bench_.await_fencing.contains(dc.id) || awaits_remote()) fencing_ = now;
    for (const Debt& debt : debts_) {
      const bool due = debt.ended && now - std::max(*debt.ended, fencing_) > kBound;
      if (due && bench_.cluster.through(debt.to).view == dc.view) violated(debt);
    }
  }
  void violated(const Debt& debt) {
    bench_.violated(
        "L15 notifications",
        fmt::format("{} on {} was not told post-{}, which ended on {} at {} s", debt.service, debt.to,
                    debt.action, debt.actor, debt.ended->time_since_epoch() / Seconds(1)));
  }

  std::vector<Debt> debts_;
  std::map<std::string, std::uint64_t> remote_lives_;
  std::map<std::string, Time> ended_;  // Of each node's last daemon.
  std::set<std::pair<std::string, std::string>>
      up_;          // By node and service: its agent has said so in this life.
  Time fencing_{};  // When the DC last waited for one, or for a remote node.
};

}  // namespace

std::unique_ptr<Checker> check_notifications(Bench& bench) { return std::make_unique<Notifications>(bench); }

}  // namespace systole::sim
