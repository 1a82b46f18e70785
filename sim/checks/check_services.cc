// S1, S10 and S12: what services are and do, wherever; S2: what a lost node may hold; S11, S18 and
// no-quorum-policy: what agents are asked.
#include <algorithm>

#include "controller/records/properties.h"
#include "pengine/observed/stop_records.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;
using Kind = Event::Kind;
using Machine = Cluster::Machine;

using Up = Workload::Up;
using Down = Workload::Order::Down;

class Services : public Checker {
 public:
  explicit Services(Bench& bench) : Checker(bench) {
    for (const auto& service : bench.workload.services) down_[{service.id}] = down_[{service.id, true}] = {};
  }

  void on_boot(Machine& m) override { forget(m.name); }
  void on_view(Machine& m, const membership::View&) override { viewed_[m.name] = bench_.world().now(); }

  void happened(const Event& event) override {
    // What a stop that failed has stopped all the same is not known to be down; nor is what has died by
    // itself, or what an agent only says that it started, until it is stopped there.
    const bool ends = event.kind == Kind::kAgentEnds, ends_well = ends && event.code == 0;
    const bool stops = event.action == "stop" || event.action == "migrate_to";
    const bool lied =
        ends_well && event.action == "start" && !bench_.real().active(event.node, event.resource);
    if (event.kind == Kind::kDied || lied) believed_.insert({event.node, event.resource});
    if (event.kind == Kind::kHostLost || event.kind == Kind::kPowerOff)
      std::erase_if(believed_, [&](const auto& place) { return place.first == event.node; });
    const bool found_down = ends && event.action == "monitor" && event.code == 7;
    note_deaths(event, found_down);
    if ((ends_well && stops) || found_down) believed_.erase({event.node, event.resource});
    if (ends_well && stops) note_down({event.resource}, event.node);
    if (ends_well && (stops || event.action == "demote")) note_down({event.resource, true}, event.node);
    // An agent that lies about a start is believed; and what a start that failed has left behind is not
    // known.
    if (ends && event.action == "start") down_.erase({event.resource});
    if (ends && event.action == "promote") down_.erase({event.resource, true});
    if (event.kind == Kind::kAgentEnds && event.action == "stop") {
      if (event.code == 0)
        refused_.erase({event.node, event.resource});
      else
        refused_.insert({event.node, event.resource});
    }
    if (event.kind == Kind::kAgentRuns && (event.action == "start" || event.action == "stop" ||
                                           event.action == "promote" || event.action == "demote"))
      began_[{event.node, event.resource}] = bench_.world().now();
    if (event.kind == Kind::kPromoted) promoted(event);
    if (event.kind == Kind::kRemoteStarts) forget(event.node);
    if (event.kind == Kind::kForgotten)
      for (const auto& host : bench_.world().hosts()) forget(host->name());
    if (event.kind == Kind::kAgentEnds) {
      const auto unknown = found_.find({event.node, event.resource});
      if (unknown != found_.end()) unknown->second = std::min(unknown->second, bench_.world().now());
    }
    if (event.kind == Kind::kStarted) started(event);
    if (event.kind == Kind::kDoubled)
      bench_.violated("S1 single activation",
                      fmt::format("{} was started on {}, where it still runs with its old address",
                                  event.resource, event.node));
    if (event.kind == Kind::kStopped) known_[event.resource].erase(event.node);
    if (event.kind == Kind::kStopped && event.ran && event.action == "stop")
      went_down(event, {event.resource});
    if (event.kind == Kind::kDemoted) went_down(event, {event.resource, true});
  }

