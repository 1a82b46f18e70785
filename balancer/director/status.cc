// The director's status as JSON.
#include <nlohmann/json.hpp>

#include "balancer/director/director.h"

namespace systole::balancer {
namespace {

using Json = nlohmann::json;

Json destination_status(const ServiceId& id, const Destination& destination,
                        const std::optional<TableService>& written, std::map<Endpoint, Traffic>& traffic) {
  const Endpoint& endpoint = destination.endpoint;
  const bool present = written && written->destinations.contains(endpoint);
  return {{"address", to_string(endpoint.address)},
          {"port", endpoint.port},
          {"method", to_string(destination.forwarding.method)},
          {"configured_weight", destination.weight},
          {"weight", present ? written->destinations.at(endpoint).weight : 0},
          {"active_connections", traffic[endpoint].active},
          {"inactive_connections", traffic[endpoint].inactive},
          {"open_connections", open_connections(id, traffic[endpoint])},
          {"evicted", true},
          {"persistent_clients", traffic[endpoint].persistent},
          {"state", "fallback"},
          {"healthy", nullptr},
          {"reason", ""},
          {"checked", nullptr}};
}

const char* state_name(const ServerState& state) {
  if (state.in_maintenance) return "maintenance";
  if (state.drained) return "drained";
  if (!state.known) return "unknown";
  return state.up ? "up" : "down";
}

// A failed check is shown rather than a passed one.
void add_health(const ServerState& state, Json& server) {
  server["state"] = state_name(state);
  server["evicted"] = state.evicted;
  server["reason"] = state.reason;
  for (const CheckHistory* check : state.checks) {
    if (!check->last) continue;
    server["healthy"] = check->last->healthy;
    server["checked"] = epoch_seconds(check->checked);
    if (!state.in_maintenance) server["reason"] = check->last->reason;
    if (!check->last->healthy) return;
  }
}

}  // namespace

std::string Director::status(const Process& process) {
  flush();
  Json services = Json::array();
  for (const auto& [id, managed] : services_) {
    const VirtualService& service = managed.pool.service();
    auto traffic = table_.traffic(id).value_or(std::map<Endpoint, Traffic>());
    // The kernel keeps its templates after persistence is switched off, but follows them no longer.
    if (service.options.persistence == 0)
      for (auto& [server, counts] : traffic) counts.persistent = 0;
    Json servers = Json::array();
    for (std::size_t i = 0; i < service.servers.size(); ++i) {
      servers.push_back(destination_status(id, service.servers[i].destination, managed.written, traffic));
      add_health(managed.pool.states()[i], servers.back());
      // Until it has left the table, any of its inactive connections may be a UDP flow.
      if (managed.pool.states()[i].evicted && managed.pool.evicts_when_idle()) {
        const Traffic& counts = traffic[service.servers[i].destination.endpoint];
        servers.back()["open_connections"] = counts.active + counts.inactive;
      }
    }
    if (service.fallback)
      servers.push_back(destination_status(id, service.fallback->destination, managed.written, traffic));
    for (const LeavingServer& server : managed.pool.leaving()) {
      if (service.fallback && service.fallback->destination.endpoint == server.destination.endpoint) continue;
      servers.push_back(destination_status(id, server.destination, managed.written, traffic));
      servers.back()["state"] = "drained";
      servers.back()["reason"] =
          "it was removed from the configuration, and leaves when its connections have ended";
    }
    const Role role = managed.pool.role();
    services.push_back({{"service", to_string(id)},
                        {"protocol", to_string(id.protocol)},
                        {"has_address", role == Role::kUnknown ? Json() : Json(role == Role::kActive)},
                        {"scheduler", service.options.scheduler},
                        {"panic", managed.pool.in_panic()},
                        {"servers", std::move(servers)}});
  }
  const Json status{{"version", 1},
                    {"name", process.name},
                    {"pid", process.pid},
                    {"revision", process.revision},
                    {"refused", process.refused},
                    {"digest", process.digest},
                    {"services", std::move(services)}};
  return status.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace systole::balancer
