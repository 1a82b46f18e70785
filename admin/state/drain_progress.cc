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

}  // namespace

void DrainProgress::add(const DirectorReports& reports, const balancer::Endpoint& server, bool evicted) {
  const auto services = working_directors(reports);
  answered |= !services.empty();
  const bool all_located = !services.empty() && std::ranges::all_of(services, [](const auto& directors) {
    return directors[0].has_address();
  });
  for (const DirectorReport& report : reports) {
    if (!report.status && !all_located)
      unknown.push_back(fmt::format("{}: {}", report.node, report.status.error().message));
  }
  for (const std::vector<ServiceReport>& directors : services) {
    for (const auto& [director, service] : directors) {
      for (const nlohmann::json& entry : (*service)["servers"]) {
        if (!is_named(server, entry)) continue;
        const nlohmann::json state = entry.value("state", nlohmann::json());
        // A drain does not act on a fallback, which may be the same host.
        const bool takes_clients = state == "fallback" ? count_in(entry, "weight") > 0
                                                       : state != "drained" && state != "maintenance";
        const bool applied = !takes_clients && (!evicted || entry.value("evicted", nlohmann::json()) == true);
        if (!applied && std::ranges::count(pending, director->node) == 0) pending.push_back(director->node);
        found = true;
        // A director of the previous release reports only the active ones.
        connections += std::max(count_in(entry, "open_connections"), count_in(entry, "active_connections"));
        persistent_clients += evicted ? 0 : count_in(entry, "persistent_clients");
      }
    }
  }
}

}  // namespace systole::crm