 private:
  std::vector<std::string> where(const Up& up) const {
    return up.promoted ? bench_.real().where_promoted(up.service) : bench_.real().where(up.service);
  }
  void note_deaths(const Event& event, bool found_down) {
    const std::pair place{event.node, event.resource};
    if (event.kind == Kind::kDied) dead_[place] = Time::max();
    if (event.kind == Kind::kStopped || event.kind == Kind::kStarted) dead_.erase(place);
    if (event.kind == Kind::kHostLost || event.kind == Kind::kPowerOff)
      std::erase_if(dead_, [&](const auto& each) { return each.first.first == event.node; });
    if (const auto dead = dead_.find(place); found_down && dead != dead_.end())
      dead->second = std::min(dead->second, bench_.world().now());
  }
  void note_down(const Up& up, const std::string& node) {
    if (!where(up).empty() || is_believed(up.service)) return;
    Time death_found = Time::min();
    for (const auto& [place, found] : dead_)
      if (place.second == up.service && found != Time::max()) death_found = std::max(death_found, found);
    down_[up] = {bench_.world().now(),
                 began_[{node, up.service}] <= bench_.cluster.taken_over(node) ? RingId{} : view_of(node),
                 death_found};
  }
  // An order's other end: what comes first is stopped last. Whoever stops it knows of those in its view. (A
  // migration takes nothing away: migrate_to hands over what runs.) A node that stops all by itself goes on
  // when one will not stop; and what a lost ticket has frozen keeps nothing from stopping.
  void went_down(const Event& event, const Up& up) {
    if (!where(up).empty()) return;
    // Asked for in another view; it may have waited for the end of a monitor.
    const auto told = bench_.told_to_stop.find({event.node, event.resource});
    const Time began = began_[{event.node, event.resource}];
    const Time asked = told == bench_.told_to_stop.end() ? began : std::min(began, told->second);
    // On a remote node, an earlier holder of the connection may have asked for it.
    if (asked <= viewed(event.node) || asked <= bench_.cluster.taken_over(event.node)) return;
    for (const auto& order : bench_.workload.rules.orders) {
      // After one of several resources, or after a bundle, `then` need not stop first, so Rest::in_order()
      // judges it. Only the start is judged of an asymmetric order, and of a promotion that is ordered after
      // a start, because an order never demotes. An order that begins with a stop or demotion is not judged.
      if (order.down != Down::kBefore || std::ranges::count(order.first, up) == 0) continue;
      const std::string& then = order.then.service;
      for (const std::string& node : where(order.then)) {
        if (view_of(node) != view_of(event.node) || is_held(then, event.node)) continue;
        const Machine& there = bench_.cluster.through(node);
        if (refused_.contains({node, then}) && (!there.alive() || there.node->status().dc.empty())) continue;
        // What is blocked holds the copy on its own node and no other, also when that copy has died.
        if (refused_.contains({node, then}) && !up.promoted && dead_.contains({node, up.service})) continue;
        // The copy on its own node has died, and no monitor had found that when this stop was ordered.
        if (const auto own = dead_.find({node, up.service});
            !up.promoted && own != dead_.end() && own->second > asked)
          continue;
        bench_.violated("S10 order", fmt::format("{} is {} on {} while {} {} on {}", up.service,
                                                 up.promoted ? "demoted" : "stopped", event.node, then,
                                                 order.then.promoted ? "is promoted" : "runs", node));
      }
    }
  }
  void came_up(const Event& event, const Up& up) {
    bench_.told_to_stop.erase({event.node, event.resource});
    down_.erase(up);
    // An action that slept with its host, while another part of the cluster went on, is no breach.
    const Time began = began_[{event.node, event.resource}];
    if (bench_.cluster.machine(event.node).host->paused_until() > began) return;
    for (const auto& order : bench_.workload.rules.orders) {
      // Where nothing is said of going down, nobody waits for a start under way.
      const bool waits = order.down == Down::kBefore;
      const auto missing = [&](const Up& first) { return is_down(first, event.node, began, waits); };
      if (order.then != up || !std::ranges::all_of(order.first, missing)) continue;
      bench_.violated("S10 order",
                      fmt::format("{} {} on {} while {} is {}", up.service,
                                  up.promoted ? "is promoted" : "started", event.node, order.first[0].service,
                                  order.first[0].promoted ? "not promoted" : "stopped"));
    }
  }
  // As whoever asked for an action on `node` must know. What died by itself or with its host is not known to
  // be down yet: an action under way is no breach. Nor is one that was asked for before a part of the
  // cluster, which cannot tell the others, stopped it.
  bool is_down(const Up& up, const std::string& node, Time began, bool waits) {
    const auto down = down_.find(up);
    if (down == down_.end() || began < down->second.death_found) return false;
    const bool asked_after = began >= down->second.since;
    return view_of(node) == down->second.view ? waits || asked_after : asked_after && began > viewed(node);
  }
  void started(const Event& event) {
    known_[event.resource].insert(event.node);
    believed_.erase({event.node, event.resource});
    const auto* service = bench_.workload.service(event.resource);
    if (service == nullptr) return;
    const std::vector<std::string> where = bench_.real().where(event.resource);
    if (where.size() > service->most) {
      bench_.violated("S1 single activation",
                      fmt::format("{} is active on {}{}", event.resource, fmt::join(where, " and "),
                                  service->single() ? "" : fmt::format(", {} at most", service->most)));
    }
    came_up(event, {event.resource});
    for (const auto& apart : bench_.workload.rules.apart) {
      // Nor does the scheduler move what a lost ticket has frozen where it is.
      const std::string& other = apart.first == event.resource ? apart.then : apart.first;
      if (is_frozen(other) || is_new_to(event.node, other, began_[{event.node, event.resource}])) continue;
      if ((apart.first == event.resource && bench_.real().active(event.node, apart.then)) ||
          (apart.then == event.resource && bench_.real().active(event.node, apart.first))) {
        bench_.violated("S10 colocation",
                        fmt::format("{} and {} are together on {}", apart.first, apart.then, event.node));
      }
    }
  }
  void promoted(const Event& event) {
    came_up(event, {event.resource, true});
    const auto* service = bench_.workload.service(event.resource);
    const std::vector<std::string> where = bench_.real().where_promoted(event.resource);
    if (service != nullptr && where.size() > service->promoted) {
      bench_.violated("S12 promoted", fmt::format("{} is promoted on {}, {} at most", event.resource,
                                                  fmt::join(where, " and "), service->promoted));
    }
  }
  bool is_believed(const std::string& resource) const {
    return std::ranges::any_of(believed_, [&](const auto& place) { return place.second == resource; });
  }
  bool is_frozen(const std::string& resource) const {
    return bench_.workload.ticket_freezes() && std::ranges::count(bench_.workload.ticketed, resource) > 0;
  }
  // Nor does what must stay up for that, or, where there is no quorum to have nodes fenced, for what is taken
  // to run on a lost one.
  bool is_held(const std::string& resource, const std::string& by, int depth = 8) const {
    const bool frozen = is_frozen(resource) && !bench_.real().where(resource).empty();
    return frozen || is_out_of_reach(resource, by) ||
           std::ranges::any_of(bench_.workload.rules.orders, [&](const auto& order) {
             return depth > 0 && order.down == Down::kBefore &&
                    std::ranges::count(order.first, resource, &Up::service) > 0 &&
                    is_held(order.then.service, by, depth - 1);
           });
  }
  bool is_out_of_reach(const std::string& resource, const std::string& by) const {
    const auto known = known_.find(resource);
    return known != known_.end() && !bench_.quorate(bench_.cluster.through(by)) &&
           std::ranges::any_of(known->second, [&](const auto& node) {
             return view_of(node) != view_of(by) || is_lost_remote(node);
           });
  }
  // Its connection has ended, and not because the cluster stopped it in good order.
  bool is_lost_remote(const std::string& node) const {
    const RemoteHosts::Remote* remote = bench_.cluster.remotes().find(node);
    const Machine& holder = bench_.cluster.through(node);
    if (remote == nullptr || remote->has_open_stream() || !holder.alive()) return false;
    return !controller::node_state(holder.node->cib().document(), std::string_view(node))
                .attribute("left")
                .as_bool();
  }
  RingId view_of(const std::string& node) const { return bench_.cluster.through(node).view.id; }
  Time viewed(const std::string& node) { return viewed_[bench_.cluster.through(node).name]; }

