#include "pengine/analysis/whatif.h"

#include <algorithm>
#include <map>
#include <ranges>

#include <fmt/ranges.h>

#include "base/monitor_options.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/explain.h"
#include "pengine/analysis/prediction/failing.h"
#include "pengine/analysis/prediction/lookup.h"
#include "pengine/analysis/prediction/marks.h"
#include "pengine/analysis/replication_scores.h"
#include "pengine/analysis/standby/arrivals.h"
#include "pengine/analysis/standby/mariadb.h"
#include "pengine/analysis/standby/routes.h"
#include "pengine/analysis/vrrp/attributes.h"
#include "pengine/analysis/whatif_events.h"
#include "pengine/observed/history.h"
#include "pengine/observed/streaks.h"
#include "pengine/xml.h"

namespace systole::pengine {
namespace {

using Fate = ServiceOutcome::Fate;

struct ServiceInstance {
  std::string service;
  const ResourceStatus* status = nullptr;
  bool wants_primary = false;
};

// A bundle is one service, as a clone is: its primitive or, if it has none, its containers under its own id.
void gather(const ResourceStatus& r, bool wants_primary, std::vector<ServiceInstance>& out) {
  if (r.kind == ResourceStatus::Kind::kPrimitive && !r.orphaned)
    out.push_back({cib::configured_id(r.id), &r, wants_primary});
  for (const ResourceStatus& child : r.children) {
    if (!child.is_replica()) {
      gather(child, wants_primary, out);
      continue;
    }
    // A replica has the id of its primitive, and is shown as its node. Otherwise both are its container's.
    for (const ResourceStatus& part : child.children)
      if (part.id == child.id && !part.orphaned)
        out.push_back(
            {child.id == child.shown_id ? r.id : cib::configured_id(part.id), &part, wants_primary});
  }
}

std::vector<ServiceInstance> service_instances(const ClusterStatus& status) {
  std::vector<ServiceInstance> instances;
  for (const ResourceStatus& r : status.resources) gather(r, r.promotable && !r.kept_unpromoted, instances);
  return instances;
}

// The container that a bundle without a primitive has on the host.
std::string container_on(const cib::Document& document, LocalTime now, const std::string& bundle,
                         const std::string& host) {
  const ClusterStatus status = cluster_status(document, now);
  for (const ServiceInstance& each : service_instances(status))
    if (each.service == bundle && std::ranges::count(each.status->nodes, host) > 0) return each.status->id;
  return bundle;
}

// What happens to resources on the way: stops and demotions, by configured id.
void note_touched(Situation& s, const Simulation& done) {
  for (const SimulatedStep& step : done.steps)
    if (step.kind == SimulatedStep::Kind::kResource &&
        (step.name == "stop" || step.name == "demote" || step.name == "migrate_to"))
      s.touched.insert(cib::configured_id(step.resource));
}

// What runs in a guest ends with its container, without a stop of its own.
void note_reset_guests(Situation& s, const Plan& plan) {
  for (const Action& fencing : plan.graph.actions) {
    if (fencing.task != "stonith" || fencing.kind != Action::Kind::kPseudo) continue;
    for (const Decision& decision : plan.decisions)
      if (decision.from == fencing.node && !decision.resource.empty())
        s.touched.insert(cib::configured_id(decision.resource));
  }
}

// A member that no other can fence does it `by_itself`. It goes down, and nobody can confirm that.
std::set<std::string> unfenceable(Situation& s, const Plan& plan, LocalTime now, const Present& present,
                                  std::set<std::string>& by_itself) {
  std::set<std::string> out;
  std::optional<FencingPaths> fencing;
  for (const Action& a : plan.graph.actions) {
    if (a.task != "stonith" || a.kind != Action::Kind::kCluster) continue;
    s.node_effects = true;
    if (!fencing) fencing.emplace(s.document, now, present.memory);
    if (!present.trusts_devices && std::ranges::contains(plan.fence, a.node) &&
        !fencing->expected_failure(a.node).empty()) {
      out.insert(a.node);
      s.doubts.power |= living_nodes(s.document).contains(a.node);
      continue;
    }
    const std::set<std::string> members = living_nodes(s.document);
    const auto obstacles = fencing->obstacles(a.node, members, s.failed_devices);
    if (!obstacles)
      for (std::string& assumed : fencing->assumptions(a.node)) s.assumptions.insert(std::move(assumed));
    std::set<std::string> others = members;
    others.erase(a.node);
    if (!obstacles && std::ranges::count(plan.fence, a.node) > 0 &&
        fencing->obstacles(a.node, others, s.failed_devices))
      by_itself.insert(a.node);
    (obstacles || by_itself.contains(a.node) ? out : s.fenced).insert(a.node);
    const auto is_tried = [](const auto& each) {
      return each.first.kind == cib::fencing::Obstacle::Kind::kFailed;
    };
    if (!obstacles || !members.contains(a.node) || std::ranges::none_of(*obstacles, is_tried)) continue;
    s.doubts.power = true;
    s.assumptions.insert(fmt::format("the attempts to fence {} fail without switching it off", a.node));
  }
  return out;
}

// Nodes that shut down in an orderly way are gone afterwards. Their history stays, with its failures.
void finish_shutdowns(Situation& s, const Simulation& done) {
  for (const SimulatedStep& step : done.steps) {
    if (step.kind != SimulatedStep::Kind::kCluster || step.name != "do_shutdown") continue;
    inject_node(s.document, step.node, false, false);
    pugi::xml_node state = s.document.section("status").find_child_by_attribute("uname", step.node.c_str());
    set(state, "expected", "down");
    state.remove_child("transient_attributes");
  }
}

// An agent that sets promotion scores is likely to change them in these actions. Those of `followed` are
// simulated.
bool changes_scores(const cib::Document& document, const Plan& plan, const std::set<std::string>& followed) {
  std::set<std::string> scores;
  for (const pugi::xpath_node& pair :
       document.section("status").select_nodes("*/transient_attributes/*/nvpair"))
    scores.insert(pair.node().attribute("name").value());
  return std::ranges::any_of(plan.decisions, [&](const Decision& step) {
    const std::string id = cib::configured_id(step.resource);
    return scores.contains("master-" + id) && !followed.contains(id);
  });
}

void follow_departures(Situation& s, const std::set<std::string>& members, const Votes& votes) {
  if (living_nodes(s.document) == members) return;
  follow_membership(s.document, votes);
  s.doubts.places = true;
  s.doubts.starts |= !s.document.root().attribute("have-quorum").as_bool();
  if (std::ranges::find_first_of(members, s.fenced) != members.end())
    s.assumptions.emplace("a node that is fenced stays down");
}

// The living node with the lowest id decides.
void choose_dc(cib::Document& document) {
  pugi::xml_node best;
  const std::set<std::string> living = living_nodes(document);
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    if (!living.contains(state.attribute("uname").value())) continue;
    if (!best || state.attribute("id").as_llong() < best.attribute("id").as_llong()) best = state;
  }
  if (best) set(document.root(), "dc-uuid", best.attribute("id").value());
}

template <class Visit>
void each_history(const cib::Document& document, const Visit& visit) {
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children())
      visit(state.attribute("uname").value(), history);
}

