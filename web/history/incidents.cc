#include "web/history/incidents.h"

#include <ranges>
#include <variant>
#include "admin/state/figures.h"

namespace systole::web {
namespace {

using What = TimelineEvent::What;

constexpr std::int64_t kQuietMs =
    60'000;  // Disturbances that begin within this time of each other are one incident.

struct ServiceDown {
  std::string resource;
  const ipc::Availability::Outage* outage;
};

struct Incident {
  std::int64_t begin = 0, last_disturbance = 0, end = 0;
  std::string title;
  std::set<std::string> away, resources;  // Nodes until they have joined again; what failed or was down.
  bool lost_quorum = false, ongoing = false;
  std::vector<ServiceDown> outages;
  std::vector<const TimelineEvent*> events;

  bool concerns(const TimelineEvent& event) const {
    const bool during = event.at_ms >= begin - kQuietMs && (ongoing || event.at_ms <= end);
    switch (event.what) {
      case What::kFencing:
        return away.contains(event.node) ? event.at_ms >= begin - kQuietMs : during;
      case What::kChange:
      case What::kNodeLeft:
        return during;
      default:
        break;
    }
    if (event.at_ms < begin) return false;
    switch (event.what) {
      case What::kNodeJoined:
        return away.contains(event.node);
      case What::kQuorumRegained:
        return lost_quorum;
      case What::kMove:
        return during && resources.contains(event.resource);
      case What::kCleanup:
        return event.resource.empty() ? !resources.empty() : resources.contains(event.resource);
      default:
        return true;
    }
  }

