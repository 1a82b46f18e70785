#include "admin/state/drain_progress.h"

#include <algorithm>

namespace systole::crm {
namespace {

std::int64_t count_in(const nlohmann::json& server, const char* name) {
  const auto found = server.find(name);
  return found != server.end() && found->is_number() ? found->get<std::int64_t>() : 0;
}

bool is_named(const balancer::Endpoint& pattern, const nlohmann::json& server) {
  const auto address = balancer::parse_address(server["address"].get<std::string>());
  return address && covers(pattern, {*address, server["port"].get<std::uint16_t>()});
}

// "NODE: why", for each director that gave no report and may be the active one.
std::vector<std::string> silent_directors(const DirectorReports& reports) {
  const auto services = working_directors(reports);
  const bool all_located = !services.empty() && std::ranges::all_of(services, [](const auto& directors) {
    return directors[0].has_address();
  });
  std::vector<std::string> silent;
  for (const DirectorReport& report : reports) {
    if (!report.status && !all_located)
      silent.push_back(fmt::format("{}: {}", report.node, report.status.error().message));
  }
  return silent;
}

bool is_real_server(const balancer::Endpoint& pattern, const nlohmann::json& server) {
  return is_named(pattern, server) && server.value("state", nlohmann::json()) != "fallback";
}

// Empty if there is none.
std::string obstacle_of(const nlohmann::json& server, bool checked_again) {
  const auto field = [&](const char* name) { return server.value(name, nlohmann::json()); };
  const nlohmann::json state = field("state"), reason = field("reason");
  if (state == "drained") return "is still drained";
  if (state == "unknown") return "has not been checked yet";
  if (state != "up" || field("healthy") == false)
    return fmt::format("is down ({})", reason.is_string() ? reason.get<std::string>() : "no reason is known");
  if (!field("checked").is_null() && !checked_again) return "awaits its next check";
  return count_in(server, "weight") == 0 && count_in(server, "configured_weight") > 0 ? "has weight 0" : "";
}

}  // namespace

bool reports_server(const DirectorReports& reports, const balancer::Endpoint& server) {
  for (const std::vector<ServiceReport>& directors : working_directors(reports)) {
    for (const ServiceReport& report : directors) {
      if (std::ranges::any_of((*report.service)["servers"],
                              [&](const nlohmann::json& entry) { return is_real_server(server, entry); }))
        return true;
    }
  }
  return false;
}

std::vector<std::string> ReturnWatch::obstacles(const DirectorReports& reports) {
  std::vector<std::string> found = silent_directors(reports);
  for (const std::vector<ServiceReport>& directors : working_directors(reports)) {
    for (const auto& [director, service] : directors) {
      for (const nlohmann::json& entry : (*service)["servers"]) {
        if (!is_real_server(server_, entry)) continue;
        const std::string place =
            fmt::format("in {} on {}", service->value("service", std::string()), director->node);
        const nlohmann::json checked = entry.value("checked", nlohmann::json());
        const auto first = first_checks_.try_emplace(place + " " + entry["port"].dump(), checked).first;
        if (const std::string obstacle = obstacle_of(entry, first->second != checked); !obstacle.empty())
          found.push_back(fmt::format("{} it {}", place, obstacle));
      }
    }
  }
  return found;
}

void DrainProgress::add(const DirectorReports& reports, const balancer::Endpoint& server, bool evicted) {
  const auto services = working_directors(reports);
  answered |= !services.empty();
  std::ranges::copy(silent_directors(reports), std::back_inserter(unknown));
  for (const std::vector<ServiceReport>& directors : services) {
    for (const ServiceReport& report : directors) {
      const auto& [director, service] = report;
      for (const nlohmann::json& entry : (*service)["servers"]) {
        if (!is_named(server, entry)) continue;
        const nlohmann::json state = entry.value("state", nlohmann::json());
        // A drain does not act on a fallback, which may be the same host.
        // A removed server keeps its weight until those that replace it have been checked.
        const bool by_weight =
            state == "fallback" ||
            (state == "drained" && service->value("has_address", nlohmann::json()) != false);
        const bool takes_clients =
            by_weight ? count_in(entry, "weight") > 0 : state != "drained" && state != "maintenance";
        const bool applied = !takes_clients && (!evicted || entry.value("evicted", nlohmann::json()) == true);
        if (!applied && std::ranges::count(pending, director->node) == 0) pending.push_back(director->node);
        found = true;
        connections += count_in(entry, "open_connections");
        has_udp_flows |= count_in(entry, "open_connections") > 0 && report.is_udp();
        persistent_clients += evicted ? 0 : count_in(entry, "persistent_clients");
      }
    }
  }
}

}  // namespace systole::crm
