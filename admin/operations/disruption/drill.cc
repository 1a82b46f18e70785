#include "admin/operations/disruption/drill.h"

#include <array>

#include "admin/edit/advised_monitors.h"
#include "admin/findings/outage.h"
#include "admin/operations/roll/roll_plan.h"
#include "admin/state/running.h"
#include "admin/state/votes.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/explain.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/replication_scores.h"
#include "pengine/analysis/replication_status.h"
#include "pengine/analysis/vrrp/attributes.h"
#include "pengine/analysis/whatif_events.h"

namespace systole::crm::drill {
namespace {

using Forecasts = std::vector<Forecast>;

// These agents serve no client. The stop of most deletes a node attribute, which what-if does not foresee.
bool only_measures(const cib::Document& document, pugi::xml_node primitive) {
  constexpr std::array<std::string_view, 14> kAgents{
      "ping",   "pingd",           "ethmonitor", "ifspeed",      "SysInfo",     "attribute",    "ClusterMon",
      "MailTo", "NodeUtilization", "vrrp-track", "vrrp-preempt", "vrrp-notify", "SystemHealth", "bgp"};
  const std::string type = cib::agent_part(document, primitive, "type");
  return cib::agent_part(document, primitive, "class") == "ocf" &&
         (std::ranges::count(kAgents, type) > 0 || type.starts_with("Health"));
}

// Of its most frequent monitor on the node, with the time that it takes.
Milliseconds monitor_time(const cib::Document& document, const std::string& resource,
                          const std::string& node) {
  // The cluster's own watch for crashes would take the kill for an orderly end.
  const pugi::xml_node primitive = cib::find_resource(document, resource);
  const pugi::xml_node model =
      document.section("resources")
          .find_child_by_attribute("template", "id", primitive.attribute("template").value());
  if (primitive && !crm::names_monitor(primitive) && !crm::names_monitor(model)) return {};
  std::optional<std::int64_t> least;
  for (const pugi::xml_node history :
       cib::node_state(document, node).child("lrm").child("lrm_resources").children())
    for (const pugi::xml_node op : history.children())
      if (const std::int64_t interval = op.attribute("interval").as_llong();
          interval > 0 && cib::without_instance(history.attribute("id").value()) == resource)
        least = std::min<std::int64_t>(least.value_or(INT64_MAX),
                                       interval + op.attribute("exec-time").as_llong());
  return Milliseconds(least.value_or(0));
}

// As if the actions ran one after the other. One that is not on record counts as the resource's start.
Milliseconds recovery_time(const cib::Document& document, const pengine::WhatIf& outcome,
                           const std::string& service) {
  Milliseconds sum{0}, until_up{0};
  for (const pengine::SimulatedStep& step : outcome.steps) {
    if (step.kind != pengine::SimulatedStep::Kind::kResource || step.name == "monitor" ||
        step.name == "notify")
      continue;
    const std::string id = cib::configured_id(step.resource);
    const auto own = roll::recorded_time(document, id, step.name);
    sum += own.value_or(roll::recorded_time(document, id, "start").value_or(Milliseconds(0)));
    if (id == service) until_up = sum;
  }
  return until_up;
}

Result<std::string> place_of_kill(const std::string& id, const cli::Readiness& cluster, LocalTime now) {
  const auto services = pengine::services_of(cluster.document, now);
  const auto service = std::ranges::find(services, id, &pengine::Service::id);
  if (service == services.end() ||
      std::string_view(cib::find_resource(cluster.document, id).name()) != "primitive")
    return fail(Errc::kNotFound, "there is no primitive {}; of a group or a clone, name a member", id);
  if (service->nodes.empty()) return fail(Errc::kUnsupported, "{} does not run", id);
  if (!service->promoted.empty())
    return fail(Errc::kUnsupported, "{} is promotable, so fence or cut off the node of its primary instead",
                id);
  if (service->connects || pengine::FencingPaths(cluster.document, now).is_device(id) ||
      cluster.info.find(service->nodes.front()) == nullptr)
    return fail(Errc::kUnsupported, "{} is not a service that runs on a member", id);
  return service->nodes.front();
}

// A node without a network can still hold a quorum disk's vote. If it keeps quorum or ignores its loss, it
// can also fence the others, unless each device for that has a network address.
bool could_win_when_cut(const cli::Readiness& cluster, LocalTime now) {
  const cli::ClusterInfo& info = cluster.info;
  if (info.device_is_disk) return true;
  cib::rules::Resolver resolver(cluster.document.root(), now);
  if (std::ranges::count(info.nodes, true, &cli::ClusterInfo::Node::member) > 2 &&
      resolver.properties().text("no-quorum-policy") != "ignore")
    return false;
  const pengine::FencingPaths paths(cluster.document, now);
  return std::ranges::any_of(paths.devices_for(info.local_node), [&](const std::string& device) {
    const auto parameters =
        resolver.parameters(cib::find_resource(cluster.document, device), info.local_node);
    return parameters.get("ip").empty() && parameters.get("ipaddr").empty();
  });
}

Result<Milliseconds> time_to_fence(const Trial& trial, const cli::ClusterInfo& info,
                                   const ipc::FenceCheck& fencing) {
  const auto target = std::ranges::find(fencing.targets(), trial.target, &ipc::FenceCheck::Target::node);
  if (target == fencing.targets().end() || !target->member())
    return fail(Errc::kNotFound, "{} is not a member", trial.target);
  if (trial.target == info.local_node)
    return fail(Errc::kUnsupported, "this is {}; run that drill on another node, which can watch it",
                trial.target);
  const auto outage = cli::expected_outage(fencing, *target);
  if (!outage)
    return fail(Errc::kInvalidConfig, "{} would not be fenced: {}", trial.target,
                fencing.enabled() ? cli::why_no_recovery(fencing, *target) : "fencing is disabled");
  constexpr Seconds kUntimedDevice{5};
  const Milliseconds untimed = outage->complete ? Seconds(0) : kUntimedDevice;
  if (trial.kind == Trial::Kind::kCut) return Milliseconds(outage->most) + untimed;
  // A node that is fenced on request serves until its device acts, and our ring drops it as soon as that has
  // succeeded. Corosync has to notice the loss by itself.
  const Milliseconds acting(target->forecast().executor().empty() ? target->watchdog_ms()
                                                                  : target->forecast().device_ms());
  return acting + untimed + Milliseconds(info.engine ? fencing.usual_detection_ms() : 0);
}

// Plays one failure and its return on paper.
class Rehearsal {
 public:
  Rehearsal(const Trial& trial, const Prediction& basis, const cli::Readiness& cluster, LocalTime now)
      : trial_(trial),
        basis_(basis),
        document_(cluster.document),
        now_(now),
        present_(cli::present_of(cluster.info)),
        paths_(document_, now),
        databases_(pengine::replicated_databases(document_, now)) {}