// The starts of a clone's instances that have failed by their checks, and have not succeeded since. The
// memory has those only if no instance works.
void add_failing_instances(const cib::Document& document, std::vector<InjectedOp>& failing) {
  each_history(document, [&](const char* node, pugi::xml_node history) {
    if (!history.find_child_by_attribute(engine::kFailedByCheck, "true")) return;
    const std::string id = history.attribute("id").value();
    const pugi::xml_node last = history.find_child_by_attribute("id", (id + "_last_0").c_str());
    const bool works = last.attribute("rc-code").as_int() == 0 &&
                       std::string_view(last.attribute("operation").value()) != "stop";
    const std::string_view kind =
        cib::top_resource(cib::find_resource(document, cib::configured_id(id))).name();
    if (!works && kind != "primitive" && kind != "group") failing.push_back({id, "start", node, 0, 1});
  });
}

std::vector<InjectedOp> failing_operations(const Situation& s, LocalTime now, const Present& present) {
  std::vector<InjectedOp> failing = s.failing;
  if (!present.trusts_devices)
    for (const DeviceFailure& failure : FencingPaths(s.document, now).failures())
      failing.push_back({failure.device, "start", failure.node, 0, 1});
  add_failing_instances(s.document, failing);
  failing.append_range(unready_starts(present.memory));
  for (const auto& [id, known] : present.memory.down)
    for (const NamedAction& failure : known.failures)
      if (failure.task != kCheckTask) failing.push_back({id, failure.task, failure.node, 0, 1});
  return failing;
}

