#include "web/history/routes.h"

#include <cmath>

#include "admin/changes/sides.h"
#include "admin/state/figures.h"
#include "admin/state/running.h"
#include "base/text.h"
#include "web/api/analysis.h"
#include "web/history/incidents.h"
#include "web/history/timeline.h"

namespace systole::web {
namespace {

constexpr std::int64_t kMostListed = 1000, kDefaultOutages = 20, kDefaultEvents = 100;

// Reads the query's parameters, and keeps the first fault.
class QueryReader {
 public:
  explicit QueryReader(const Request& request) : request_(request) {}

  std::int64_t number(const std::string& name, std::int64_t least, std::int64_t most,
                      std::int64_t otherwise) {
    const auto value = parsed<std::int64_t>(name);
    if (value && *value >= least && *value <= most) return *value;
    if (request_.query.contains(name)) refuse(name, fmt::format("a whole number from {} to {}", least, most));
    return otherwise;
  }

  // Unix milliseconds; 0 if it is not given.
  std::int64_t time(const std::string& name) {
    constexpr double kLatest = 1e11;
    const auto seconds = parsed<double>(name);
    if (seconds && *seconds >= 0 && *seconds < kLatest)
      return std::max<std::int64_t>(1, std::llround(*seconds * 1000));
    if (request_.query.contains(name)) refuse(name, "a time in Unix seconds");
    return 0;
  }

  std::pair<std::int64_t, std::int64_t> period() {
    const std::int64_t since = time("since"), until = time("until");
    if (until != 0 && until < since) refuse("until", "no earlier than \"since\"");
    return {since, until};
  }

  void refuse(const std::string& name, std::string_view expected) {
    if (outcome_)
      outcome_ = fail(Errc::kInvalidArgument, "The query parameter \"{}\" must be {}", name, expected);
  }
  const Result<void>& outcome() const { return outcome_; }

 private:
  template <typename Number>
  std::optional<Number> parsed(const std::string& name) const {
    const std::string text = request_.parameter(name);
    return number_from<Number>(text);
  }

