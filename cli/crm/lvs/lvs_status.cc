// `crm lvs status`: what the local directors report, completed from the CIB.
#include "cli/crm/lvs/lvs_status.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <nlohmann/json.hpp>

#include "admin/state/running.h"
#include "base/local_time.h"
#include "base/os/fd.h"
#include "cli/crm/lvs/lvs.h"

namespace systole::crm {
namespace {

using LvsJson = nlohmann::json;

std::string director_socket(const cli::Context& context, const std::string& id) {
  std::string directory = context.variable("SYSTOLE_LVS_DIR");
  const std::string run = context.variable("SYSTOLE_RUN_DIR");
  if (directory.empty()) directory = (run.empty() ? "/run/systole" : run) + "/lvs";
  return directory + "/" + id + ".sock";
}

// kNotFound if no director listens there.
Result<LvsJson> ask_director(const std::string& path, Seconds timeout) {
  sockaddr_un address{.sun_family = AF_UNIX};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const Fd fd(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const timeval patience{.tv_sec = timeout.count()};
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    ::setsockopt(fd.get(), SOL_SOCKET, option, &patience, sizeof patience);
  if (::connect(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return fail(errno == ENOENT || errno == ECONNREFUSED ? Errc::kNotFound : Errc::kIo,
                "Could not ask the director at {}: {}", path, std::strerror(errno));
  std::string text;
  std::array<char, 16 << 10> buffer{};
  for (ssize_t count = 0; (count = ::read(fd.get(), buffer.data(), buffer.size())) != 0;) {
    if (count < 0)
      return fail(Errc::kTimeout, "The director at {} did not answer within {} s", path, timeout.count());
    text.append(buffer.data(), static_cast<std::size_t>(count));
  }
  LvsJson status = LvsJson::parse(text, nullptr, false);
  if (!status.is_object() || status["version"] != 1 || !status["services"].is_array())
    return fail(Errc::kParse, "The director at {} sent a status that this version cannot read", path);
  return status["services"];
}

// The director's own format, with null for what only the director knows.
LvsJson configured_services(const balancer::Config& config) {
  LvsJson services = LvsJson::array();
  for (const auto& service : config.services) {
    LvsJson servers = LvsJson::array();
    for (const auto& server : service.servers) {
      const balancer::Endpoint& endpoint = server.destination.endpoint;
      const bool drained = std::ranges::any_of(config.drained, [&](const balancer::Endpoint& item) {
        return item.address == endpoint.address && (item.port == 0 || item.port == endpoint.port);
      });
      LvsJson entry{{"address", to_string(endpoint.address)},
                    {"port", endpoint.port},
                    {"method", to_string(server.destination.forwarding.method)},
                    {"configured_weight", server.destination.weight},
                    {"state", drained ? "drained" : "unknown"},
                    {"reason", ""}};
      for (const char* key : {"weight", "active_connections", "inactive_connections", "healthy", "checked"})
        entry[key] = nullptr;
      servers.push_back(std::move(entry));
    }
    services.push_back({{"service", to_string(service.id)},
                        {"scheduler", service.options.scheduler},
                        {"panic", nullptr},
                        {"servers", std::move(servers)}});
  }
  return services;
}

std::string cell_text(const LvsJson& value) {
  return value.is_null() ? "-" : value.is_string() ? value.get<std::string>() : value.dump();
}

std::string service_text(LvsJson& service, std::int64_t now) {
  constexpr std::string_view kRow = "    {:<21} {:<11} {:>7} {:>6} {:>8}  {}\n";
  std::string text = fmt::format(
      "  {} ({}){}\n", cell_text(service["service"]), cell_text(service["scheduler"]),
      service["panic"] == true ? " PANIC: too many checks fail, so failed servers stay in use" : "");
  text += fmt::format(kRow, "SERVER", "STATE", "WEIGHT", "ACTIVE", "INACTIVE", "LAST CHECK");
  for (LvsJson& server : service["servers"]) {
    const std::string address = cell_text(server["address"]);
    std::string check = cell_text(server["reason"]);
    if (server["checked"].is_number())
      check = fmt::format("{} {} s ago: {}", server["healthy"] == true ? "passed" : "failed",
                          std::max<std::int64_t>(0, now - server["checked"].get<std::int64_t>()), check);
    text += fmt::format(kRow,
                        (address.find(':') == std::string::npos ? address : "[" + address + "]") + ":" +
                            cell_text(server["port"]),
                        cell_text(server["state"]),
                        cell_text(server["weight"]) + "/" + cell_text(server["configured_weight"]),
                        cell_text(server["active_connections"]), cell_text(server["inactive_connections"]),
                        check.empty() ? "-" : check);
  }
  return text;
}

std::string director_text(LvsJson& status, std::int64_t now) {
  const auto nodes = status["nodes"].get<Words>();
  std::string text = cell_text(status["resource"]) + ": ";
  if (nodes.empty())
    text += status["live"] == true ? "running here, outside the cluster's control\n" : "stopped\n";
  else
    text += fmt::format("running on {}\n", fmt::join(nodes, ", "));
  if (status["live"] == false) text += fmt::format("  {}.\n", cell_text(status["note"]));
  if (!status["drained"].empty())
    text += fmt::format("  Drained: {}\n", fmt::join(status["drained"].get<Words>(), " "));
  for (LvsJson& service : status["services"]) text += service_text(service, now);
  return text;
}

}  // namespace

LvsJson director_status(const cli::Context& context, const DirectorResource& director,
                        const pengine::ClusterStatus& cluster, const DirectorAccess& access) {
  std::vector<std::string> nodes;
  for (const Place& place : places_of(cluster, director.id)) nodes.push_back(place.node);
  const auto live = ask_director(director_socket(context, director.id), access.timeout);
  LvsJson status{{"resource", director.id},
                 {"nodes", nodes},
                 {"drained", director.drained},
                 {"live", live.has_value()},
                 {"note", ""}};
  if (live) {
    status["services"] = *live;
    return status;
  }
  if (live.error().code != Errc::kNotFound)
    status["note"] = live.error().message;
  else if (nodes.empty())
    status["note"] = "The director is not running, so there are no weights, connections or check results";
  else
    status["note"] = fmt::format(
        "Its director does not run on this node. For weights, connections and check results, {} on {}",
        access.remedy, nodes[0]);
  const auto config = director.config(*access.system);
  status["services"] = config ? configured_services(*config) : LvsJson::array();
  return status;
}

bool run_lvs_status(Shell& shell, const Invocation& call) {
  Words ids;
  bool json = false;
  for (const std::string& word : call.args) {
    if (word == "--output-as=json" || word == "--json")
      json = true;
    else if (!word.starts_with('-'))
      ids.push_back(word);
    else if (word != "--output-as=text")
      return shell.usage(call);
  }
  const auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  const auto directors = director_resources(Configuration(document->root()), ids);
  if (!directors) return shell.error(directors.error());
  const WallTime now = shell.context().now();
  const auto cluster = pengine::cluster_status(*document, local_time(now));
  LvsJson all = LvsJson::array();
  for (const DirectorResource& director : *directors)
    all.push_back(director_status(shell.context(), director, cluster));
  if (json)
    shell.out(LvsJson{{"directors", all}}.dump(2, ' ', false, LvsJson::error_handler_t::replace) + "\n");
  else if (all.empty())
    shell.out("No resource of ocf:systole:LVS or ocf:systole:ldirectord is configured\n");
  else
    for (LvsJson& status : all) shell.out(director_text(status, epoch_seconds(now)));
  return true;
}

}  // namespace systole::crm
