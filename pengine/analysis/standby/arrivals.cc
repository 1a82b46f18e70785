#include "pengine/analysis/standby/arrivals.h"

#include "base/ocf.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/standby/drift_objects.h"

namespace systole::pengine {
namespace {

void explain_start(const Arrival& arrival, const Drift& drift, WhatIf& outcome) {
  if (drift.kind == Drift::Kind::kNotReady)
    outcome.dead_ends.push_back(fmt::format("{} cannot start on {}, which is not ready: {}. Remedy: {}",
                                            arrival.resource, arrival.node, drift.problem, drift.remedy));
  if (drift.kind != Drift::Kind::kDiffers) return;
  outcome.assumptions.push_back(
      fmt::format("{} works on {}, although {}", arrival.resource, arrival.node, drift.problem));
}

void explain_promotion(const Arrival& arrival, const Memory& memory, WhatIf& outcome) {
  const auto service = std::ranges::find(outcome.services, arrival.resource, &ServiceOutcome::id);
  if (service == outcome.services.end() || service->promoted_before.empty() ||
      std::ranges::contains(service->promoted_before, arrival.node))
    return;
  const ServerCopy* copy = memory.find_copy(arrival.resource, arrival.node);
  if (copy != nullptr && copy->lacks_changes())
    outcome.dead_ends.push_back(fmt::format("{} loses data: its copy on {} is promoted although it {}",
                                            arrival.resource, arrival.node, lack_text(*copy)));
  // The agent ocf:systole:PostgreSQL gives a score only to a copy that has the data.
  else if ((copy == nullptr || copy->state == ServerCopy::State::kUnknown) &&
           cib::agent_name(*outcome.end, cib::find_resource(*outcome.end, arrival.resource)) !=
               "ocf:systole:PostgreSQL")
    outcome.assumptions.push_back(
        fmt::format("the copy of {} on {} has the data; its state is unknown to the cluster",
                    arrival.resource, arrival.node));
}

}  // namespace

Arrivals arrivals_of(const std::vector<SimulatedStep>& steps) {
  Arrivals arrivals;
  for (const SimulatedStep& step : steps)
    if (step.kind == SimulatedStep::Kind::kResource &&
        (step.name == "start" || step.name == "migrate_from" || step.name == "promote"))
      arrivals.insert({cib::configured_id(step.resource), step.node, step.name == "promote"});
  return arrivals;
}

Arrivals arrivals_of(const Plan& plan) {
  Arrivals arrivals;
  for (const Action& action : plan.graph.actions)
    if (action.kind == Action::Kind::kResource &&
        (action.task == "start" || action.task == "migrate_from" || action.task == "promote"))
      arrivals.insert({cib::configured_id(action.resource), action.node, action.task == "promote"});
  return arrivals;
}

std::vector<InjectedOp> unready_starts(const Memory& memory) {
  std::vector<InjectedOp> failing;
  for (const Drift& drift : memory.drifts)
    if (drift.kind == Drift::Kind::kNotReady)
      for (const char* task : {"start", "migrate_from"})
        failing.push_back({drift.resource, task, drift.node, 0,
                           drift.object == kRejectedParameters ? ocf::kNotConfigured : 1});
  // The first one for a node counts.
  std::ranges::stable_sort(failing, std::greater(), &InjectedOp::rc);
  return failing;
}

void explain_arrivals(const Memory& memory, WhatIf& outcome) {
  const Arrivals arrivals = arrivals_of(outcome.steps);
  for (const Drift& drift : memory.drifts)
    if (const Arrival arrival{drift.resource, drift.node}; arrivals.contains(arrival))
      explain_start(arrival, drift, outcome);
  for (const Arrival& arrival : arrivals)
    if (arrival.promoted) explain_promotion(arrival, memory, outcome);
}

std::string lack_text(const ServerCopy& copy) {
  return copy.state == ServerCopy::State::kSyncing ? "is still loading the primary's data"
                                                   : fmt::format("does not replicate ({})", copy.detail);
}

}  // namespace systole::pengine
