// Drains a real server of the load balancer or ends that, and reloads directors.
#include <fmt/ranges.h>
#include "admin/operations/operations.h"
#include "admin/state/directors.h"
#include "admin/state/drain_progress.h"
#include "base/text.h"

namespace systole::crm {
namespace {

using balancer::Endpoint;

// An empty value is deleted, unless a shared set or a template would then give another.
Result<void> store_parameter(Workspace& workspace, const DirectorResource& director, const char* name,
                             const std::string& value, Change& change) {
  const auto sources = sources_of({director.primitive, "instance_attributes", name});
  const bool all_own = std::ranges::all_of(
      sources, [&](const Source& source) { return source.set.parent() == director.primitive; });
  return set_value({.owner = director.id,
                    .name = name,
                    .value = value.empty() && all_own ? std::nullopt : std::optional(value)},
                   local_time(workspace.context().now()), change)
      .transform([](const auto&) {});
}

void warn_of_refusals(const balancer::Config& config, const DirectorResource& director,
                      const Endpoint& drained, Change& change) {
  const auto serves = [&](const balancer::RealServer& server) {
    return server.destination.weight > 0 && !director.drains(server.destination.endpoint);
  };
  for (const balancer::VirtualService& service : config.services) {
    if (!has_real_server(service, drained)) continue;
    const auto warn = [&](std::string_view text) {
      change.notes.push_back({Note::Severity::kWarning, Note::Kind::kConsequence, director.id,
                              fmt::format("{} {}", to_string(service.id), text)});
    };
    if (!service.fallback && std::ranges::none_of(service.servers, serves))
      warn("has no other real server and no fallback, so it refuses new clients");
    if (service.options.scheduler == "dh")
      warn(
          "changes from dh to lblc and back, and refuses new connections for an instant each time; prefer "
          "lblc");
  }
}

// A director keeps a server that is no longer configured until it has reloaded, and the connections have
// ended.
bool has_server(Workspace& workspace, const DirectorResource& director, const Endpoint& server) {
  if (director.may_have(server)) return true;
  if (!workspace.live()) return false;
  const auto survey = survey_directors(workspace, {director.id});
  return survey && reports_server(survey->reports.at(director.id), server);
}

// Each returns a line for the user, or nothing if it has nothing to do with the resource.
Result<std::string> drain_in(DirectorResource& director, const Endpoint& server, bool now, Change& change) {
  const auto config = director.config();
  const std::string name = pattern_text(server);
  if (now ? director.evicts(server) : director.drains(server))
    return fmt::format("{} is already drained in {}", name, director.id);
  // An evicted server is in both lists.
  if (!director.drains(server)) director.drained.push_back(name);
  if (now) director.evicted.push_back(name);
  if (config) warn_of_refusals(*config, director, server, change);
  return fmt::format("Draining {} in {}{}", name, director.id,
                     config ? "" : " (its list of servers cannot be read on this node)");
}

Result<std::string> undrain_in(DirectorResource& director, const Endpoint& server) {
  const auto is_covered = [&](const std::string& item) {
    const auto drained = balancer::parse_endpoint(item);
    return drained && covers(server, *drained);
  };
  const auto removed =
      std::erase_if(director.drained, is_covered) + std::erase_if(director.evicted, is_covered);
  if (director.drains(server))
    return fail(Errc::kInvalidArgument, "All ports of {0} are drained in {1}; use `crm lvs undrain {0}`",
                to_string(server.address), director.id);
  return removed == 0 ? "" : fmt::format("{} is no longer drained in {}", pattern_text(server), director.id);
}

}  // namespace

Result<void> add(Workspace& workspace, const Drain& request, Change& change) {
  const auto server = balancer::parse_endpoint(request.server);
  if (!server)
    return fail(Errc::kParse, "Invalid server \"{}\"; write 10.0.0.2, 10.0.0.2:80 or [2001:db8::2]:80",
                request.server);
  Configuration configuration = change.configuration();
  auto directors = director_resources(configuration, request.directors);
  if (!directors) return fail(directors.error());
  bool found = false;
  for (DirectorResource& director : *directors) {
    if (request.on && !has_server(workspace, director, *server)) continue;
    const auto line =
        request.on ? drain_in(director, *server, request.now, change) : undrain_in(director, *server);
    if (!line) return fail(line.error());
    if (line->empty()) continue;
    auto stored = store_parameter(workspace, director, "drain", join(director.drained, " "), change);
    if (stored) stored = store_parameter(workspace, director, "evict", join(director.evicted, " "), change);
    if (!stored) return stored;
    change.tell(*line);
    found = true;
  }
  if (found) return {};
  const std::string unknown = fmt::format(
      "No load balancer resource has the real server {}; `crm lvs status` lists them", request.server);
  if (request.on) return fail(Errc::kNotFound, "{}", unknown);
  change.tell(request.server + " is not drained");
  if (std::ranges::none_of(*directors, [&](const DirectorResource& each) { return each.may_have(*server); }))
    change.notes.push_back({Note::Severity::kWarning, Note::Kind::kConsequence, "", unknown});
  return {};
}

Result<void> add(Workspace& workspace, const ReloadDirectors& request, Change& change) {
  Configuration configuration = change.configuration();
  const auto directors = director_resources(configuration, request.directors);
  if (!directors) return fail(directors.error());
  bool found = false;
  for (const DirectorResource& director : *directors) {
    if (director.parameter("configfile").empty()) {
      if (request.directors.empty()) continue;
      return fail(Errc::kInvalidArgument,
                  "{} has no configfile; a change of its parameters applies by itself", director.id);
    }
    const std::uint32_t revision = number_from<std::uint32_t>(director.parameter("revision")).value_or(0);
    if (auto stored = store_parameter(workspace, director, "revision", std::to_string(revision + 1), change);
        !stored)
      return stored;
    found = true;
  }
  if (!found) return fail(Errc::kNotFound, "No load balancer resource has a configfile");
  return {};
}

}  // namespace systole::crm