  // What runs on a node is unknown when its daemon begins, or an administrator erases the history.
  void forget(const std::string& node) {
    for (const auto& service : bench_.workload.services)
      if (bench_.real().active(node, service.id)) found_[{node, service.id}] = Time::max();
  }
  // Nothing can be kept apart from what has not been found.
  bool is_new_to(const std::string& node, const std::string& resource, Time at) const {
    const auto found = found_.find({node, resource});
    return found != found_.end() && at - kFoundAgain < found->second;
  }

  static constexpr Duration kFoundAgain = Seconds(5);
  std::map<std::pair<std::string, std::string>, Time>
      found_;  // By node and resource: when its agent was asked.
  struct WentDown {
    Time since;
    RingId view;  // Of the node that stopped it, then.
    // When a monitor found another instance dead. Until then it was taken to be up, so nobody waited.
    Time death_found = Time::min();
  };
  std::map<std::string, std::set<std::string>> known_;     // Where each service was started and not stopped.
  std::map<std::string, Time> viewed_;                     // When each node came to its view.
  std::map<Up, WentDown> down_;                            // Never up, or last taken down by its agent.
  std::set<std::pair<std::string, std::string>> refused_;  // By node and resource: its last stop failed.
  // Taken to be up and is not: it died by itself or was never started, and has not been stopped there since.
  std::set<std::pair<std::string, std::string>> believed_;
  // By node and resource: it has died, and not been stopped there since. When a monitor found that, if ever.
  std::map<std::pair<std::string, std::string>, Time> dead_;
  std::map<std::pair<std::string, std::string>, Time> began_;  // By node and resource: its last change.
};

