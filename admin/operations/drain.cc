// Drains a real server of the load balancer, or ends that.
#include <fmt/ranges.h>
#include "admin/edit/attribute_sets.h"
#include "admin/operations/operations.h"
#include "admin/state/directors.h"

namespace systole::crm {
namespace {

using balancer::Endpoint;

// Port 0 stands for all ports.
bool covers_server(const Endpoint& pattern, const Endpoint& server) {
  return pattern.address == server.address && (pattern.port == 0 || pattern.port == server.port);
}

bool has_real_server(const balancer::Config& config, const Endpoint& wanted) {
  for (const auto& service : config.services)
    for (const auto& server : service.servers)
      if (covers_server(wanted, server.destination.endpoint)) return true;
  return false;
}

bool is_drained(const DirectorResource& director, const Endpoint& server) {
  return std::ranges::any_of(director.drained, [&](const std::string& item) {
    const auto pattern = balancer::parse_endpoint(item);
    return pattern && covers_server(*pattern, server);
  });
}

void store_drained(Configuration& configuration, const DirectorResource& director) {
  if (director.drained.empty())
    delete_attribute(director.primitive, "instance_attributes", "drain");
  else
    set_resource_attribute(configuration, director.primitive, "instance_attributes", "drain",
                           fmt::format("{}", fmt::join(director.drained, " ")));
}

std::string server_name(const Endpoint& server) {
  return server.port == 0 ? to_string(server.address) : to_string(server);
}

// Each returns a line for the user, or nothing if the resource has no such server.
Result<std::string> drain_in(DirectorResource& director, const Endpoint& server) {
  const auto config = director.config();
  if (config && !has_real_server(*config, server)) return "";
  const std::string name = server_name(server);
  if (is_drained(director, server)) return fmt::format("{} is already drained in {}", name, director.id);
  director.drained.push_back(name);
  return fmt::format("Draining {} in {}{}", name, director.id,
                     config ? "" : " (its list of servers cannot be read on this node)");
}

Result<std::string> undrain_in(DirectorResource& director, const Endpoint& server) {
  const auto removed = std::erase_if(director.drained, [&](const std::string& item) {
    const auto drained = balancer::parse_endpoint(item);
    return drained && covers_server(server, *drained);
  });
  if (is_drained(director, server))
    return fail(Errc::kInvalidArgument, "All ports of {0} are drained in {1}; use `crm lvs undrain {0}`",
                to_string(server.address), director.id);
  return removed == 0 ? "" : fmt::format("{} is no longer drained in {}", server_name(server), director.id);
}

}  // namespace

Result<void> add(Workspace&, const Drain& request, Change& change) {
  const auto server = balancer::parse_endpoint(request.server);
  if (!server)
    return fail(Errc::kParse, "Invalid server \"{}\"; write 10.0.0.2, 10.0.0.2:80 or [2001:db8::2]:80",
                request.server);
  Configuration configuration = change.configuration();
  auto directors = director_resources(configuration, request.directors);
  if (!directors) return fail(directors.error());
  bool found = false;
  for (DirectorResource& director : *directors) {
    const auto line = request.on ? drain_in(director, *server) : undrain_in(director, *server);
    if (!line) return fail(line.error());
    if (line->empty()) continue;
    store_drained(configuration, director);
    change.tell(*line);
    found = true;
  }
  if (!found && request.on)
    return fail(Errc::kNotFound,
                "No load balancer resource has the real server {}; `crm lvs status` lists them",
                request.server);
  if (!found) change.tell(request.server + " is not drained");
  return {};
}

}  // namespace systole::crm