// The entries of running monitors whose health checks fail, by node and by the id of the history.
using FailingChecks = std::set<std::pair<std::string, std::string>>;

FailingChecks failing_checks(const cib::Document& document) {
  FailingChecks failing;
  each_history(document, [&](const char* node, pugi::xml_node history) {
    const auto is_older_than = [&](pugi::xml_node op) {
      return history.find_child([&](pugi::xml_node other) {
        return other.attribute("call-id").as_int() > op.attribute("call-id").as_int();
      });
    };
    // Nearly all histories have only a probe.
    if (history.first_child() == history.last_child()) return;
    for (const pugi::xml_node op : history.children())
      if (op.attribute(engine::kFailedChecks).as_int() >= kChecksThatConfirm && !is_older_than(op) &&
          op.attribute("degraded").as_bool())
        failing.emplace(node, history.attribute("id").value());
  });
  return failing;
}

// A promotion or a restart renews the monitor, and its check fails again.
void fail_checks_again(cib::Document& document, const FailingChecks& failing) {
  if (failing.empty()) return;
  each_history(document, [&](const char* node, pugi::xml_node history) {
    if (!failing.contains({node, history.attribute("id").value()})) return;
    for (const pugi::xml_node op : history.children()) {
      if (op.attribute("interval").as_llong() == 0) continue;
      set(op, "degraded", "true");
      set(op, engine::kFailedChecks, std::to_string(kChecksThatConfirm));
    }
  });
}

// A start that keeps failing by its check would be tried for ever, so the prediction ends in its pause. All
// other pauses pass. Returns whether there is such a start.
bool end_vain_tries(cib::Document& document, const std::vector<InjectedOp>& failing, LocalTime now) {
  if (failing.empty()) return false;
  bool any = false;
  each_history(document, [&](const char* node, pugi::xml_node history) {
    const std::string id = history.attribute("id").value();
    const pugi::xml_node failure = history.find_child_by_attribute("id", (id + "_last_failure_0").c_str());
    if (!failure) return;
    const bool is_vain = failure.attribute(engine::kFailedByCheck).as_bool() &&
                         std::ranges::any_of(failing, [&](const InjectedOp& op) {
                           return op.task == "start" && op.node == node &&
                                  cib::configured_id(op.resource) == cib::configured_id(id);
                         });
    set(failure, "restart-at",
        std::to_string(is_vain ? epoch_seconds(now) + engine::Streak::kLongestPause : 0));
    any |= is_vain;
  });
  return any;
}

// A failure that was injected in maintenance has no monitor that a cancellation could end.
bool is_idle(const Plan& plan, bool is_first) {
  return std::ranges::all_of(plan.graph.actions, [&](const Action& action) {
    return action.kind == Action::Kind::kPseudo || (action.task == "cancel" && !is_first);
  });
}