// S2. What a life may hold: every start that began, until a stop that ended well or a monitor that found
// nothing.
class Recovery : public Checker {
 public:
  using Checker::Checker;

  void happened(const Event& event) override {
    if (event.kind == Kind::kAgentRuns && (event.action == "start" || event.action == "migrate_from")) {
      starts(event);
      held_[event.node].insert(event.resource);
    }
    const bool gone = event.kind == Kind::kAgentEnds &&
                      ((event.code == 0 && (event.action == "stop" || event.action == "migrate_to")) ||
                       (event.code == 7 && event.action == "monitor"));
    if (gone) held_[event.node].erase(event.resource);
    // A guest has no fencing of its own, and S1 judges whether its container's end was awaited.
    const RemoteHosts::Remote* remote = bench_.cluster.remotes().find(event.node);
    if (event.kind == Kind::kHostLost && remote != nullptr && !remote->container.empty())
      held_[event.node].clear();
  }
  // A remote node's new daemon has said what it holds.
  void on_change(Machine& m, const cib::Change&) override {
    for (const auto& [name, remote] : bench_.cluster.remotes().all()) {
      const pugi::xml_node state = controller::node_state(m.node->cib().document(), std::string_view(name));
      const std::uint64_t life = state.attribute("remote-life").as_ullong();
      if (life != 0 && remote_lives_.insert(life).second)
        std::erase_if(held_[name], [&, node = name](const std::string& each) {
          return !bench_.real().active(node, each);
        });
    }
  }
  void on_fencing(Machine&, const stonith::Outcome& outcome) override {
    if (outcome.succeeded && outcome.request.action != "on") held_[outcome.request.target].clear();
  }
  // A node in a new life says itself what it holds.
  void on_view(Machine&, const membership::View& view) override {
    for (const NodeLife& life : view.members) {
      Incarnation& last = lives_[life.node];
      if (life.incarnation <= last) continue;
      last = life.incarnation;
      if (const Machine* m = bench_.cluster.machine(life.node)) held_[m->name].clear();
    }
  }

 private:
  // Of a remote node: its daemon runs, and a member of that view holds it.
  bool is_in_touch(const std::string& node, const Machine& here) {
    const RemoteHosts::Remote* remote = bench_.cluster.remotes().find(node);
    return remote != nullptr && remote->node &&
           std::ranges::count(here.view.members, bench_.cluster.through(node).life) > 0 &&
           remote->has_open_stream();
  }
  void starts(const Event& event) {
    const auto* service = bench_.workload.service(event.resource);
    if (service == nullptr || !service->single()) return;
    const Machine& here = bench_.cluster.through(event.node);
    for (const auto& [node, held] : held_) {
      if (node == event.node || !held.contains(event.resource)) continue;
      const Machine& there = bench_.cluster.machine(node);
      const bool member =
          is_in_touch(node, here) || std::any_of(here.view.members.begin(), here.view.members.end(),
                                                 [&](const NodeLife& l) { return l.node == there.id; });
      if (!member) {
        bench_.violated("S2 fencing before recovery",
                        fmt::format("{} starts on {}, {} left with it and is not confirmed down",
                                    event.resource, event.node, node));
      }
    }
  }
  std::map<std::string, std::set<std::string>> held_;  // By node.
  std::map<NodeId, Incarnation> lives_;
  std::set<std::uint64_t> remote_lives_;
};

class Agents : public Checker {
 public:
  explicit Agents(Bench& bench) : Checker(bench) { look(); }