  std::string event() const {
    return trial_.kind == Trial::Kind::kKill
               ? fmt::format("resource {} fails on {}", trial_.target, basis_.node)
               : fmt::format("node {} dies", basis_.node);
  }
  Result<pengine::WhatIf> failure() const { return pengine::what_if(document_, now_, {event()}, present_); }

  // Where what-if is in doubt about places, each member is favored in turn, by the least that breaks a tie.
  Prediction prediction(const pengine::WhatIf& outcome, const cli::ClusterInfo& info) const {
    Prediction result = basis_;
    result.services = forecasts(outcome, basis_.notice);
    const pengine::WhatIf back = return_after(*outcome.end, "");
    result.back = forecasts(back, Milliseconds(0));
    for (const cli::ClusterInfo::Node& node : info.nodes) {
      if (!node.member) continue;
      if (outcome.doubts.delay) allow_anywhere(result.services, node.name);
      if (outcome.doubts.delay || back.doubts.delay) allow_anywhere(result.back, node.name);
      if (!outcome.doubts.places && !back.doubts.places) continue;
      const pengine::WhatIf other =
          outcome.doubts.places ? failure_favoring(node.name, result.services) : outcome;
      allow(result.services, forecasts(other, basis_.notice));
      allow(result.back, forecasts(return_after(*other.end, node.name), Milliseconds(0)));
    }
    return result;
  }

 private:
  Forecasts forecasts(const pengine::WhatIf& outcome, Milliseconds notice) const {
    using enum pengine::ServiceOutcome::Fate;
    const auto waiting = pengine::waiting_databases(*outcome.end, now_, present_);
    Forecasts all;
    for (const pengine::ServiceOutcome& each : outcome.services) {
      if (paths_.is_device(each.id) || (each.before.empty() && each.after.empty())) continue;
      // A database's commits wait for a lost replica until that is fenced.
      const bool may_pause = each.fate != kUntouched &&
                             (each.fate != kFewer ||
                              std::ranges::count(databases_, each.id, &pengine::ReplicatedDatabase::id) > 0);
      const bool promoted = !each.promoted_before.empty() || !each.promoted_after.empty();
      if (waiting.contains(each.id))
        all.push_back({.service = each.id, .interrupted = true, .nodes = {}});
      else
        all.push_back({each.id, roll::is_interrupted(each), may_pause,
                       promoted ? each.promoted_after : each.after,
                       notice + recovery_time(document_, outcome, each.id)});
    }
    return all;
  }