  const Request& request_;
  Result<void> outcome_;
};

Response get_availability(const Request& request, cli::Session& cluster) {
  QueryReader query(request);
  const std::string resource = request.parameter("resource");
  const auto [since, until] = query.period();
  ipc::AvailabilityRequest question;
  question.set_since_ms(since);
  question.set_until_ms(until);
  question.set_most_outages(static_cast<std::uint32_t>(
      query.number("outages", 0, kMostListed, resource.empty() ? kDefaultOutages : kMostListed)));
  question.set_most_events(1);  // The results of drills come only with events.
  if (!resource.empty()) question.add_resources(resource);
  if (!query.outcome()) return error_response(query.outcome().error());
  auto record = crm::read_availability(cluster, question);
  if (!record) return error_response(record.error());
  auto mask = read_mask(cluster);
  if (!mask) return error_response(mask.error());
  for (auto& listed : *record->mutable_resources())
    for (auto& outage : *listed.mutable_outages())
      if (!outage.exit_reason().empty()) outage.set_exit_reason(mask->text(outage.exit_reason()));
  for (auto& event : *record->mutable_cluster_events())
    if (crm::is_drill_result(event)) event.set_detail(mask->text(event.detail()));
  return {.body = crm::availability_json(*record).dump(-1, ' ', false, Json::error_handler_t::replace)};
}

Response get_history(const Request& request, cli::Session& cluster) {
  QueryReader query(request);
  const auto [since, until] = query.period();
  const TimelineQuery wanted{since,
                             until,
                             static_cast<std::size_t>(query.number("limit", 1, kMostListed, kDefaultEvents)),
                             request.parameter("kind"),
                             request.parameter("resource"),
                             request.parameter("search"),
                             request.parameter("node")};
  if (!wanted.kind.empty() && std::ranges::count(kEventKinds, wanted.kind) == 0)
    query.refuse("kind", fmt::format("one of {}", fmt::join(kEventKinds, ", ")));
  if (!query.outcome()) return error_response(query.outcome().error());
  const auto page = timeline(cluster, wanted);
  if (!page) return error_response(page.error());
  Json events = Json::array();
  for (const TimelineEvent& event : page->events) events.push_back(event.json());
  return {.body = json_line({{"events", events}, {"more", page->more}, {"notes", page->notes}})};
}

// Incidents are told whole, so the period selects among them, and does not cut them.
Response get_incidents(const Request& request, cli::Session& cluster) {
  constexpr std::size_t kMostEvents = 10'000, kMostIncidents = 50;
  QueryReader query(request);
  const auto [since, until] = query.period();
  if (!query.outcome()) return error_response(query.outcome().error());
  ipc::AvailabilityRequest question;
  question.set_most_outages(kMostListed);
  const auto record = crm::read_availability(cluster, question);
  if (!record) return error_response(record.error());
  auto page = timeline(cluster, {.limit = kMostEvents, .kind = "all"});
  if (!page) return error_response(page.error());
  const auto unfenced = cluster.document().transform(crm::unfenced_nodes);
  if (!unfenced) return error_response(unfenced.error());
  if (page->more)
    page->notes.push_back(fmt::format(
        "Only the newest {} events were read, so older incidents list only their outages.", kMostEvents));
  Json listed = Json::array();
  std::size_t matching = 0;
  for (Json& incident : incidents(page->events, *record, *unfenced)) {
    const bool in_period = (until == 0 || incident["begin"] <= crm::in_seconds(until)) &&
                           (incident["end"].is_null() || incident["end"] >= crm::in_seconds(since));
    if (in_period && involves(incident, *record, request.parameter("resource"), request.parameter("node")) &&
        matches_search(incident, request.parameter("search")) && ++matching <= kMostIncidents)
      listed.push_back(std::move(incident));
  }
  return {.body = json_line(
              {{"incidents", listed}, {"more", matching > kMostIncidents}, {"notes", page->notes}})};
}

Response get_decision(const Request& request, cli::Session& cluster) {
  QueryReader query(request);
  const std::int64_t at = query.time("at");
  const std::string resource = request.parameter("resource"), to = request.parameter("to");
  if (at == 0) query.refuse("at", "given");
  if (!to.empty() && resource.empty()) query.refuse("resource", "given with \"to\"");
  if (!query.outcome()) return error_response(query.outcome().error());
  constexpr std::int64_t kLatest =
      std::chrono::duration_cast<Milliseconds>(WallTime::duration::max()).count();
  const crm::InputQuestion question{.resource = resource,
                                    .at = WallTime(Milliseconds(std::min(at, kLatest))),
                                    .moved_to = to,
                                    .in_shell = false};
  crm::Words notes;
  auto decision = crm::past_input(cluster, question, notes).and_then([&](crm::PastInput input) {
    return past_decision(std::move(input), resource);
  });
  if (!decision) {
    notes.insert(notes.begin(), decision.error().message);
    return error_response({decision.error().code, crm::join(notes, ". ")});
  }
  (*decision)["notes"] = notes;
  return {.body = json_line(*decision)};
}

Response get_change(const Request& request, cli::Session& cluster) {
  QueryReader query(request);
  const std::int64_t entry = query.number("entry", 1, INT64_MAX, 0);
  if (entry == 0) query.refuse("entry", "given");
  if (!query.outcome()) return error_response(query.outcome().error());
  const auto sides = crm::sides_of(cluster, entry, request.parameter("journal"));
  if (!sides) return error_response(sides.error());
  SecretNames declared = declared_secrets(cluster, sides->before);
  declared.merge(declared_secrets(cluster, sides->after));
  return {.body = json_line(
              {{"entry", entry}, {"difference", masked_difference(sides->before, sides->after, declared)}})};
}

}  // namespace

void add_history_routes(RouteTable& routes) {
  routes.add({"GET", "/api/v1/availability", get_availability, {"since", "until", "resource", "outages"}});
  routes.add({"GET",
              "/api/v1/history",
              get_history,
              {"since", "until", "limit", "kind", "resource", "search", "node"}});
  routes.add({"GET", "/api/v1/incidents", get_incidents, {"since", "until", "search", "resource", "node"}});
  routes.add({"GET", "/api/v1/decision", get_decision, {"at", "resource", "to"}});
  routes.add({"GET", "/api/v1/history/change", get_change, {"entry", "journal"}});
}

}  // namespace systole::web