  void happened(const Event& event) override {
    const std::pair at{event.node, event.resource};
    if (event.kind == Kind::kStarted) active_[event.node].insert(event.resource);
    if (event.kind == Kind::kStopped) active_[event.node].erase(event.resource);
    if (event.kind == Kind::kHostLost) active_[event.node].clear();
    if (event.kind == Kind::kAgentEnds && event.action != "notify") running_.erase(at);
    if (event.kind == Kind::kAgentEnds && event.action == "monitor" && event.code != 7) found(event);
    if (event.kind == Kind::kAgentEnds && event.action == "stop" && event.code != 0)
      failed_to_stop_.emplace(event.node, event.resource);
    if (event.kind == Kind::kStopped) failed_to_stop_.erase({event.node, event.resource});
    if (event.kind != Kind::kAgentRuns || event.action == "notify") return;
    if (!running_.insert(at).second)
      bench_.violated("S11 one action", fmt::format("{} of {} on {} runs beside another action of it",
                                                    event.action, event.resource, event.node));
    const bool begins =
        event.action == "start" || event.action == "promote" || event.action == "migrate_from";
    // Whatever becomes of it: who does not know has to stop it there, and may start it again.
    if (begins) active_[event.node].insert(event.resource);
    const bool changes = begins || event.action == "stop" || event.action == "demote";
    const Machine& m = bench_.cluster.through(event.node);
    const Duration settled =
        m.alive() ? bench_.world().now() - std::max(maintained_[m.id], changed_[m.id]) : Duration{};
    // Actions that were ordered before the maintenance may still begin for 30 s.
    if (changes && maintained_[m.id] != Time{} && settled > Seconds(30)) {
      bench_.violated("S18 maintenance", fmt::format("{} of {} on {} in maintenance mode", event.action,
                                                     event.resource, event.node));
    }
    const bool forbidden = bench_.workload.no_quorum_policy != "ignore" && !quorate(m);
    // Frozen is what is elsewhere: what was active in this part may be moved in it, and restarted. So may
    // what is only demoted.
    const bool its_own = keeps(event) && own_[m.id].contains(event.resource);
    // Actions that were ordered with quorum may still begin for 25 s after the view has changed.
    if (begins && forbidden && !its_own && m.alive() && bench_.world().now() - changed_[m.id] > Seconds(25)) {
      bench_.violated("N no-quorum-policy",
                      fmt::format("{} of {} on {} without quorum", event.action, event.resource, event.node));
    }
  }
  void on_boot(Machine& m) override {
    std::erase_if(failed_to_stop_, [&m](const auto& place) { return place.first == m.name; });
    maintained_[m.id] = Time{};
    changed_[m.id] = bench_.world().now();
  }
  void on_view(Machine& m, const membership::View& view) override {
    changed_[m.id] = bench_.world().now();
    note_maintenance(m);
    own_[m.id].clear();
    note_own(m, view);
  }
  void on_quorum(Machine& m) override {
    changed_[m.id] = bench_.world().now();
    note_own(m, m.view);
  }
  void on_change(Machine& m, const cib::Change& change) override {
    if (change.configuration) note_maintenance(m);
  }