  void add(const TimelineEvent& event) {
    events.push_back(&event);
    if (event.what == What::kNodeLost) away.insert(event.node);
    if (event.what == What::kNodeJoined) away.erase(event.node);
    if (event.what == What::kFencing || (event.what == What::kQuorumRegained && outages.empty()))
      end = std::max(end, event.at_ms);
  }
};

// A loss of quorum at a node's orderly shutdown is no disturbance.
bool disturbs(const TimelineEvent& event, const std::vector<TimelineEvent>& all) {
  if (event.what != What::kQuorumLost) return event.what == What::kNodeLost || event.what == What::kFailure;
  return std::ranges::none_of(all, [&](const TimelineEvent& other) {
    return other.what == What::kNodeLeft && std::abs(other.at_ms - event.at_ms) < 100;
  });
}

// Either may be recorded first: the device's answer, or the loss that it has caused.
std::string headline(const TimelineEvent& event, const std::vector<TimelineEvent>& all) {
  constexpr std::int64_t kCloseMs = 30'000;
  constexpr std::int64_t kTooSoonMs = 5000;  // For a person to have noticed the loss.
  if (event.what != What::kNodeLost) return event.text;
  bool on_request = false;
  for (const TimelineEvent& other : all) {
    if (other.what != What::kFencing || other.node != event.node ||
        std::abs(other.at_ms - event.at_ms) > kCloseMs)
      continue;
    if (!other.on_request) return event.text;
    on_request |= other.at_ms < event.at_ms + kTooSoonMs;
  }
  return on_request ? event.node + " was fenced on request" : event.text;
}

// Oldest first, with their outages and without their events.
std::vector<Incident> begin_incidents(const std::vector<TimelineEvent>& events,
                                      const ipc::Availability& record) {
  std::multimap<std::int64_t, std::variant<const TimelineEvent*, ServiceDown>> disturbances;
  for (const TimelineEvent& event : events)
    if (disturbs(event, events)) disturbances.emplace(event.at_ms, &event);
  for (const auto& resource : record.resources())
    for (const auto& outage : resource.outages())
      if (!outage.planned() && resource.parent().empty())
        disturbances.emplace(outage.begin_ms(), ServiceDown{resource.id(), &outage});

  std::vector<Incident> list;
  for (const auto& [at, disturbance] : disturbances) {
    if (list.empty() || at > list.back().last_disturbance + kQuietMs) list.push_back({at});
    Incident& incident = list.back();
    incident.last_disturbance = at;
    incident.end = std::max(incident.end, at);
    if (const auto* down = std::get_if<ServiceDown>(&disturbance)) {
      incident.outages.push_back(*down);
      incident.resources.insert(down->resource);
      incident.ongoing |= down->outage->end_ms() == 0;
      incident.end = std::max(incident.end, down->outage->end_ms());
      continue;
    }
    const TimelineEvent& event = *std::get<const TimelineEvent*>(disturbance);
    if (incident.title.empty())
      incident.title = headline(event, events);
    else if (event.what == What::kNodeLost && incident.away.empty())
      incident.title += ", and " + headline(event, events);
    else if (event.what == What::kQuorumLost && !incident.lost_quorum)
      incident.title += ", and quorum was lost";
    if (event.what == What::kNodeLost) incident.away.insert(event.node);
    if (event.what == What::kFailure) incident.resources.insert(event.resource);
    incident.lost_quorum |= event.what == What::kQuorumLost;
  }
  return list;
}

// Without quorum nothing is recorded, so services may have been down for that much longer.
std::int64_t unrecorded_ms(const Incident& incident, const ipc::Availability& record) {
  std::int64_t sum = 0;
  for (const auto& gap : record.gaps()) {
    const std::int64_t end = gap.end_ms() == 0 ? record.until_ms() : gap.end_ms();
    if (end >= incident.begin - kQuietMs && (incident.ongoing || gap.begin_ms() <= incident.end))
      sum += end - gap.begin_ms();
  }
  return sum;
}

// What was found stopped after a gap in the record may have been down since the gap began.
std::int64_t unknown_ms(const ipc::Availability::Outage& outage, const ipc::Availability& record) {
  constexpr std::int64_t kAdjacentMs = 1000;
  if (outage.cause() == "found-stopped")
    for (const auto& gap : record.gaps())
      if (std::abs(outage.begin_ms() - gap.end_ms()) < kAdjacentMs)
        return outage.unknown_ms() + gap.end_ms() - gap.begin_ms();
  return outage.unknown_ms();
}

Json incident_json(const Incident& incident, const ipc::Availability& record) {
  Json events = Json::array(), outages = Json::array();
  for (const TimelineEvent* event : incident.events) events.push_back(event->json());
  for (const auto& [resource, outage] : incident.outages)
    outages.push_back({{"resource", resource},
                       {"begin", crm::in_seconds(outage->begin_ms())},
                       {"end", outage->end_ms() == 0 ? Json() : Json(crm::in_seconds(outage->end_ms()))},
                       {"down_seconds", crm::in_seconds(outage->down_ms())},
                       {"unknown_seconds", crm::in_seconds(unknown_ms(*outage, record))},
                       {"text", crm::cause_text(*outage)},
                       {"recovered_on", outage->recovered_on()}});
  return {
      {"title", incident.title.empty() ? incident.outages.front().resource + " was down" : incident.title},
      {"begin", crm::in_seconds(incident.begin)},
      {"end", incident.ongoing ? Json() : Json(crm::in_seconds(incident.end))},
      {"unrecorded_seconds", crm::in_seconds(unrecorded_ms(incident, record))},
      {"outages", outages},
      {"events", events}};
}

bool is_in_container(const ipc::Availability& record, std::string inner, const std::string& outer) {
  constexpr int kDeepest = 3;  // A member of a cloned group.
  for (int depth = 0; depth < kDeepest && !inner.empty(); ++depth) {
    if (inner == outer) return true;
    const auto found = std::ranges::find(record.resources(), inner, &ipc::Availability::Resource::id);
    inner = found == record.resources().end() ? "" : found->parent();
  }
  return false;
}

}  // namespace

bool involves(const Json& incident, const ipc::Availability& record, const std::string& resource,
              const std::string& node) {
  const auto of_resource = [&](const Json& part) {
    const std::string id = part.value("resource", "");
    return is_in_container(record, resource, id) || is_in_container(record, id, resource);
  };
  const auto of_node = [&](const Json& event) { return concerns_node(event, node); };
  return (resource.empty() || std::ranges::any_of(incident["outages"], of_resource) ||
          std::ranges::any_of(incident["events"], of_resource)) &&
         (node.empty() || std::ranges::any_of(incident["events"], of_node));
}

Json incidents(const std::vector<TimelineEvent>& events, const ipc::Availability& record,
               const std::set<std::string>& unfenced) {
  std::vector<Incident> list = begin_incidents(events, record);
  std::ranges::reverse(list);
  for (const std::string& node : unfenced)
    if (const auto newest =
            std::ranges::find_if(list, [&](const Incident& each) { return each.away.contains(node); });
        newest != list.end())
      newest->ongoing = true;
  // A node without quorum knows no more than that.
  if (!list.empty() && list.front().lost_quorum && record.recorder().empty()) list.front().ongoing = true;
  for (const TimelineEvent& event : std::views::reverse(events)) {
    if (event.what == What::kQuorumLost && !disturbs(event, events)) continue;
    if (const auto newest =
            std::ranges::find_if(list, [&](const Incident& each) { return each.concerns(event); });
        newest != list.end())
      newest->add(event);
  }
  Json told = Json::array();
  for (const Incident& incident : list) told.push_back(incident_json(incident, record));
  return told;
}

}  // namespace systole::web
