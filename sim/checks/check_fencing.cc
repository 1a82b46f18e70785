// S3, S4 and S15: who shoots whom, and whether a shot that counts has hit.
#include <algorithm>
#include <deque>
#include <optional>

#include "controller/records/node_states.h"
#include "sim/checks/race_limits.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;
using Kind = Event::Kind;
using Machine = Cluster::Machine;

// stonith/guard.h promises so many in 10 s, from order to order; a device may be asked up to a second later.
constexpr Duration kWindow = Seconds(9);
constexpr Duration kAttempts =
    Seconds(130);  // Between two at one node: two operations' timeouts, and a margin.

class Fencing : public Checker {
 public:
  using Checker::Checker;

  void on_boot(Machine& m) override {
    born_[m.life] = bench_.world().now();
    aimed_[m.name].clear();
  }
  void on_view(Machine& m, const membership::View& view) override {
    views_[m.name].emplace_back(bench_.world().now(), view.members.size());
  }
  void on_quorum(Machine& m) override {
    if (m.quorum.quorate) regained_[m.id] = bench_.world().now();
  }
  void happened(const Event& event) override {
    limits_.happened(event);
    if (event.kind == Kind::kPowerOff) power_lost(event);
    if (event.kind == Kind::kPowerOff) unstopped_.erase(event.node);
    if (event.kind == Kind::kAgentEnds && event.action == "stop" && event.code != 0)
      stop_failed_.insert(bench_.cluster.machine(event.node).life);
    if (event.kind == Kind::kAgentEnds && std::ranges::count(bench_.workload.ticketed, event.resource) > 0)
      note_ticketed(event);
    if (event.kind == Kind::kFenceRuns && event.action != "status" && event.action != "on") shoots(event);
  }
  void on_change(Machine& m, const cib::Change& change) override {
    if (change.op != nullptr && change.op->client == controller::clients::kController)
      note_unanswered_stop(m, change.op->xml);
    if (bench_.workload.ticket_loss != "fence") return;
    const bool revoked = !ticket_granted(m.node->cib().document());
    if (std::exchange(revoked_[m.id], revoked) || revoked) without_ticket_ = bench_.world().now();
  }
  // S3: the life that was meant began before the target's power was last off.
  void on_fencing(Machine&, const stonith::Outcome& outcome) override {
    const stonith::Request& request = outcome.request;
    if (!outcome.succeeded || request.action == "on" || outcome.device.empty()) return;
    const auto born = born_.find(request.life);
    const auto off = off_.find(request.target);
    const bool hit = off != off_.end() && (born == born_.end() || off->second >= born->second);
    if (!hit) {
      bench_.violated(
          "S3 true fencing",
          fmt::format("the fencing of {} counts as done by {}, but it never lost its power in that life",
                      request.target, outcome.device));
    }
  }

