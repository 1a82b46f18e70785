#include "web/history/incidents.h"

#include <fmt/ranges.h>
#include <ranges>
#include <span>
#include <variant>
#include "admin/state/figures.h"
#include "base/text.h"

namespace systole::web {
namespace {

using What = TimelineEvent::What;

using Outage = ipc::Availability::Outage;

// Disturbances that begin within this time of each other are one incident.
constexpr std::int64_t kQuietMs = 60'000;
constexpr std::int64_t kAdjacentMs = 1000;  // Between a gap in the record and what began or ended it.

struct ServiceDown {
  std::string resource;
  Outage outage;
};

struct Incident {
  std::int64_t begin = 0, last_disturbance = 0, end = 0;
  // The parts of the title. An empty one stands for `simply_lost`, the nodes of which no more is known.
  std::vector<std::string> headlines, simply_lost;
  std::set<std::string> away, resources;  // Nodes until they have joined again; what failed or was down.
  bool lost_quorum = false, ongoing = false;
  bool during_roll = false, awaits_drill = false;
  std::vector<ServiceDown> outages;
  std::set<const TimelineEvent*> disturbances;
  std::vector<const TimelineEvent*> events;

  bool concerns(const TimelineEvent& event) const {
    const bool during = event.at_ms >= begin - kQuietMs && (ongoing || event.at_ms <= end);
    switch (event.what) {
      case What::kFencing:
        return away.contains(event.node) ? event.at_ms >= begin - kQuietMs : during;
      case What::kChange:
      case What::kNodeLeft:
      case What::kRoll:
      case What::kRollEnded:
        return during;
      case What::kRestart:  // A rollout halts only after the failure that is its reason.
        return during || (event.members.value("state", "") == "halted" && event.at_ms >= begin &&
                          event.at_ms <= end + kQuietMs);
      case What::kQuorumLost:
        return during || disturbances.contains(&event);
      case What::kDrillBegan:
        return event.at_ms >= begin - kQuietMs && event.at_ms <= last_disturbance + kAdjacentMs;
      case What::kDrillEnded:
        return awaits_drill;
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
        return disturbances.contains(&event);
    }
  }

  void last_until(std::int64_t at) {
    last_disturbance = std::max(last_disturbance, at);
    end = std::max(end, at);
  }

  void disturb(const ServiceDown& down) {
    outages.push_back(down);
    resources.insert(down.resource);
    ongoing |= down.outage.end_ms() == 0;
    end = std::max(end, down.outage.end_ms());
  }

  void disturb(const TimelineEvent& event) {
    const std::string& headline = event.headline.empty() ? event.text : event.headline;
    const bool is_new_loss = event.what == What::kNodeLost && !away.contains(event.node);
    if (is_new_loss && headline == event.node + " was lost") {
      if (simply_lost.empty()) headlines.emplace_back();
      simply_lost.push_back(event.node);
    } else if (headlines.empty() || is_new_loss) {
      headlines.push_back(headline);
    } else if (event.what == What::kQuorumLost && !lost_quorum) {
      headlines.emplace_back("quorum was lost");
    }
    disturbances.insert(&event);
    if (event.what == What::kNodeLost) away.insert(event.node);
    if (event.what == What::kFailure) resources.insert(event.resource);
    lost_quorum |= event.what == What::kQuorumLost;
  }

