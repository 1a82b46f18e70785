// S5: who may tell a node what to do. Each action that an agent is asked must have been ordered in this life,
// by the DC of the view in which the order was delivered, and an order is good for one run; an activation's
// token is greater than all before it. S18: what a DC may order in maintenance mode. S10: what it may order
// while something else is known to be down.
#include <algorithm>
#include <deque>

#include "controller/actions.h"
#include "controller/bus.h"
#include "controller/messages.pb.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/remote.pb.h"
#include "pengine/analysis/stop_failures.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;
using Kind = Event::Kind;
using Machine = Cluster::Machine;

class Orders : public Checker {
 public:
  using Checker::Checker;

  void on_boot(Machine& m) override { allowed_[m.name].clear(); }
  // What a failure had told is forgotten with it (failure-timeout), until the next monitor.
  void on_change(Machine&, const cib::Change& change) override {
    if (change.op != nullptr && change.op->client == controller::clients::kCleanup) down_.clear();
  }
  void on_message(Machine& m, NodeId sender, ByteView bytes) override {
    controller::wire::Message message;
    if (!has_actions(bytes, message)) return;
    const auto& batch = message.actions();
    const RingId made_in{batch.view_sequence(), NodeId{batch.view_representative()}};
    if (m.view.members.empty() || made_in != m.view.id || sender != m.view.members.front().node) return;
    if (!m.node->cib().synced()) return;
    for (const auto* actions : {&batch.actions(), &batch.remote_actions()}) {
      for (const auto& action : *actions) {
        if (NodeId{action.node()} != m.id) continue;
        const std::string& node = actions == &batch.actions() ? m.name : action.node_name();
        if (actions == &batch.actions()) {
          allow(allowed_[node], action, made_in);
        } else {
          const auto key =
              controller::transition_key(action, static_cast<int>(batch.transition()), batch.uuid());
          under_way_[{node, key}] = {action, made_in};
        }
        if (action.task() == "stop" || action.task() == "demote")
          bench_.told_to_stop[{node, action.resource()}] = bench_.world().now();
        if (action.task() == "start" || action.task() == "migrate_from") may_come_up({action.resource()}, m);
        if (action.task() == "promote") may_come_up({action.resource(), true}, m);
      }
    }
  }
  // An order counts on a remote node from when it arrives there, and then as it does on a member.
  void on_remote_message(const std::string& node, const std::string& from_holder) override {
    controller::wire::ToRemote message;
    if (!message.ParseFromString(from_holder)) return;
    for (const auto& order : message.orders().orders())
      if (const auto sent = under_way_.extract({node, order.transition_key()}))
        allow(allowed_[node], sent.mapped().action, sent.mapped().view);
  }
  void on_send(Machine& m, ByteView bytes) override {
    controller::wire::Message message;
    if (!has_actions(bytes, message)) return;
    if (!controller::property_is(m.node->cib().document(), "maintenance-mode", false)) return;
    message.mutable_actions()->mutable_actions()->MergeFrom(message.actions().remote_actions());
    for (const auto& action : message.actions().actions()) {
      const std::string& task = action.task();
      if (!changes_state(task) || bench_.workload.service(action.resource()) == nullptr) continue;
      bench_.violated("S18 maintenance",
                      fmt::format("{} orders {} of {} in maintenance mode", m.name, task, action.resource()));
    }
  }
  // A host whose services nobody else may know to be gone has been confirmed down.
  void on_fencing(Machine& m, const stonith::Outcome& outcome) override {
    if (!outcome.succeeded || outcome.request.action == "on") return;
    if (outcome.request.life == m.life) counts_as_down_.insert(m.life);
    for (const auto& service : bench_.workload.services) known_down(service.id, outcome.request.target);
  }
  void happened(const Event& event) override {
    if (event.kind == Kind::kRemoteStarts) allowed_[event.node].clear();
    if (event.kind == Kind::kAgentEnds && event.action == "monitor" && event.code == 7)
      known_down(event.resource, event.node);
    if (event.kind == Kind::kStarted || (event.kind == Kind::kAgentEnds && event.code != 7))
      down_.erase(event.resource);
    if (event.kind == Kind::kStarted) last_on_[event.resource] = event.node;
    const bool ends = event.kind == Kind::kAgentEnds;
    if (is_stop_after_failed_probe(event)) return;
    if ((!ends && event.kind != Kind::kAgentRuns) || event.action == "monitor" || event.action == "notify")
      return;
    Machine& m = bench_.cluster.machine(event.node);
    Allowed& allowed = allowed_[m.name][{event.resource, event.action}];
    if (ends) {
      if (allowed.runs.empty()) allowed.latest.clear();
      return;
    }
    if (!allowed.runs.empty()) {
      const RingId ordered_in = allowed.runs.front();
      allowed.runs.pop_front();
      forget_older(allowed_[m.name], event.resource, ordered_in);
    } else if (!goes_down_by_itself(m, event.action)) {
      bench_.violated("S5 stale orders",
                      fmt::format("{} of {} runs on {} {}", event.action, event.resource, event.node,
                                  allowed.ever ? "once more than it was ordered"
                                               : "whom no DC of its view has told to in this life"));
    }
    if (event.action != "start" || event.token == 0) return;
    std::uint64_t& last = tokens_[event.resource];
    const auto* service = bench_.workload.service(event.resource);
    if (service != nullptr && service->single() && event.token <= last) {
      bench_.violated("S5 stale orders", fmt::format("{} starts on {} with activation token {}, after {}",
                                                     event.resource, event.node, event.token, last));
    }
    last = std::max(last, event.token);
  }

