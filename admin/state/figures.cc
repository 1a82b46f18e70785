#include "admin/state/figures.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "ipc/fence_cause.h"

namespace systole::crm {
namespace {

using RecordJson = nlohmann::ordered_json;

// {0} is the node and {1} the detail, which ACLs may have removed.
struct CauseWording {
  std::string_view cause, plain, detailed;
};
constexpr std::array kCauseWordings = std::to_array<CauseWording>({
    {"failure", "failed on {0}", "failed on {0} ({1})"},
    {"node-lost", "a node was lost", "node {1} was lost"},
    {"dependency", "stopped for the recovery of another resource", "stopped for the recovery of {1}"},
    {"attribute", "a node attribute changed", "node attribute {1} changed"},
    {"found-stopped", "found stopped", ""},
    {"no-writes", "took no writes on {0}", "took no writes on {0} ({1})"},
    {"ran-twice", "stopped because a resource ran on two nodes", "stopped because {1} ran on two nodes"},
    {"no-quorum", "stopped because quorum was lost", ""},
    {"no-node", "stopped, and had no node left to run on", ""},
    {"drill", "a drill caused a failure", "a drill caused a failure: {1}"},
    {"roll", "moved by a roll", "moved by a roll, in the turn of {1}"},
    {"stopped", "stopped by its target-role", ""},
    {"move", "moved from {0}", "moved from {0} by {1}"},
    {"standby", "a node was put in standby", "{1} was put in standby"},
    {"shutdown", "a node was shut down", "{1} was shut down"},
    {"configuration", "the configuration was changed", "{1} changed the configuration"},
    {"restart", "restarted on request", "{1} restarted it"},
    {"cleanup", "moved or restarted after a cleanup", ""},
    {"node-joined", "moved because a node joined", "moved because {1} joined"},
    {"scheduler", "a rule or a timeout took effect", ""},
    {"maintenance", "found stopped after maintenance", ""},
});

std::optional<double> ratio(std::int64_t part, std::int64_t whole) {
  if (whole <= 0) return {};
  return static_cast<double>(part) / static_cast<double>(whole);
}

RecordJson number_or_null(std::optional<double> value) { return value ? RecordJson(*value) : RecordJson(); }
RecordJson mean_json(std::optional<double> ms) {
  return ms ? RecordJson(std::round(*ms) / 1000) : RecordJson();
}
RecordJson time_json(std::int64_t ms) { return ms != 0 ? RecordJson(in_seconds(ms)) : RecordJson(); }

RecordJson outage_json(const ipc::Availability::Outage& outage) {
  return {{"begin", in_seconds(outage.begin_ms())},
          {"end", time_json(outage.end_ms())},
          {"down_seconds", in_seconds(outage.down_ms())},
          {"unknown_seconds", in_seconds(outage.unknown_ms())},
          {"planned", outage.planned()},
          {"cause", outage.cause()},
          {"text", cause_text(outage)},
          {"node", outage.node()},
          {"detail", outage.detail()},
          {"reason", outage.exit_reason()},
          {"recovered_on", outage.recovered_on()},
          {"fenced", outage.has_fencing()},
          {"fence_cause", outage.fencing().cause().kind()}};
}

RecordJson resource_json(const ipc::Availability::Resource& resource) {
  const Figures figures = figures_of(resource);
  RecordJson outages = RecordJson::array();
  for (const auto& outage : resource.outages()) outages.push_back(outage_json(outage));
  RecordJson unknown = RecordJson::array();
  for (const auto& time : resource.unknown())
    unknown.push_back({{"begin", in_seconds(time.begin_ms())},
                       {"end", in_seconds(time.end_ms())},
                       {"cause", time.cause()},
                       {"node", time.node()}});
  return {{"id", resource.id()},
          {"kind", resource.kind()},
          {"parent", resource.parent()},
          {"fence_device", resource.fence_device()},
          {"state", state_word(resource.state())},
          {"since", time_json(resource.since_ms())},
          {"availability", number_or_null(figures.availability)},
          {"availability_with_planned", number_or_null(figures.with_planned)},
          {"mtbf_seconds", mean_json(figures.mtbf_ms)},
          {"mttr_seconds", mean_json(figures.mttr_ms)},
          {"up_seconds", in_seconds(resource.up_ms())},
          {"unplanned_seconds", in_seconds(resource.unplanned_ms())},
          {"planned_seconds", in_seconds(resource.planned_ms())},
          {"unknown_seconds", in_seconds(resource.unknown_ms())},
          {"unplanned_outages", resource.unplanned_outages()},
          {"planned_outages", resource.planned_outages()},
          {"outages", std::move(outages)},
          {"unknown", std::move(unknown)}};
}

}  // namespace

Result<ipc::Availability> read_availability(cli::Session& session, const ipc::AvailabilityRequest& request) {
  ipc::Request question;
  *question.mutable_availability() = request;
  auto response = session.ask_daemon(question, Seconds(30));
  if (response) return std::move(*response->mutable_availability());
  return fail(std::move(response.error()));
}

Figures figures_of(const ipc::Availability::Resource& resource) {
  const std::int64_t up = resource.up_ms(), down = resource.unplanned_ms();
  // What was never up has no time between failures.
  return {up > 0 ? ratio(up, resource.unplanned_outages()) : std::nullopt,
          ratio(down, resource.unplanned_outages()), ratio(up, up + down),
          ratio(up, up + down + resource.planned_ms())};
}

const char* state_word(ipc::Availability::State state) {
  switch (state) {
    case ipc::Availability::UP:
      return "up";
    case ipc::Availability::PLANNED:
      return "planned";
    case ipc::Availability::UNPLANNED:
      return "unplanned";
    case ipc::Availability::DELETED:
      return "deleted";
    case ipc::Availability::NEVER_STARTED:
      return "never-started";
    default:
      return "unknown";
  }
}

std::string fenced_text(const std::string& node, const ipc::Availability::Fencing& fencing) {
  return fmt::format("{} {} fenced{}", node, fencing.finished() ? "was" : "went down while it was being",
                     because(ipc::from_message(fencing.cause())));
}

std::string cause_text(const ipc::Availability::Outage& outage) {
  if (outage.has_fencing() && outage.cause() != "drill")
    return fenced_text(outage.detail().empty() ? "a node" : "node " + outage.detail(), outage.fencing());
  const auto* wording = std::ranges::find(kCauseWordings, outage.cause(), &CauseWording::cause);
  if (wording == kCauseWordings.end()) return outage.cause();
  const bool detailed = !outage.detail().empty() && !wording->detailed.empty();
  return fmt::format(fmt::runtime(detailed ? wording->detailed : wording->plain), outage.node(),
                     outage.detail());
}

std::string cause_text(const ipc::Availability::Event& move) {
  if (move.cause() == "move")
    return (move.detail().empty() ? "an administrator" : move.detail()) + " moved it";
  ipc::Availability::Outage outage;
  // Release 0.2.0 records a move back to a lost node as due to its loss.
  const bool returned = move.cause() == "node-lost" && move.detail() == move.node();
  outage.set_cause(returned ? "node-joined" : move.cause());
  if (move.has_fencing() && !returned) *outage.mutable_fencing() = move.fencing();
  outage.set_node(move.cause_node().empty() ? move.from() : move.cause_node());
  outage.set_detail(move.detail());
  return cause_text(outage);
}

bool is_drill_result(const ipc::Availability::ClusterEvent& event) {
  return event.kind() == ipc::Availability::ClusterEvent::DRILL_PASSED ||
         event.kind() == ipc::Availability::ClusterEvent::DRILL_FAILED;
}

std::string drill_text(const ipc::Availability::ClusterEvent& event) {
  return event.drill() + " " + (event.resource().empty() ? event.node() : event.resource());
}

const char* drill_verdict(const ipc::Availability::ClusterEvent& event) {
  return event.kind() == ipc::Availability::ClusterEvent::DRILL_PASSED ? "as predicted" : "not as predicted";
}

nlohmann::ordered_json availability_json(const ipc::Availability& record) {
  RecordJson resources = RecordJson::array(), gaps = RecordJson::array(), drills = RecordJson::array();
  for (const auto& resource : record.resources()) resources.push_back(resource_json(resource));
  for (const auto& gap : record.gaps())
    gaps.push_back({{"begin", in_seconds(gap.begin_ms())}, {"end", in_seconds(gap.end_ms())}});
  for (const auto& event : record.cluster_events())
    if (is_drill_result(event))
      drills.push_back({{"time", in_seconds(event.at_ms())},
                        {"failure", event.drill()},
                        {"node", event.node()},
                        {"resource", event.resource()},
                        {"verdict", drill_verdict(event)},
                        {"result", event.detail()}});
  return {{"since", in_seconds(record.since_ms())}, {"until", in_seconds(record.until_ms())},
          {"recorder", record.recorder()},          {"gaps", std::move(gaps)},
          {"resources", std::move(resources)},      {"drills", std::move(drills)}};
}

}  // namespace systole::crm