  void add(const TimelineEvent& event) {
    events.push_back(&event);
    if (event.what == What::kNodeLost) away.insert(event.node);
    if (event.what == What::kNodeJoined) away.erase(event.node);
    if (event.what == What::kDrillBegan || event.what == What::kDrillEnded)
      awaits_drill = event.what == What::kDrillBegan;
    if (event.what == What::kFencing || (event.what == What::kQuorumRegained && outages.empty()))
      end = std::max(end, event.at_ms);
  }
};

// Only a partition with quorum calls a node lost. So if the nodes that have lost quorum were called lost, the
// cluster has kept it. `all` has the newest event first.
bool is_of_minority(const TimelineEvent& loss, const std::vector<TimelineEvent>& all) {
  const std::vector<std::string> partition = split(loss.members.value("partition", ""), ", ");
  const auto last = std::ranges::find_if(all, [&](const TimelineEvent& other) {
    return (other.what == What::kNodeLost || other.what == What::kNodeJoined) && !partition.empty() &&
           other.node == partition.front() && other.at_ms <= loss.at_ms + kAdjacentMs;
  });
  return last != all.end() && last->what == What::kNodeLost;
}

// A loss of quorum at a node's orderly shutdown is no disturbance by itself; the outages that follow are.
bool disturbs(const TimelineEvent& event, const std::vector<TimelineEvent>& all) {
  if (event.what != What::kQuorumLost) return event.what == What::kNodeLost || event.what == What::kFailure;
  return !is_of_minority(event, all) && std::ranges::none_of(all, [&](const TimelineEvent& other) {
    return other.what == What::kNodeLeft && std::abs(other.at_ms - event.at_ms) < 100;
  });
}

// A failure in the course of a restart is followed by the restart's own, planned outage. The service is back
// only after that one. One that was left stopped is no longer part of the incident.
Outage until_recovery(const ipc::Availability::Resource& resource, int index) {
  Outage outage = resource.outages(index);
  if (index == 0) return outage;
  const Outage& next = resource.outages(index - 1);
  if (!next.planned() || next.begin_ms() != outage.end_ms() || next.end_ms() == 0 ||
      next.end_ms() > outage.end_ms() + kQuietMs)
    return outage;
  outage.set_end_ms(next.end_ms());
  outage.set_down_ms(outage.down_ms() + next.down_ms());
  outage.set_unknown_ms(outage.unknown_ms() + next.unknown_ms());
  outage.set_recovered_on(next.recovered_on());
  return outage;
}

using Disturbances = std::multimap<std::int64_t, std::variant<const TimelineEvent*, ServiceDown>>;

// A fencing device is no service. It may well have nowhere to run while a node is away.
Disturbances disturbances_in(const std::vector<TimelineEvent>& events, const ipc::Availability& record) {
  Disturbances all;
  for (const TimelineEvent& event : events)
    if (disturbs(event, events)) all.emplace(event.at_ms, &event);
  for (const auto& resource : record.resources()) {
    if (!resource.parent().empty() || resource.fence_device()) continue;
    for (int i = 0; i < resource.outages_size(); ++i)
      if (!resource.outages(i).planned())
        all.emplace(resource.outages(i).begin_ms(), ServiceDown{resource.id(), until_recovery(resource, i)});
  }
  return all;
}

// The end of the gap in the record that this time is in or at the beginning of; otherwise the time itself.
std::int64_t recorded_again(std::int64_t at, const ipc::Availability& record) {
  for (const auto& gap : record.gaps())
    if (gap.begin_ms() <= at + kAdjacentMs && gap.end_ms() > at) return gap.end_ms();
  return at;
}

// Oldest first, with their outages and without their events.
std::vector<Incident> begin_incidents(const std::vector<TimelineEvent>& events,
                                      const ipc::Availability& record) {
  std::map<std::string, std::string> services;  // The outermost container of each resource.
  for (const auto& resource : record.resources())
    services[resource.id()] = resource.parent().empty() ? resource.id() : services[resource.parent()];
  struct LastOutage {
    std::size_t incident = 0;
    std::int64_t end = 0;
  };
  std::map<std::string, LastOutage> last_outages;  // By service.

  std::vector<Incident> list;
  std::size_t current = 0;
  for (const auto& [at, disturbance] : disturbances_in(events, record)) {
    const auto* down = std::get_if<ServiceDown>(&disturbance);
    const TimelineEvent* event = down == nullptr ? std::get<const TimelineEvent*>(disturbance) : nullptr;
    // The record keeps only the newest failures of a resource, so they may come long after its outage began.
    const auto outage = event != nullptr && event->what == What::kFailure
                            ? last_outages.find(services[event->resource])
                            : last_outages.end();
    if (outage != last_outages.end() && (outage->second.end == 0 || at < outage->second.end)) {
      current = outage->second.incident;
    } else if (list.empty() || at > list[current].last_disturbance + kQuietMs) {
      current = list.size();
      list.push_back({at});
    }
    Incident& incident = list[current];
    // What a loss of quorum has done to the services is recorded only when quorum returns.
    incident.last_until(event != nullptr && event->what == What::kQuorumLost ? recorded_again(at, record)
                                                                             : at);
    if (event != nullptr) {
      incident.disturb(*event);
    } else {
      incident.disturb(*down);
      last_outages[down->resource] = {current, down->outage.end_ms()};
    }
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

bool was_found_after_gap(const Outage& outage) {
  return outage.cause() == "found-stopped" && outage.unknown_ms() > 0;
}

std::string losses_text(const std::vector<std::string>& nodes) {
  constexpr std::size_t kMostNamed = 4;
  if (nodes.size() == 1) return nodes.front() + " was lost";
  const std::size_t listed = nodes.size() > kMostNamed ? kMostNamed - 1 : nodes.size() - 1;
  return fmt::format(
      "{} and {} were lost", fmt::join(std::span(nodes).first(listed), ", "),
      nodes.size() > kMostNamed ? fmt::format("{} more", nodes.size() - listed) : nodes.back());
}

std::string title_of(const Incident& incident) {
  std::string title;
  for (const std::string& headline : incident.headlines)
    title +=
        (title.empty() ? "" : ", and ") + (headline.empty() ? losses_text(incident.simply_lost) : headline);
  if (title.empty()) {
    const auto& [resource, outage] = incident.outages.front();
    title = resource + " was down" + (outage.cause() == "no-quorum" ? " because quorum was lost" : "");
  }
  // A service can fail by itself soon after a loss that it has survived.
  const auto failed =
      std::ranges::find(incident.outages, "failure", [](const auto& each) { return each.outage.cause(); });
  if (incident.headlines == std::vector<std::string>{""} && failed != incident.outages.end())
    title += fmt::format(", and {} failed", failed->resource);
  return title + (incident.during_roll ? ", during a roll" : "");
}

// `events` has the newest first.
bool is_roll_under_way(const std::vector<TimelineEvent>& events, std::int64_t at) {
  const auto last = std::ranges::find_if(events, [at](const TimelineEvent& each) {
    return (each.what == What::kRoll || each.what == What::kRollEnded) && each.at_ms <= at;
  });
  return last != events.end() && last->what == What::kRoll;
}

Json incident_json(const Incident& incident, const ipc::Availability& record) {
  Json events = Json::array(), outages = Json::array();
  for (const TimelineEvent* event : incident.events) events.push_back(event->json());
  for (const auto& [resource, outage] : incident.outages) {
    const bool after_quorum = incident.lost_quorum && was_found_after_gap(outage);
    outages.push_back({{"resource", resource},
                       {"begin", crm::in_seconds(outage.begin_ms())},
                       {"end", outage.end_ms() == 0 ? Json() : Json(crm::in_seconds(outage.end_ms()))},
                       {"down_seconds", crm::in_seconds(outage.down_ms())},
                       {"unknown_seconds", crm::in_seconds(outage.unknown_ms())},
                       {"text", crm::cause_text(outage) + (after_quorum ? " after the loss of quorum" : "")},
                       {"recovered_on", outage.recovered_on()}});
  }
  return {{"title", title_of(incident)},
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
  for (Incident& incident : list) incident.during_roll = is_roll_under_way(events, incident.begin);
  for (const std::string& node : unfenced)
    if (const auto newest =
            std::ranges::find_if(list, [&](const Incident& each) { return each.away.contains(node); });
        newest != list.end())
      newest->ongoing = true;
  // A node without quorum knows no more than that.
  if (!list.empty() && list.front().lost_quorum && record.recorder().empty()) list.front().ongoing = true;
  for (const TimelineEvent& event : std::views::reverse(events)) {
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
