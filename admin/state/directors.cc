#include "admin/state/directors.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <cstring>
#include <filesystem>
#include "admin/edit/attribute_sets.h"
#include "admin/language/xml.h"
#include "admin/state/running.h"
#include "balancer/config/load.h"
#include "base/os/fd.h"
#include "base/text.h"

namespace systole::crm {
namespace {

using LvsJson = nlohmann::json;

bool is_director(const Configuration& configuration, pugi::xml_node primitive) {
  if (const auto id = attr(primitive, "template"); !id.empty()) primitive = configuration.find(id);
  const auto type = attr(primitive, "type");
  return attr(primitive, "provider") == "systole" && (type == "LVS" || type == "ldirectord");
}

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

}  // namespace

Result<balancer::Config> DirectorResource::config(const balancer::System& system) const {
  balancer::Parameters parameters;
  for (const pugi::xml_node set : primitive.children("instance_attributes"))
    for (const pugi::xml_node pair : set.children("nvpair"))
      parameters.emplace(attr(pair, "name"), attr(pair, "value"));
  // Reading a pipe or a device might never end.
  std::error_code ignored;
  if (const auto file = parameters.find("configfile");
      file != parameters.end() && std::filesystem::is_other(file->second, ignored))
    return fail(Errc::kInvalidConfig, "{} is not a regular file", file->second);
  auto loaded = balancer::load_parameters(parameters, system);
  if (!loaded) return fail(loaded.error());
  return std::move(loaded->config);
}

Result<std::vector<DirectorResource>> director_resources(const Configuration& configuration,
                                                         const Words& ids) {
  std::vector<DirectorResource> found;
  walk(configuration.section("resources"), [&](pugi::xml_node node) {
    const std::string id(attr(node, "id"));
    if (name_of(node) == "primitive" && is_director(configuration, node) &&
        (ids.empty() || std::ranges::count(ids, id) > 0))
      found.push_back(
          {node, id, split(read_attribute(node, "instance_attributes", "drain").value_or(""), ", \t\n")});
  });
  for (const std::string& id : ids)
    if (std::ranges::count(found, id, &DirectorResource::id) == 0)
      return fail(Errc::kNotFound, "{} is not a resource of ocf:systole:LVS or ocf:systole:ldirectord", id);
  return found;
}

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

}  // namespace systole::crm