 private:
  bool keeps(const Event& event) const {
    const std::string& policy = bench_.workload.no_quorum_policy;
    const auto* service = bench_.workload.service(event.resource);
    return policy == "freeze" ||
           (policy == "demote" && event.action != "promote" && service != nullptr && service->promoted > 0);
  }
  // What a monitor does not call stopped counts as active, and is recovered.
  void found(const Event& event) {
    active_[event.node].insert(event.resource);
    own_[bench_.cluster.through(event.node).id].insert(event.resource);
  }
  void note_own(const Machine& m, const membership::View& view) {
    for (const NodeLife& life : view.members) {
      const Machine* member = bench_.cluster.machine(life.node);
      if (member != nullptr) own_[m.id].insert(active_[member->name].begin(), active_[member->name].end());
    }
    for (const auto& [name, remote] : bench_.cluster.remotes().all())
      own_[m.id].insert(active_[name].begin(), active_[name].end());
  }
  void note_maintenance(const Machine& m) {
    if (!controller::property_is(m.node->cib().document(), "maintenance-mode", false))
      maintained_[m.id] = Time{};
    else if (maintained_[m.id] == Time{})
      maintained_[m.id] = bench_.world().now();
  }
  bool quorate(const Machine& m) const { return m.view.members.empty() || bench_.quorate(m); }
  // Nothing is required while agents fail, or for this long afterwards, because their stops may be held up.
  static constexpr Duration kTrouble = Seconds(240);
  // Unless the policy is "freeze", a node that has been without quorum for two minutes runs nothing, unless
  // its agents could not; with "demote", only what can be demoted, and that is.
  void look() {
    const World& world = bench_.world();
    bench_.world().after(Seconds(5), [this] { look(); });
    const AgentFaults& faults = bench_.real().agents;
    const bool agents_fail = faults.stop_fails + faults.hangs + faults.start_fails + faults.monitor_fails > 0;
    const bool fencing_works =
        std::ranges::all_of(bench_.real().devices, [](const auto& device) { return device.second.works(); });
    const bool recent = world.now() - troubled_ < kTrouble;
    // What a stop has failed to end, only a fencing does.
    if (agents_fail || ((recent || !failed_to_stop_.empty()) && !fencing_works)) troubled_ = world.now();
    const bool demotes = bench_.workload.no_quorum_policy == "demote";
    if (bench_.workload.no_quorum_policy == "freeze" || recent) return;
    for (const auto& m : bench_.cluster.machines()) {
      const bool settled = m->alive() && !m->host->paused() && world.now() - changed_[m->id] > Seconds(120) &&
                           maintained_[m->id] == Time{};
      if (!settled || quorate(*m) || m->disk.faults.read_only) continue;
      for (const auto& service : bench_.workload.services) {
        // What a lost ticket has frozen stays.
        if (bench_.workload.ticket_freezes() && std::ranges::count(bench_.workload.ticketed, service.id) > 0)
          continue;
        const Up up{service.id, demotes && service.promoted > 0};
        if (!(up.promoted ? bench_.real().promoted(m->name, up.service)
                          : bench_.real().active(m->name, up.service)))
          continue;
        Time& held = held_.try_emplace({m->name, up.service}, Time(-kRelease)).first->second;
        if (is_held(up, *m)) held = world.now();
        if (world.now() - held < kRelease) continue;
        bench_.violated(
            "N no-quorum-policy",
            fmt::format("{} has been without quorum for two minutes and runs {}", m->name, service.id));
      }
    }
  }
  // A stop that has failed on the node blocks it, or something that has to stop before it goes down.
  bool is_held(const Up& up, const Machine& m, int depth = 8) const {
    if (failed_to_stop_.contains({m.name, up.service}) &&
        (bench_.workload.service(up.service)->blocks ||
         pengine::stop_failure_blocks(m.node->cib().document(), m.name, up.service)))
      return true;
    const auto is_its = [&](const Up& first) {
      return first.service == up.service &&
             (first.promoted ? bench_.real().promoted(m.name, up.service) : !up.promoted);
    };
    return depth > 0 && std::ranges::any_of(bench_.workload.rules.orders, [&](const auto& order) {
             return order.down == Down::kBefore && std::ranges::any_of(order.first, is_its) &&
                    is_held(order.then, m, depth - 1);
           });
  }
  static constexpr Seconds kRelease{30};                      // For the stops that a block has held up.
  std::map<std::pair<std::string, std::string>, Time> held_;  // By node and resource: when it last was.
  std::set<std::pair<std::string, std::string>> running_;  // (node, resource)
  std::map<std::string, std::set<std::string>>
      active_;                                   // By node: begun there, and not stopped by its agent.
  std::map<NodeId, std::set<std::string>> own_;  // What was active in its view when that began.
  std::map<NodeId, Time> maintained_, changed_;
  std::set<std::pair<std::string, std::string>>
      failed_to_stop_;  // Node and resource, until a stop or a boot.
  Time troubled_{-kTrouble};
};

}  // namespace

std::unique_ptr<Checker> check_services(Bench& bench) { return std::make_unique<Services>(bench); }
std::unique_ptr<Checker> check_recovery(Bench& bench) { return std::make_unique<Recovery>(bench); }
std::unique_ptr<Checker> check_agents(Bench& bench) { return std::make_unique<Agents>(bench); }

}  // namespace systole::sim
