#include "admin/changes/forecast.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/ranges.h>
#include "admin/changes/difference.h"
#include "admin/changes/primaries.h"
#include "admin/changes/step_order.h"
#include "cib/reading/resources.h"
#include "cib/reading/restarts.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/prediction/marks.h"
#include "pengine/analysis/reasons.h"
#include "pengine/analysis/simulate.h"
#include "pengine/graph/plan.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

// A decision's text is padded to the widest of its plan, so it cannot be compared between plans. A blocked
// step does not happen, so it does not matter where it would lead.
std::string decision_key(const pengine::Decision& d) {
  return fmt::format("{} {} {} {} {} {} {}", d.action, d.resource, d.from, d.blocked ? "" : d.to, d.role,
                     d.next_role, d.blocked);
}

// The scheduler gives one reason for all that may run nowhere. Where a setting stops the resource, that
// setting is named instead.
void name_stop_settings(std::vector<ForecastStep>& steps, const cib::Document& after,
                        pengine::Options options) {
  constexpr std::string_view kNowhere = "node availability";
  const auto is_vague = [&](const ForecastStep& step) { return step.decision.reason == kNowhere; };
  if (std::ranges::none_of(steps, is_vague)) return;
  options.reasons = true;
  const auto reasons = pengine::schedule(after, options).reasons;
  if (!reasons) return;
  std::map<std::string_view, std::string_view> settings;
  for (const pengine::Reason& reason : reasons->records)
    if (reason.cause == pengine::Cause::kStopped && !reason.promotion && !reason.id.empty())
      settings.emplace(reason.resource, reason.id);
  for (ForecastStep& step : steps) {
    pengine::Decision& decision = step.decision;
    const auto setting = settings.find(decision.resource);
    if (!is_vague(step) || setting == settings.end()) continue;
    decision.reason = setting->second;
    if (const auto at = decision.text.rfind(kNowhere); at != std::string::npos)
      decision.text.replace(at, kNowhere.size(), decision.reason);
  }
}

// A rollout restarts its other instances in later plans.
void add_later_turns(const cib::restarts::Notes& notes, std::vector<ForecastStep>& steps) {
  for (const cib::restarts::Rollout& rollout : notes.rollouts) {
    const bool goes_on = rollout.state == cib::restarts::Rollout::State::kGoesOn;
    const std::string reason =
        goes_on ? "in its turn of the rollout" : "the rollout waits: " + rollout.reason;
    for (const std::string& node : rollout.waiting)
      steps.push_back({{.resource = rollout.clone,
                        .action = "Restart",
                        .text = fmt::format("{:<10} {}  ( {} )  {}{}", "Restart", rollout.clone, node, reason,
                                            goes_on ? "" : " (blocked)"),
                        .from = node,
                        .to = node,
                        .role = "Started",
                        .next_role = "Started",
                        .fence_action = "",
                        .reason = reason,
                        .blocked = !goes_on}});
  }
}

// The scheduler names one origin for a resource that restarts or moves, also if it is active on several
// nodes.
void add_further_stops(pengine::Plan& plan) {
  std::map<std::string, std::set<std::string>> origins;
  for (const pengine::Decision& decision : plan.decisions) origins[decision.resource].insert(decision.from);
  const std::size_t told = plan.decisions.size();
  for (const pengine::Action& action : plan.graph.actions) {
    if (action.kind != pengine::Action::Kind::kResource || action.task != "stop") continue;
    // The key of an anonymous instance has the name from its history, and the internal key has its own.
    const std::string& key = action.internal_key.empty() ? action.key : action.internal_key;
    const auto named = origins.find(key.substr(0, key.rfind("_stop_")));
    if (named == origins.end() || !named->second.insert(action.node).second) continue;
    pengine::Decision& stop = plan.decisions.emplace_back();
    stop.resource = named->first;
    stop.action = "Stop";
    stop.from = action.node;
    stop.reason = "being multiply active";
  }
  if (plan.decisions.size() > told) pengine::engine::write_texts(plan.decisions);
}

// New parameters clear the failures of the old ones. What that lets start is in the plan after it.
std::pair<pengine::Plan, cib::restarts::Notes> telling_plan(const cib::Document& document,
                                                            const pengine::Options& options) {
  pengine::Plan plan = pengine::admitted_plan(document, options).plan;
  cib::restarts::Notes notes = cib::restarts::read(document).after(plan.written_notes, plan.erased_notes);
  if (plan.decisions.empty() &&
      std::ranges::contains(plan.graph.actions, "clear_failcount", &pengine::Action::task)) {
    plan = pengine::admitted_plan(pengine::simulate(document, plan, *options.now).after, options).plan;
    notes = notes.after(plan.written_notes, plan.erased_notes);
  }
  return {std::move(plan), std::move(notes)};
}