void carry_out_plans(Situation& s, LocalTime now, const Present& present, int most) {
  Options options;
  options.now = now;
  const Votes& votes = present;
  const std::vector<InjectedOp> failing = failing_operations(s, now, present);
  const std::set<std::string> followed = follow_replication(s, {}, now, votes);
  const std::vector<std::string> mariadbs = replicated_mariadbs(s.document, present.memory);
  follow_mariadb(s, mariadbs, {}, now, present.memory);
  for (s.rounds = 0; s.rounds < most; ++s.rounds) {
    options.pauses = end_vain_tries(s.document, failing, now);
    AdmittedPlan admitted = admitted_plan(s.document, options);
    if (admitted.document) s.document = std::move(*admitted.document);
    const Plan& plan = admitted.plan;
    s.unfenced.clear();
    if (is_idle(plan, s.rounds == 0)) return;
    // A rollout needs a plan for each instance.
    constexpr int kMostRounds = 200;
    if (!plan.written_notes.empty() && most < kMostRounds) ++most;
    const FailingChecks sick = failing_checks(s.document);
    std::set<std::string> by_itself;
    s.unfenced = unfenceable(s, plan, now, present, by_itself);
    const std::set<std::string> members = living_nodes(s.document);
    Simulation done = simulate(s.document, plan, now, {failing, s.unfenced, true, false, members});
    // Nothing could be done but to fail at fencing again.
    const bool stuck = done.executed == 0 && done.failed == 0 && by_itself.empty();
    for (const SimulatedStep& step : done.steps)
      if (step.kind != SimulatedStep::Kind::kAttribute) s.steps.push_back(step);
    if (stuck) return;
    note_touched(s, done);
    note_reset_guests(s, plan);
    s.doubts.places |= done.failed > 0 || changes_scores(s.document, plan, followed);
    s.document = std::move(done.after);
    fail_checks_again(s.document, sick);
    finish_shutdowns(s, done);
    for (const std::string& node : by_itself) inject_node(s.document, node, false, false);
    follow_departures(s, members, votes);
    if (!followed.empty()) follow_replication(s, done.steps, now, votes);
    follow_mariadb(s, mariadbs, done.steps, now, present.memory);
  }
  s.settled = false;
}

}  // namespace

Situation Situation::copy() const {
  Situation s{document.clone(), failing, failed_devices, true, 0, {}, {}, {}, {}, false};
  return s;
}

void settle(Situation& s, LocalTime now, const Present& present, Delays delays, int most) {
  constexpr int kMostAttributeRounds = 10;
  carry_out_plans(s, now, present, most);
  const std::vector<VrrpAgent> agents = placing_vrrp_agents(s.document);
  if (agents.empty()) return;
  for (int i = 0; i < kMostAttributeRounds && s.settled; ++i) {
    // A delay ends only when everything else has come to rest.
    if (!follow_vrrp(s, agents, now, Delays::kGoOn) && !follow_vrrp(s, agents, now, delays)) return;
    const int earlier = s.rounds;
    carry_out_plans(s, now, present, most);
    s.rounds += earlier;
  }
  s.settled = false;
}

void fail_node(Situation& s, const std::string& node, const Votes& votes) {
  inject_node(s.document, node, false, false);
  follow_membership(s.document, votes);
}

int Votes::device_for(const std::set<std::string>& partition) const {
  const auto gets_vote = [this](const std::string& node) { return !without_device.contains(node); };
  return std::ranges::any_of(partition, gets_vote) ? device : 0;
}

bool has_quorum(const cib::Document& document, const std::set<std::string>& living, const Votes& votes) {
  int all = votes.device, present = votes.device_for(living);
  std::map<std::int64_t, bool> lives_by_id;
  for (const pugi::xml_node node : document.section("nodes").children("node")) {
    const std::string_view type = node.attribute("type").value();
    if (type == "remote" || type == "ping") continue;
    const std::string name = node.attribute("uname").value();
    const int own = votes.of_node.contains(name) ? votes.of_node.at(name) : 1;
    all += own;
    if (living.contains(name)) present += own;
    lives_by_id.emplace(node.attribute("id").as_llong(), living.contains(name));
  }
  const int expected = votes.expected > 0 ? votes.expected : all;
  const bool wins_tie =
      (votes.two_node && expected == 2 && !std::ranges::includes(votes.without_two_node, living)) ||
      (votes.tie_breaker && !lives_by_id.empty() && lives_by_id.begin()->second);
  return present * 2 > expected || (present * 2 == expected && wins_tie);
}