  // Runs the cluster until it is at rest again.
  pengine::WhatIf settled(pengine::Situation& situation, const std::vector<pengine::Service>& before) const {
    using enum pengine::ServiceOutcome::Fate;
    pengine::settle(situation, now_, present_);
    pengine::WhatIf outcome;
    for (const pengine::Service& is : pengine::services_of(situation.document, now_)) {
      const auto was = std::ranges::find(before, is.id, &pengine::Service::id);
      if (was == before.end()) continue;
      const auto fate = situation.touched.contains(is.id) ? kRestarts
                        : was->nodes == is.nodes          ? kUntouched
                                                          : kFewer;
      outcome.services.push_back({is.id, fate, was->nodes, is.nodes, was->promoted, is.promoted});
    }
    outcome.doubts = situation.doubts;
    outcome.steps = std::move(situation.steps);
    outcome.end = std::make_shared<const cib::Document>(std::move(situation.document));
    return outcome;
  }

  void prefer(cib::Document& document, const std::string& node) const {
    for (const pugi::xml_node top : document_.section("resources").children())
      if (cib::is_resource(top) && !cib::is_clone(top))
        pengine::apply({pengine::Change::Kind::kPrefer, top.attribute("id").value(), node, "1"}, document);
  }

  // Any replica that may be promoted can turn out to be the one that its agent likes best.
  pengine::WhatIf failure_favoring(const std::string& node, const Forecasts& usual) const {
    pengine::Situation situation{document_.clone()};
    (void)pengine::apply_event(event(), situation, paths_, present_, now_);
    prefer(situation.document, node);
    const pugi::xml_node attributes = cib::node_state(situation.document, node).child("transient_attributes");
    for (const Forecast& each : usual)
      if (pugi::xml_attribute score =
              cib::pair_in_sets(attributes, "master-" + each.service).attribute("value");
          each.interrupted && score && !std::string_view(score.value()).starts_with('-'))
        score = "100000";
    return settled(situation, pengine::services_of(document_, now_));
  }

  // `favored` may be empty.
  pengine::WhatIf return_after(const cib::Document& recovered, const std::string& favored) const {
    if (!basis_.returns) return {.end = std::make_shared<const cib::Document>(recovered.clone())};
    pengine::Situation situation{recovered.clone()};
    if (!favored.empty()) prefer(situation.document, favored);
    if (trial_.kind == Trial::Kind::kKill) {
      pengine::apply({pengine::Change::Kind::kCleanup, trial_.target, basis_.node}, situation.document);
    } else {
      (void)pengine::apply_event(fmt::format("node {} returns", basis_.node), situation, paths_, present_,
                                 now_);
      // The attributes come one after the other, and the cluster may act on each.
      situation.doubts.places = restore_attributes(situation.document, favored == basis_.node);
    }
    return settled(situation, pengine::services_of(recovered, now_));
  }

  // The agents of the returning node are expected to measure what they measure now. Whether they ask for a
  // promotion again is not known. Returns whether there are any such attributes.
  bool restore_attributes(cib::Document& document, bool with_scores) const {
    const pugi::xml_node present = cib::node_state(document_, basis_.node).child("transient_attributes");
    pugi::xml_node state = cib::node_state(document, basis_.node);
    state.remove_child("transient_attributes");
    bool any = false;
    for (const pugi::xpath_node& each : state.append_copy(present).select_nodes("*/nvpair")) {
      const std::string_view name = each.node().attribute("name").value();
      const bool ends_with_node =
          name == "standby" || name == "maintenance" || cib::failure_attribute(name) ||
          std::string_view(each.parent().attribute("id").value()).starts_with(cib::kPrivateSet);
      any |= !ends_with_node && !name.starts_with('#');
      if (ends_with_node || (name.starts_with("master-") && !with_scores))
        each.parent().remove_child(each.node());
    }
    return any;
  }

  static void allow_node(Forecast& forecast, const std::string& node) {
    if (std::ranges::count(forecast.nodes, node) + std::ranges::count(forecast.also, node) == 0)
      forecast.also.push_back(node);
  }
  static void allow_anywhere(Forecasts& all, const std::string& node) {
    for (Forecast& each : all)
      if (each.interrupted || each.may_pause) allow_node(each, node);
  }
  static void allow(Forecasts& all, const Forecasts& others) {
    for (const Forecast& other : others) {
      const auto forecast = std::ranges::find(all, other.service, &Forecast::service);
      if (forecast == all.end() || forecast->nodes.empty()) continue;
      for (const std::string& node : other.nodes) allow_node(*forecast, node);
      forecast->may_pause |= other.interrupted;
      forecast->outage = std::max(forecast->outage, other.outage);
    }
  }

