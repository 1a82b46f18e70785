#include "admin/operations/disruption/drill_verdict.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <ranges>
#include <utility>

namespace systole::crm::drill {
namespace {

using RecordedOutage = ipc::Availability::Outage;

// The time to notice a failure is an upper bound already. Actions can be slower on a loaded machine than when
// they last ran.
Milliseconds longest_outage(const Forecast& forecast, Milliseconds notice) {
  constexpr Seconds kSlack{5};
  return notice + 2 * (forecast.outage - notice) + kSlack;
}

bool may_be_on(const Forecast& forecast, const std::string& node) {
  return std::ranges::count(forecast.nodes, node) > 0 || std::ranges::count(forecast.also, node) > 0;
}

std::string disagreement_of(const Comparison& each, Milliseconds notice) {
  const Forecast& forecast = each.forecast;
  if (!each.was_down || forecast.nodes.empty()) return "";
  if (each.is_down) return "it has not come back";
  if (!forecast.interrupted && !forecast.may_pause) return "no outage was predicted";
  if (!each.node.empty() && !may_be_on(forecast, each.node)) return "it came back on another node";
  return each.outage > longest_outage(forecast, notice) ? "it was down much longer" : "";
}

// A planned outage is a move back to a node that has returned early.
bool is_of_recovery(const RecordedOutage& outage, std::int64_t struck_ms) {
  return !outage.planned() && (outage.end_ms() == 0 || outage.end_ms() > struck_ms);
}

// Sums up the outages that `counts` picks. Nothing if the record lacks the service.
std::optional<Comparison> measured(const Forecast& forecast, const ipc::Availability& record,
                                   const std::function<bool(const RecordedOutage&)>& counts) {
  const auto resource =
      std::ranges::find(record.resources(), forecast.service, &ipc::Availability::Resource::id);
  if (resource == record.resources().end()) return std::nullopt;
  Comparison row{forecast};
  for (const RecordedOutage& outage : std::views::reverse(resource->outages())) {  // Oldest first.
    if (!counts(outage)) continue;
    row.was_down = true;
    row.is_down = outage.end_ms() == 0;
    row.node = outage.recovered_on();
    row.outage += Milliseconds(outage.down_ms());
  }
  // A clone recovers on no particular node. An outage also ends so when its service is stopped on purpose.
  row.is_down |=
      row.was_down && row.node.empty() &&
      (resource->state() == ipc::Availability::PLANNED || resource->state() == ipc::Availability::DELETED);
  return row;
}

}  // namespace

std::vector<Comparison> compare(const Trial& trial, const Prediction& prediction,
                                const ipc::Availability& record, std::int64_t struck_ms) {
  std::vector<Comparison> rows;
  for (const Forecast& forecast : prediction.services) {
    std::optional<std::int64_t> began_ms;
    auto row = measured(forecast, record, [&](const RecordedOutage& outage) {
      if (!is_of_recovery(outage, struck_ms)) return false;
      began_ms = began_ms.value_or(outage.begin_ms());
      return true;
    });
    if (!row || (!row->was_down && !forecast.interrupted)) continue;
    const bool killed = trial.kind == Trial::Kind::kKill && forecast.service == trial.target;
    // The record begins when a monitor finds the failure, and clients notice it at once.
    if (killed && began_ms) row->outage += Milliseconds(std::max<std::int64_t>(0, *began_ms - struck_ms));
    row->disagreement = killed && !row->was_down ? "it was killed, but no outage is on record"
                                                 : disagreement_of(*row, prediction.notice);
    rows.push_back(std::move(*row));
  }
  return rows;
}

std::vector<Comparison> compare_return(const Prediction& prediction, const ipc::Availability& record,
                                       const std::vector<pengine::Service>& present, Moments moments) {
  std::vector<Comparison> rows;
  for (const Forecast& forecast : prediction.back) {
    auto row = measured(forecast, record, [&](const RecordedOutage& outage) {
      return outage.begin_ms() > (outage.planned() ? moments.struck_ms : moments.recovered_ms);
    });
    const auto service = std::ranges::find(present, forecast.service, &pengine::Service::id);
    if (!row || service == present.end()) continue;
    row->disagreement = disagreement_of(*row, Milliseconds(0));
    const auto& places = service->promoted.empty() ? service->nodes : service->promoted;
    // A live migration leaves no outage, so the place tells whether a service has moved.
    if (!row->was_down && places.size() == 1) row->node = places.front();
    if (row->disagreement.empty() && !forecast.nodes.empty() &&
        std::ranges::none_of(places, [&](const std::string& node) { return may_be_on(forecast, node); }))
      row->disagreement = places.empty() ? "it does not run" : "it runs on " + places.front();
    if (row->was_down || forecast.interrupted || !row->disagreement.empty()) rows.push_back(std::move(*row));
  }
  return rows;
}

std::vector<std::string> failures_since(const ipc::Availability& record, std::int64_t recovered_ms) {
  std::vector<std::string> sentences;
  for (const ipc::Availability::Event& event : std::views::reverse(record.events()))
    if (event.kind() == ipc::Availability::Event::FAILURE && event.at_ms() > recovered_ms)
      sentences.push_back(fmt::format("{} failed on {} after the recovery ({})", event.resource(),
                                      event.node(), event.detail()));
  return sentences;
}

}  // namespace systole::crm::drill