// The scheduler takes every fencing to succeed. This marks what would wait for one that cannot.
std::vector<ForecastStep> feasible_steps(const cib::Document& document, const pengine::Options& options) {
  auto [plan, notes] = telling_plan(document, options);
  add_further_stops(plan);
  sort_by_turn(plan);
  std::vector<ForecastStep> steps;
  steps.reserve(plan.decisions.size());
  for (pengine::Decision& decision : plan.decisions) steps.push_back({std::move(decision)});
  add_later_turns(notes, steps);
  pengine::SimulatedFaults faults{.go_on = true};
  for (const std::string& node : plan.fence)
    if (!pengine::FencingPaths(document, *options.now).possible(node, {})) faults.unfenceable.insert(node);
  if (faults.unfenceable.empty()) return steps;

  using Counts = std::map<std::pair<std::string, std::string>, int>;  // By resource and node.
  const auto count_actions = [&](const pengine::SimulatedFaults& given) {
    Counts counts;
    for (const pengine::SimulatedStep& step : pengine::simulate(document, plan, *options.now, given).steps)
      if (step.kind == pengine::SimulatedStep::Kind::kResource && step.name != "monitor" &&
          step.name != "cancel" && step.name != "notify")
        ++counts[{cib::configured_id(step.resource), step.node}];
    return counts;
  };
  Counts planned = count_actions({}), possible = count_actions(faults);
  for (ForecastStep& each : steps) {
    pengine::Decision& step = each.decision;
    const auto of = [&](Counts& counts) {
      return counts[{cib::configured_id(step.resource), step.from}] +
             counts[{cib::configured_id(step.resource), step.to}];
    };
    if (step.blocked || (of(possible) == of(planned) && !faults.unfenceable.contains(step.from))) continue;
    step.blocked = of(possible) == 0;
    each.unfenceable.assign(faults.unfenceable.begin(), faults.unfenceable.end());
    step.reason = fmt::format("{} cannot be fenced{}", fmt::join(faults.unfenceable, ", "),
                              step.blocked ? "" : ", so this step begins and does not end");
    step.text += fmt::format("  ({}{})", step.blocked ? "blocked: " : "", step.reason);
  }
  return steps;
}

bool is_guest(const cib::Document& document, const std::string& name, WallTime now) {
  return std::ranges::any_of(pengine::cluster_status(document, local_time(now)).nodes,
                             [&](const pengine::NodeStatus& node) {
                               return node.name == name && node.kind == pengine::NodeStatus::Kind::kGuest;
                             });
}

}  // namespace

std::vector<ForecastStep> forecast(const cib::Document& before, const cib::Document& after, WallTime now) {
  const pengine::Options options{.now = local_time(now), .attributes = false};
  std::vector<ForecastStep> steps = feasible_steps(after, options);
  if (steps.empty()) return steps;
  name_stop_settings(steps, after, options);
  std::set<std::string> anyway;
  for (const ForecastStep& step : feasible_steps(before, options)) anyway.insert(decision_key(step.decision));
  for (ForecastStep& step : steps) step.caused = !anyway.contains(decision_key(step.decision));
  return steps;
}

std::vector<std::string> fencing_doubts(const cib::Document& after, const std::vector<ForecastStep>& steps,
                                        WallTime now) {
  std::vector<std::string> sentences;
  for (const ForecastStep& step : steps) {
    if (step.decision.action != "Fence" || step.decision.fence_action == "on") continue;
    const auto doubts = pengine::FencingPaths(after, local_time(now)).doubts(step.decision.from);
    // The scheduler stops a guest's container instead. A fencing that a user orders does need the device.
    const bool is_scheduled = !step.decision.fence_action.empty();
    if (doubts.empty() || (is_scheduled && is_guest(after, step.decision.from, now))) continue;
    sentences.push_back(fmt::format(
        "This assumes that {} can be fenced, although device {} has failed. Until it is fenced, steps may "
        "wait, and a service that moves or restarts may stay stopped. To test the device, run: "
        "crm fencing check",
        step.decision.from, doubts.front().device));
  }
  return sentences;
}

bool has_status(const cib::Document& document) { return !document.section("status").empty(); }

std::string preview_text(const cib::Document& before, const cib::Document& after, WallTime now,
                         bool partial_view, const SecretNames& declared) {
  const auto changes = object_changes(before, after, declared);
  std::string text =
      "Changes:\n" + (changes.empty() ? "  none in any definition\n" : difference_text(changes));
  text += "\nTransition Summary:\n";
  if (!has_status(after))
    return cli::printable_lines(text + "  * unknown: the status section is not readable\n");
  if (partial_view) return cli::printable_lines(fmt::format("{}  * unknown. {}\n", text, kCannotPredict));
  const auto steps = forecast(before, after, now);
  for (const ForecastStep& step : steps)
    text += fmt::format("  * {}{}\n", step.decision.text, step.caused ? "" : "  [also without this change]");
  if (steps.empty()) text += "  * nothing would change\n";
  for (const std::string& doubt : fencing_doubts(after, steps, now)) text += doubt + "\n";
  for (const std::string& doubt : primary_doubts(after, steps, now)) text += doubt + "\n";
  return cli::printable_lines(text);
}

}  // namespace systole::crm