  const Trial& trial_;
  const Prediction& basis_;
  const cib::Document& document_;
  LocalTime now_;
  pengine::Present present_;
  pengine::FencingPaths paths_;
  pengine::ReplicatedDatabases databases_;
};

// A service that stops explains a dead end, unless the cluster would never come to rest.
Result<void> check_dead_ends(const pengine::WhatIf& outcome, const Prediction& prediction) {
  const bool stops_one =
      std::ranges::any_of(prediction.services, [](const Forecast& each) { return each.nodes.empty(); });
  if (outcome.dead_ends.empty() || (outcome.settled && stops_one)) return {};
  return fail(Errc::kInvalidConfig, "{}", outcome.dead_ends.front());
}

}  // namespace

std::vector<Trial> all_trials(const cli::Readiness& cluster, LocalTime now) {
  std::vector<Trial> trials;
  for (const pugi::xml_node top : cluster.document.section("resources").children()) {
    std::vector<pugi::xml_node> primitives = cib::primitives_in(top);
    std::erase_if(primitives, [&](pugi::xml_node each) { return only_measures(cluster.document, each); });
    if (primitives.empty()) continue;
    if (const std::string id = primitives.back().attribute("id").value(); place_of_kill(id, cluster, now))
      trials.push_back({Trial::Kind::kKill, id});
  }
  for (const Trial::Kind kind : {Trial::Kind::kFence, Trial::Kind::kCut})
    for (const cli::ClusterInfo::Node& node : cluster.info.nodes)
      if (node.member && !node.local) trials.push_back({kind, node.name});
  return trials;
}

Result<Prediction> predict(const Trial& trial, const cli::Readiness& cluster, const ipc::FenceCheck& fencing,
                           LocalTime now) {
  const cib::Document& document = cluster.document;
  const bool kills = trial.kind == Trial::Kind::kKill;
  const auto node = kills ? place_of_kill(trial.target, cluster, now) : trial.target;
  if (!node) return fail(node.error());
  const auto notice =
      kills ? monitor_time(document, trial.target, *node) : time_to_fence(trial, cluster.info, fencing);
  if (!notice) return fail(notice.error());
  if (trial.kind == Trial::Kind::kCut && could_win_when_cut(cluster, now))
    return fail(Errc::kUnsupported,
                "{} could still fence or vote without a network, so this node might be the one that is lost",
                trial.target);
  const Prediction basis{*node, {}, *notice, !kills || fail_count(document, trial.target, *node) == 0};
  const Rehearsal rehearsal(trial, basis, cluster, now);
  const auto outcome = rehearsal.failure();
  if (!outcome) return fail(outcome.error());
  if (outcome->doubts.notice)
    return fail(Errc::kInvalidConfig, "{} has no monitor, so the cluster would not notice", trial.target);
  for (const pengine::SimulatedStep& step : outcome->steps)
    if (step.kind == pengine::SimulatedStep::Kind::kFencing && step.name != "on" && kills)
      return fail(Errc::kUnsupported, "that failure would get {} fenced, so drill its fencing instead",
                  step.node);

  Prediction prediction = rehearsal.prediction(*outcome, cluster.info);
  return check_dead_ends(*outcome, prediction).transform([&] { return std::move(prediction); });
}

Disruption disruption_of(const Trial& trial) {
  Disruption disruption{.unattended = true};
  if (trial.kind != Trial::Kind::kKill) disruption.orders.emplace_back(Fence{trial.target});
  return disruption;
}

Result<void> check_is_survived(const Prediction& prediction, cli::Findings assessed,
                               const cib::Document& document, const cli::Tolerance& tolerance) {
  tolerance.drop_accepted(document, assessed);
  const auto harm = std::ranges::find(assessed, cli::Finding::Grade::kWrong, &cli::Finding::grade);
  if (harm != assessed.end()) return fail(Errc::kInvalidConfig, "{}", harm->text);
  // The assessment does not know of a kill.
  for (const Forecast& each : prediction.services)
    if (each.nodes.empty() && !tolerance.lets_stop(document, each.service))
      return fail(Errc::kInvalidConfig, "{} would stop", each.service);
  return {};
}

Result<void> check_wiring_is_proven(const std::string& node, const std::vector<cli::FenceEvent>& history) {
  const auto test = std::ranges::find_if(history, [&](const cli::FenceEvent& each) {
    return each.target == node && each.action != "on" &&
           (each.cause.kind == FenceCause::Kind::kTest || each.survived);
  });
  if (test != history.end() && test->succeeded && !test->survived) return {};
  return fail(Errc::kUnsupported,
              "no test has shown that fencing switches {0} off, so its services could run twice. First run: "
              "crm cluster drill fence {0}",
              node);
}

}  // namespace systole::crm::drill
