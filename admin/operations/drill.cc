#include "admin/operations/drill.h"

#include <array>

#include "admin/findings/outage.h"
#include "admin/operations/roll_plan.h"
#include "admin/state/votes.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/replication_scores.h"
#include "pengine/analysis/replication_status.h"

namespace systole::crm::drill {
namespace {

constexpr std::array kTrialNames{"kill", "fence", "cut"};

// Of its most frequent monitor on the node, with the time that it takes.
Milliseconds monitor_time(const cib::Document& document, const std::string& resource,
                          const std::string& node) {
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
  return Milliseconds(outage->most) + (outage->complete ? Seconds(0) : kUntimedDevice);
}

std::string disagreement_of(const Comparison& each, bool killed, bool certain_places) {
  // A recovery on a loaded machine is slower than the starts from which it was predicted.
  constexpr Seconds kSlack{5};
  const Forecast& forecast = each.forecast;
  if (!each.was_down)
    return killed && forecast.interrupted ? "it was killed, but no outage is on record" : "";
  if (forecast.nodes.empty()) return "";
  if (each.is_down) return "it has not come back";
  if (!forecast.interrupted && !forecast.may_pause) return "no outage was predicted";
  if (certain_places && !each.node.empty() && std::ranges::count(forecast.nodes, each.node) == 0)
    return "it came back on another node";
  return each.outage > 2 * forecast.outage + kSlack ? "it was down much longer" : "";
}

}  // namespace

const char* Trial::kind_name() const { return kTrialNames.at(static_cast<std::size_t>(kind)); }

std::optional<Trial::Kind> Trial::kind_named(std::string_view name) {
  const auto* found = std::ranges::find(kTrialNames, name);
  return found == kTrialNames.end() ? std::nullopt
                                    : std::optional(static_cast<Kind>(found - kTrialNames.begin()));
}

std::vector<Trial> all_trials(const cli::Readiness& cluster, LocalTime now) {
  std::vector<Trial> trials;
  for (const pugi::xml_node top : cluster.document.section("resources").children())
    if (const auto primitives = cib::primitives_in(top); !primitives.empty())
      if (const std::string id = primitives.back().attribute("id").value(); place_of_kill(id, cluster, now))
        trials.push_back({Trial::Kind::kKill, id});
  for (const Trial::Kind kind : {Trial::Kind::kFence, Trial::Kind::kCut})
    for (const cli::ClusterInfo::Node& node : cluster.info.nodes)
      if (node.member && !node.local) trials.push_back({kind, node.name});
  return trials;
}

Result<Prediction> predict(const Trial& trial, const cli::Readiness& cluster, const ipc::FenceCheck& fencing,
                           const cli::Tolerance& tolerance, LocalTime now) {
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
  const std::string event = kills ? fmt::format("resource {} fails on {}", trial.target, *node)
                                  : fmt::format("node {} dies", *node);
  const auto outcome = pengine::what_if(document, now, {event}, cli::votes_of(cluster.info));
  if (!outcome) return fail(outcome.error());
  if (outcome->doubts.notice)
    return fail(Errc::kInvalidConfig, "{} has no monitor, so the cluster would not notice", trial.target);
  for (const pengine::SimulatedStep& step : outcome->steps)
    if (step.kind == pengine::SimulatedStep::Kind::kFencing && step.name != "on" && kills)
      return fail(Errc::kUnsupported, "that failure would get {} fenced, so drill its fencing instead",
                  step.node);

  Prediction prediction{*node, {}, *notice, !outcome->doubts.places && !outcome->doubts.delay};
  const pengine::FencingPaths paths(document, now);
  const pengine::ReplicatedDatabases databases = pengine::replicated_databases(document, now);
  const auto waiting = pengine::waiting_databases(*outcome->end, now, cli::votes_of(cluster.info));
  for (const pengine::ServiceOutcome& each : outcome->services) {
    if (paths.is_device(each.id) || each.before.empty()) continue;
    if (const auto waits = waiting.find(each.id); waits != waiting.end()) {
      if (!tolerance.lets_stop(document, each.id)) return fail(Errc::kInvalidConfig, "{}", waits->second);
      prediction.services.push_back({.service = each.id, .interrupted = true, .nodes = {}});
      continue;
    }
    const auto& after = each.promoted_before.empty() ? each.after : each.promoted_after;
    if (after.empty() && !tolerance.lets_stop(document, each.id))
      return fail(Errc::kInvalidConfig, "{} would {}; see: crm whatif '{}'", each.id,
                  each.after.empty() ? "stop" : "have no primary", event);
    using enum pengine::ServiceOutcome::Fate;
    // A database's commits wait for a lost replica until that is fenced.
    const bool may_pause =
        each.fate != kUntouched &&
        (each.fate != kFewer || std::ranges::count(databases, each.id, &pengine::ReplicatedDatabase::id) > 0);
    prediction.services.push_back({each.id, roll::is_interrupted(each), may_pause, after,
                                   *notice + recovery_time(document, *outcome, each.id)});
  }
  // A service that may stop explains a dead end, unless the cluster would never come to rest.
  const bool is_explained =
      outcome->settled &&
      std::ranges::any_of(prediction.services, [](const Forecast& each) { return each.nodes.empty(); });
  if (!outcome->dead_ends.empty() && !is_explained)
    return fail(Errc::kInvalidConfig, "{}", outcome->dead_ends.front());
  if (!outcome->end->root().attribute("have-quorum").as_bool())
    return fail(Errc::kInvalidConfig, "the cluster would lose quorum");
  return prediction;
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

std::vector<Comparison> compare(const Trial& trial, const Prediction& prediction,
                                const ipc::Availability& record, std::int64_t struck_ms) {
  std::vector<Comparison> rows;
  for (const Forecast& forecast : prediction.services) {
    Comparison row{forecast};
    const auto resource =
        std::ranges::find(record.resources(), forecast.service, &ipc::Availability::Resource::id);
    if (resource == record.resources().end()) continue;
    const bool killed = trial.kind == Trial::Kind::kKill && forecast.service == trial.target;
    // The newest comes first. A planned one is a move back to the node that has returned.
    for (const ipc::Availability::Outage& outage : resource->outages()) {
      if (outage.planned() || (outage.end_ms() != 0 && outage.end_ms() <= struck_ms)) continue;
      row.was_down = true;
      row.is_down |= outage.end_ms() == 0;
      row.node = outage.recovered_on();
      row.outage += Milliseconds(outage.down_ms());
      // The record begins when a monitor finds the failure, and clients notice it at once.
      if (killed && &outage == &*resource->outages().rbegin())
        row.outage += Milliseconds(std::max<std::int64_t>(0, outage.begin_ms() - struck_ms));
    }
    // A clone recovers on no particular node. An outage also ends so when its service is stopped on purpose.
    row.is_down |=
        row.was_down && row.node.empty() &&
        (resource->state() == ipc::Availability::PLANNED || resource->state() == ipc::Availability::DELETED);
    row.disagreement = disagreement_of(row, killed, prediction.certain_places);
    if (row.was_down || forecast.interrupted) rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace systole::crm::drill