 private:
  // The DC records a stop as timed out when a member with a read-only disk never answers it.
  void note_unanswered_stop(const Machine& m, const std::string& xml) {
    pugi::xml_document written;
    written.load_string(xml.c_str());
    const pugi::xml_node state =
        written.select_node("//node_state[.//lrm_rsc_op[@operation='stop'][@op-status='2']]").node();
    const auto member =
        std::ranges::find(m.view.members, NodeId{state.attribute("id").as_uint()}, &NodeLife::node);
    if (member != m.view.members.end() && bench_.cluster.machine(member->node)->disk.faults.read_only)
      stop_failed_.insert(*member);
  }
  void power_lost(const Event& event) {
    off_[event.node] = bench_.world().now();
    if (bench_.workload.nodes != 2 || event.by == event.node) return;
    // The shooter was shot by this node, and had fired before. (A device that acts late may do that to
    // anybody.)
    const auto fired = fired_.find({event.by, event.node});
    if (fired != fired_.end() && off_by_[event.by] == event.node && fired->second <= off_[event.by] &&
        !limits_.exceeded()) {
      bench_.violated("S4 who may fence", fmt::format("{} and {} shot each other", event.node, event.by));
    }
    off_by_[event.node] = event.by;
  }
  // Whatever becomes of the shots.
  void storm(const Event& event, const Machine& m) {
    if (event.node == event.by) return;  // That harms nobody else.
    const Time now = bench_.world().now();
    auto& aimed = aimed_[event.by];
    const auto [shot, fresh] = aimed.try_emplace(event.node, now, now);
    // Another attempt at the same node is no new shot.
    if (!fresh && now - std::exchange(shot->second.second, now) < kAttempts) return;
    // Nor is one that was ordered by a majority, and goes on without it.
    const bool majority = bench_.majority(m);
    const auto ordered = by_majority_.find(event.node);
    const bool minority = !majority && (ordered == by_majority_.end() || now - ordered->second >= kAttempts);
    if (majority) by_majority_[event.node] = now;
    shot->second = {minority ? now : now - kWindow, now};
    if (!minority) return;
    const auto recent = std::count_if(aimed.begin(), aimed.end(),
                                      [&](const auto& s) { return now - s.second.first < kWindow; });
    if (static_cast<std::size_t>(recent) > may_shoot(event.by)) {
      bench_.violated("S15 fencing storm",
                      fmt::format("{}, one of a minority of {}, shoots {} nodes within 10 s", event.by,
                                  m.view.members.size(), recent));
    }
  }
  // As many as its view has members. A shot that was ordered in a view goes on when that shrinks.
  std::size_t may_shoot(const std::string& name) {
    auto& views = views_[name];
    while (views.size() > 1 && bench_.world().now() - views[1].first > kWindow) views.pop_front();
    std::size_t most = 1;
    for (const auto& [since, members] : views) most = std::max(most, members);
    return most;
  }
  void shoots(const Event& event) {
    const Machine* m = shooter_of(event.by);
    if (m == nullptr || m->view.members.empty()) return;
    fired_[{event.by, event.node}] = bench_.world().now();
    storm(event, *m);
    const bool sees = std::any_of(m->view.members.begin(), m->view.members.end(), [&](const NodeLife& l) {
      const Machine* other = bench_.cluster.machine(l.node);
      return other != nullptr && other->name == event.node;
    });
    harmless(event, *m);
    if (m->quorum.two_node && !m->seen_all && event.by != event.node)
      bench_.violated("S4 who may fence", fmt::format("{} shoots {}, which it has not seen since it started",
                                                      event.by, event.node));
    if (!bench_.quorate(*m) && !sees) {
      // It may shoot whom nobody quorate holds: what it must not shoot is a member of a quorate view.
      const Machine& target = bench_.cluster.machine(event.node);
      const bool holds =
          target.member() && !target.quorum.two_node && bench_.quorate(target) && !target.host->paused();
      if (holds)
        bench_.violated("S4 who may fence",
                        fmt::format("{}, without quorum, shoots {}, which has quorum", event.by, event.node));
    }
  }
  // A majority may have to shoot many at once; but of its own members only those that could not stop
  // something, or run what a lost ticket's policy "fence" is for.
  void harmless(const Event& event, const Machine& m) {
    const bool majority = bench_.majority(m);
    if (!majority || event.by == event.node) return;
    // Most nodes can be without quorum, and this policy then has them all fenced.
    // A device's vote can return between the order and the shot.
    const bool lacked = !m.quorum.quorate || bench_.world().now() - regained_[m.id] < Seconds(1);
    if (lacked && bench_.workload.no_quorum_policy == "suicide") return;
    // As it is in that view: it may have come back a moment ago.
    const NodeId target = bench_.cluster.machine(event.node).id;
    const auto seen = std::ranges::find(m.view.members, target, &NodeLife::node);
    if (seen == m.view.members.end() || stop_failed_.contains(*seen)) return;
    // A fencing that was ordered without the ticket may still be attempted after it is granted again.
    const bool lost_ticket = without_ticket_ && bench_.world().now() - *without_ticket_ < kAttempts;
    const bool runs = std::ranges::any_of(bench_.workload.ticketed, [&](const std::string& service) {
      return bench_.real().active(event.node, service);
    });
    // After a crash it may still run, or count as failed, although no agent has said so to this daemon.
    if (runs || !unstopped_[event.node].empty()) ticketed_.insert(*seen);
    if (lost_ticket && ticketed_.contains(*seen)) return;
    bench_.violated("S15 fencing storm",
                    fmt::format("{}, one of a majority, shoots {}, a member that has failed to stop nothing",
                                event.by, event.node));
  }
  void note_ticketed(const Event& event) {
    if (event.code != 7) ticketed_.insert(bench_.cluster.machine(event.node).life);
    if (event.code == 0 && event.action == "start") unstopped_[event.node].insert(event.resource);
    if (event.code == 0 && event.action == "stop") unstopped_[event.node].erase(event.resource);
  }
  const Machine* shooter_of(const std::string& name) {
    for (const auto& m : bench_.cluster.machines()) {
      if (m->name == name) return m->alive() ? m.get() : nullptr;
    }
    return nullptr;
  }
  std::map<NodeLife, Time> born_;
  std::map<NodeId, Time> regained_;  // Quorum, within a view.
  std::set<NodeLife> stop_failed_;
  std::set<NodeLife> ticketed_;         // They had something that needs the ticket.
  std::map<std::string, std::set<std::string>> unstopped_;  // Such services by node, since its boot.
  std::map<NodeId, bool> revoked_;      // The ticket, by each node's document.
  std::optional<Time> without_ticket_;  // When a document last changed that says so, or said so until then.
  std::map<std::string, Time> off_;
  std::map<std::pair<std::string, std::string>, Time> fired_;  // (by, at)
  std::map<std::string, std::string> off_by_;
  RaceLimits limits_{bench_};
  std::map<std::string, std::map<std::string, std::pair<Time, Time>>> aimed_;  // By, at: first and last.
  std::map<std::string, std::deque<std::pair<Time, std::size_t>>> views_;  // Since when, of how many members.
  std::map<std::string, Time> by_majority_;                                // At whom a majority last shot.
};

}  // namespace

std::unique_ptr<Checker> check_fencing(Bench& bench) { return std::make_unique<Fencing>(bench); }

}  // namespace systole::sim