 private:
  // What a node was told to do with a resource.
  struct Allowed {
    std::deque<RingId> runs;  // Not begun yet: for each the view of the DC that ordered it last.
    // Digest of the last one, until that has ended: the same again adds no run, unless the resource's state
    // is to change otherwise in between.
    std::string latest;
    std::uint64_t number = 0;  // Of the last one that added a run, in their order.
    bool ever = false;
  };
  using Task = std::pair<std::string, std::string>;  // (resource, task)
  // An order for a remote node that the holder of its connection has, and the node has not yet.
  struct UnderWay {
    controller::wire::Action action;
    RingId view;
  };

  // If a node was fenced for the failed stop of a resource, it follows a failed probe of that resource or of
  // a companion with one stop, which needs no order. This function must see every event.
  bool is_stop_after_failed_probe(const Event& event) {
    const std::pair key{event.node, event.resource};
    if (event.kind == Kind::kAgentEnds && event.action == "monitor" && event.code != 0 && event.code != 7 &&
        event.code != 8)
      failed_monitors_.insert(key);
    if (event.kind != Kind::kAgentRuns || failed_monitors_.erase(key) == 0 || event.action != "stop")
      return false;
    const Machine& m = bench_.cluster.machine(event.node);
    if (!m.alive() || !allowed_[m.name][{event.resource, "stop"}].runs.empty()) return false;
    const cib::Document& document = m.node->cib().document();
    return std::ranges::any_of(pengine::stop_failure_records(document), [&](const auto& record) {
      return record.failure.node == m.name &&
             std::ranges::count(pengine::suspects_of(document, m.node->local_now(), record), event.resource) >
                 0;
    });
  }
  // A node that leaves without a DC demotes and stops what it has. One that counts as down only stops it.
  bool goes_down_by_itself(const Machine& m, const std::string& action) const {
    if (!m.alive()) return false;
    if (m.node->status().shutting_down) return action == "stop" || action == "demote";
    return action == "stop" && counts_as_down_.contains(m.life);
  }
  // Actions of a resource come one after the other, those of earlier views first: what has not had its turn
  // by now never may.
  static void forget_older(std::map<Task, Allowed>& allowed, const std::string& resource, RingId view) {
    const auto is_older = [&](RingId run) { return run.sequence < view.sequence; };
    for (auto& [task, a] : allowed)
      if (task.first == resource && std::erase_if(a.runs, is_older) > 0 && a.runs.empty()) a.latest.clear();
  }
  // Its opposite has been ordered.
  static void withdraw(Allowed& a) {
    if (a.runs.empty()) return;
    a.runs.pop_back();
    a.latest.clear();
  }
  static bool changes_state(const std::string& task) {
    return task == "start" || task == "stop" || task == "promote" || task == "demote" ||
           task == "migrate_to" || task == "migrate_from";
  }
  void allow(std::map<Task, Allowed>& allowed, const controller::wire::Action& action, RingId view) {
    if (action.kind() == controller::wire::Action::DELETE)
      std::erase_if(allowed, [&](const auto& entry) { return entry.first.first == action.resource(); });
    if (action.kind() != controller::wire::Action::RUN || action.interval_ms() > 0) return;
    if (action.task() == "stop" || action.task() == "demote")
      withdraw(allowed[{action.resource(), "promote"}]);
    if (action.task() == "stop") withdraw(allowed[{action.resource(), "start"}]);
    Allowed& a = allowed[{action.resource(), action.task()}];
    a.ever = true;
    const auto is_later = [&](const auto& other) {
      return other.first.first == action.resource() && changes_state(other.first.second) &&
             !other.second.latest.empty() && other.second.number > a.number;
    };
    if (!a.latest.empty() && a.latest == action.digest() && std::ranges::none_of(allowed, is_later)) {
      if (!a.runs.empty()) a.runs.back() = view;
      return;
    }
    a.number = ++asked_;
    a.latest = action.digest();
    a.runs.push_back(view);
  }
  static bool has_actions(ByteView bytes, controller::wire::Message& message) {
    return !bytes.empty() && bytes[0] == static_cast<std::uint8_t>(controller::Channel::kController) &&
           message.ParseFromArray(bytes.data() + 1, static_cast<int>(bytes.size() - 1)) &&
           message.has_actions();
  }
  void known_down(const std::string& resource, const std::string& node) {
    const auto* service = bench_.workload.service(resource);
    if (service == nullptr || !service->single()) return;  // Another instance may be believed to run.
    const auto last = last_on_.find(resource);
    if (last != last_on_.end() && last->second == node && bench_.real().where(resource).empty())
      down_.try_emplace(resource, bench_.world().now());
  }
  // The services' checker sees what agents stopped. What died is another matter: a plan that began before may
  // go on.
  void may_come_up(const Workload::Up& up, const Machine& m) {
    const auto is_down = [&](const Workload::Up& first) {
      const auto down = down_.find(first.service);
      return down != down_.end() && bench_.world().now() - down->second >= kPlanMost;
    };
    for (const auto& order : bench_.workload.rules.orders) {
      if (order.then != up || !std::ranges::all_of(order.first, is_down)) continue;
      bench_.violated("S10 order",
                      fmt::format("{} is ordered to {} on {} while {} is known to be down", up.service,
                                  up.promoted ? "be promoted" : "start", m.name, order.first[0].service));
    }
  }

  // For this long after a death is known, an earlier plan may still start what follows the dead resource.
  static constexpr Seconds kPlanMost{30};
  std::map<std::string, std::string> last_on_;  // Where it was last started.
  std::map<std::string, Time>
      down_;  // Since when a monitor or a fencing has said so, and nothing started it.
  std::map<std::string, std::map<Task, Allowed>> allowed_;             // By node.
  std::map<std::pair<std::string, std::string>, UnderWay> under_way_;  // By node and transition key.
  std::set<NodeLife> counts_as_down_;
  std::set<std::pair<std::string, std::string>> failed_monitors_;  // Node and resource, until its next run.
  std::map<std::string, std::uint64_t> tokens_;
  std::uint64_t asked_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_orders(Bench& bench) { return std::make_unique<Orders>(bench); }

}  // namespace systole::sim