void follow_membership(cib::Document& document, const Votes& votes) {
  const bool had_quorum = document.root().attribute("have-quorum").as_bool();
  const bool quorate = has_quorum(document, living_nodes(document), votes);
  inject_quorum(document, quorate);
  if (had_quorum && !quorate) set(document.root(), "no-quorum-panic", "1");  // As the DC tells its scheduler.
  choose_dc(document);
}

std::vector<std::string> vote_assumptions(const Votes& votes) {
  std::vector<std::string> assumed;
  if (votes.assumed)
    assumed.emplace_back(votes.two_node ? "one vote per node; with two nodes, one alone keeps quorum"
                                        : "one vote per node");
  if (votes.device > 0 && votes.without_device.empty())
    assumed.emplace_back("the quorum device votes for the nodes that remain");
  else if (votes.device > 0)
    assumed.push_back(fmt::format("the quorum device votes for the nodes that remain, but not for {} alone",
                                  fmt::join(votes.without_device, " or ")));
  if (votes.tie_breaker) assumed.emplace_back("the node with the lowest id breaks a tie");
  return assumed;
}

bool fail_resource(Situation& s, const std::vector<Service>& services, const std::string& resource,
                   std::string node, bool for_good, LocalTime now, Lookup* shared) {
  Lookup own;
  Lookup& lookup = shared != nullptr ? *shared : own;
  const Service* service = find_service(services, cib::without_instance(resource));
  if (service == nullptr || service->nodes.empty()) return false;
  if (node.empty()) node = service->promoted.empty() ? service->nodes.front() : service->promoted.front();
  if (std::find(service->nodes.begin(), service->nodes.end(), node) == service->nodes.end()) return false;
  const pugi::xml_node primitive = lookup.definition(s.document.section("resources"), resource);
  const bool promoted =
      std::find(service->promoted.begin(), service->promoted.end(), node) != service->promoted.end();
  const bool is_bundle = std::string_view(primitive.name()) == "bundle";
  const std::string failing = is_bundle ? container_on(s.document, now, resource, node) : resource;
  InjectedOp monitor{failing, "monitor", node, 10'000, promoted ? 9 : 1};
  for (const pugi::xml_node op : primitive.child("operations").children("op")) {
    if (std::string_view(op.attribute("name").value()) != "monitor") continue;
    const std::int64_t interval = interval_ms(op.attribute("interval").value());
    const std::string_view role = op.attribute("role").value();
    const bool for_promoted = role == "Promoted" || role == "Master";
    if (interval > 0 && for_promoted == promoted) {
      monitor.interval_ms = interval;
      break;
    }
  }
  const pugi::xml_node state = s.document.section("status").find_child_by_attribute("uname", node.c_str());
  pugi::xml_node running;  // The entry of its monitor. That of this interval is preferred.
  for (const pugi::xml_node history :
       lookup.instances(state.child("lrm").child("lrm_resources"), Lookup::kHistory, failing))
    for (const pugi::xml_node op : history.children("lrm_rsc_op"))
      if (const auto interval = op.attribute("interval").as_llong();
          interval > 0 && (!running || interval == monitor.interval_ms))
        running = op;
  // Without a digest the monitor would count as changed, run again and pass, even with on-fail=ignore.
  if (running.attribute("interval").as_llong() == monitor.interval_ms)
    monitor.digest = running.attribute("op-digest").value();
  if (!running) {
    s.doubts.notice = true;
    s.assumptions.insert(fmt::format(
        "the cluster learns of the failure of {}, although no monitor of it runs on {}", resource, node));
  }
  if (!inject_op(s.document, monitor, now, &lookup)) return false;
  if (for_good) s.failing.push_back({failing, "start", node, 0, 1});
  return true;
}

std::vector<Service> services_of(const cib::Document& document, LocalTime now) {
  const ClusterStatus status = cluster_status(document, now);
  std::map<std::string, Service> all;
  for (const auto& [id, r, wants_primary] : service_instances(status)) {
    Service& s = all[id];
    s.id = id;
    s.blocked = s.blocked || r->blocked;
    s.connects = r->agent == "ocf:pacemaker:remote";
    s.enabled |= !r->disabled && !status.properties.stop_all;
    s.wants_primary = wants_primary;
    for (const auto& [node, verdict] : std::views::zip(r->nodes, r->verdicts)) {
      if (verdict.condition > Condition::kLost) s.occupied.push_back(node);
      if (verdict.condition >= Condition::kEnded) s.nodes.push_back(node);
      if (verdict.primary) s.promoted.push_back(node);
    }
  }
  std::vector<Service> out;
  for (auto& [id, service] : all) {
    std::sort(service.nodes.begin(), service.nodes.end());
    std::sort(service.promoted.begin(), service.promoted.end());
    out.push_back(std::move(service));
  }
  return out;
}

const Service* find_service(const std::vector<Service>& services, std::string_view id) {
  const auto found = std::ranges::lower_bound(services, id, std::less(), &Service::id);
  return found != services.end() && found->id == id ? &*found : nullptr;
}

bool fail_remote_node(Situation& s, const std::string& node, LocalTime now) {
  const ClusterStatus status = cluster_status(s.document, now);
  const auto found = std::ranges::find(status.nodes, node, &NodeStatus::name);
  if (found == status.nodes.end() || found->kind == NodeStatus::Kind::kMember) return false;
  if (found->kind == NodeStatus::Kind::kGuest) {
    const auto host = std::ranges::find(status.nodes, found->host, &NodeStatus::name);
    if (host != status.nodes.end() && host->online)
      fail_resource(s, {{found->container, {host->name}, {}}}, found->container, "", false, now);
    return true;
  }
  fail_resource(s, services_of(s.document, now), node, "", false, now);
  for (const std::string& member : living_nodes(s.document))
    s.failing.push_back({node, "start", member, 0, 1});
  return true;
}

const char* fate_name(Fate fate) {
  static constexpr const char* kNames[] = {"untouched",       "restarts", "moves", "fewer instances",
                                           "loses promotion", "stops",    "starts"};
  return kNames[static_cast<std::size_t>(fate)];
}

namespace {

Fate fate_of(const Service& before, const Service& after, bool touched) {
  if (before.nodes.empty()) return after.nodes.empty() ? Fate::kUntouched : Fate::kStarts;
  if (after.nodes.empty()) return Fate::kStops;
  if (!before.promoted.empty() && after.promoted.empty()) return Fate::kLosesPromoted;
  if (before.promoted != after.promoted) return Fate::kMoves;
  if (before.nodes == after.nodes) return touched ? Fate::kRestarts : Fate::kUntouched;
  const bool fewer =
      std::includes(before.nodes.begin(), before.nodes.end(), after.nodes.begin(), after.nodes.end());
  return fewer ? Fate::kFewer : Fate::kMoves;
}

// The primitives and connections of replicas whose containers do not run. A replica without a host is no more
// a dead end than a clone's instance without a node, and a container whose start is blocked is told itself.
std::set<std::string> waiting_for_containers(const ClusterStatus& status) {
  std::set<std::string> ids;
  for (const ResourceStatus& top : status.resources)
    for (const ResourceStatus& replica : top.children)
      if (replica.is_replica() && !replica.active() && replica.id != replica.shown_id)
        ids.insert({replica.id, replica.shown_id});
  return ids;
}

void dead_ends(const Situation& s, LocalTime now, const Memory& memory, WhatIf& out) {
  for (const std::string& node : s.unfenced) {
    const FencingPaths paths(s.document, now, memory);
    if (const auto obstacles = paths.obstacles(node, living_nodes(s.document), s.failed_devices))
      out.dead_ends.push_back(fmt::format("{} cannot be fenced: {}; {}", node,
                                          cib::fencing::cause_text(*obstacles),
                                          cib::fencing::remedy_text(*obstacles)));
    else if (const std::string why = paths.expected_failure(node); !why.empty())
      out.dead_ends.push_back(fmt::format("{} cannot be fenced: {}", node, why));
  }
  Options options;
  options.now = now;
  options.reasons = true;
  const Plan plan = schedule(s.document, options);
  if (const Quorum& quorum = plan.reasons->quorum; quorum.matters())
    out.dead_ends.push_back(fmt::format("{}. {}", quorum_loss(quorum), quorum_remedy(quorum)));
  for (const FailedOperation& failure : plan.reasons->failures)
    if (const auto outcome = std::ranges::find(out.services, failure.resource, &ServiceOutcome::id);
        failure.in_a_row > 0 && outcome != out.services.end() &&
        std::ranges::contains(outcome->after, failure.node) &&
        !std::ranges::contains(outcome->before, failure.node))
      out.assumptions.push_back(
          fmt::format("{} works on {} now, although it has had to leave that node after its failures",
                      failure.resource, failure.node));
  const ClusterStatus status = cluster_status(s.document, now);
  for (const NodeStatus& node : status.nodes) {
    if (node.shutdown && node.online)
      out.dead_ends.push_back(fmt::format(
          "{} cannot stop its resources, so its shutdown waits until shutdown-escalation has passed{}",
          node.name,
          status.properties.fencing
              ? ""
              : "; it then leaves, and without fencing the other nodes start those resources a second time"));
    if (node.unclean && !s.unfenced.contains(node.name))
      out.dead_ends.push_back(fmt::format("{} is unclean and is not fenced{}", node.name,
                                          plan.quorate ? "" : ": a partition without quorum fences nobody"));
  }
  std::set<std::string> said;
  const std::set<std::string> waiting = waiting_for_containers(status);
  for (const BlockedAction& b : plan.reasons->blocked) {
    if (b.task == "monitor") continue;  // It only follows a start that is told.
    if (waiting.contains(b.resource)) continue;
    const std::string text =
        fmt::format("the {} of {}{} is not possible{}", b.task, cib::configured_id(b.resource),
                    b.node.empty() ? "" : " on " + b.node, b.reason.empty() ? "" : ": " + b.reason);
    if (said.insert(text).second) out.dead_ends.push_back(text);
  }
  for (const InstancePlacement& p : plan.reasons->placements) {
    if (p.blocked && said.insert(p.configured).second)
      out.dead_ends.push_back(fmt::format(
          "{} is blocked: the cluster leaves it as it is until its failure is cleaned up", p.configured));
  }
  if (!s.settled && out.dead_ends.empty())
    out.dead_ends.push_back(fmt::format("the cluster has not settled after {} transitions", s.rounds));
}

}  // namespace

Result<WhatIf> what_if(const cib::Document& document, LocalTime now, const std::vector<std::string>& events,
                       const Present& present) {
  const FencingPaths fencing(document, now);
  Situation s{document.clone(), {}, {}, true, 0, {}, {}, {}, {}, false};
  WhatIf out;
  out.failing = failing_services(document, now, present);
  // A device also fails for a fencing that is already pending. Errors are reported below, in order.
  for (const std::string& text : events)
    if (is_device_event(text)) (void)apply_event(text, s, fencing, present, now);
  settle(s, now, present, Delays::kGoOn);  // The events may come before a delay ends.
  if (s.rounds > 0)
    out.assumptions.push_back("pending actions finish first; \"before\" is the state after them");
  const ClusterStatus at_first = s.fenced.empty() ? ClusterStatus() : cluster_status(document, now);
  for (const NodeStatus& node : at_first.nodes)
    if (node.unclean && s.fenced.contains(node.name))  // The others are only unfenced.
      out.assumptions.push_back(
          fmt::format("{} is not fenced yet, and its services are down until it is; that fencing succeeds, "
                      "unless you add the event 'device DEVICE fails'",
                      node.name));
  std::vector<Service> before = services_of(s.document, now);
  if (!s.failed_devices.empty() && !s.unfenced.empty()) {
    // What that fencing would have recovered is lost through the device, and must not pass as untouched.
    out.assumptions.push_back(
        "for a service that waits for a fencing, \"before\" is where it would run after it");
    Situation hoped{document.clone()};
    settle(hoped, now, present, Delays::kGoOn);
    for (Service& recovered : services_of(hoped.document, now))
      if (const auto was = std::ranges::find(before, recovered.id, &Service::id);
          was != before.end() && (was->nodes.empty() || was->promoted.size() < recovered.promoted.size()))
        *was = std::move(recovered);
  }
  std::set<std::string> assumed_before = std::move(s.assumptions);
  s = s.copy();
  s.assumptions = std::move(assumed_before);
  for (const std::string& text : events) {
    auto understood = apply_event(text, s, fencing, present, now);
    if (!understood) return std::unexpected(understood.error());
    out.events.push_back(std::move(*understood));
  }
  settle(s, now, present, Delays::kEnd);
  for (std::string& assumed : vote_assumptions(present)) out.assumptions.push_back(std::move(assumed));
  out.assumptions.insert(out.assumptions.end(), s.assumptions.begin(), s.assumptions.end());
  out.doubts = s.doubts;
  if (s.doubts.places)
    out.assumptions.emplace_back(
        "promotion scores stay as they are, and actions end in the planned order; otherwise a service may go "
        "to another node");
  if (s.doubts.starts)
    out.assumptions.emplace_back(
        "quorum is lost at this point of the recovery; which services have started by then depends on how "
        "long their agents take");
  const std::vector<Service> after = services_of(s.document, now);
  const ClusterStatus status = cluster_status(s.document, now);
  for (const ServiceInstance& each : service_instances(status))
    if (s.touched.contains(each.status->id)) s.touched.insert(each.service);
  for (const Service& was : before) {
    ServiceOutcome o{was.id, Fate::kUntouched, was.nodes, {}, was.promoted, {}};
    const Service* is = find_service(after, was.id);
    const Service now_is = is == nullptr ? Service{was.id, {}, {}, false} : *is;
    if (now_is.enabled && !fencing.is_device(was.id)) {
      if (was.nodes.empty() && now_is.nodes.empty())
        out.still_down.push_back(was.id);
      else if (now_is.wants_primary && was.promoted.empty() && now_is.promoted.empty())
        out.still_down.push_back(was.id + " (promoted)");
      if (now_is.wants_primary && was.occupied.empty() && !now_is.nodes.empty() && now_is.promoted.empty())
        out.assumptions.push_back(
            fmt::format("the agent of {} sets no promotion score; most agents set one when they have "
                        "started, and it is then promoted",
                        was.id));
    }
    o.after = now_is.nodes;
    o.promoted_after = now_is.promoted;
    o.fate = fate_of(was, now_is, s.touched.contains(was.id));
    out.services.push_back(std::move(o));
  }
  for (const NodeStatus& node : status.nodes)
    out.node_states.push_back(fmt::format("{}: {}", node.name, node.state_text()));
  dead_ends(s, now, present.memory, out);
  for (auto& [id, why] : waiting_databases(s.document, now, present)) out.dead_ends.push_back(std::move(why));
  out.steps = std::move(s.steps);
  out.rounds = s.rounds;
  out.settled = s.settled;
  out.end = std::make_shared<const cib::Document>(std::move(s.document));
  explain_arrivals(present.memory, out);
  for (UnroutedArrival& each : unrouted_arrivals(*out.end, now, arrivals_of(out.steps)))
    if (const Service* service = find_service(after, each.resource);
        service != nullptr && std::ranges::contains(service->nodes, each.node))
      out.dead_ends.push_back(std::move(each.problem));
  return out;
}

}  // namespace systole::pengine
