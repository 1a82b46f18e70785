#include "cli/crm/lvs/lvs.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "admin/language/xml.h"
#include "balancer/config/load.h"
#include "base/text.h"
#include "cli/crm/commands/attribute_commands.h"

namespace systole::crm {
namespace {

using balancer::Endpoint;

bool is_director(const Configuration& configuration, pugi::xml_node primitive) {
  if (const auto id = attr(primitive, "template"); !id.empty()) primitive = configuration.find(id);
  const auto type = attr(primitive, "type");
  return attr(primitive, "provider") == "systole" && (type == "LVS" || type == "ldirectord");
}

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

bool change_drained(Shell& shell, const Invocation& call, bool drain) {
  if (call.args.empty()) return shell.usage(call);
  const auto server = balancer::parse_endpoint(call.args[0]);
  if (!server)
    return shell.error(
        fmt::format("Invalid server \"{}\"; write 10.0.0.2, 10.0.0.2:80 or [2001:db8::2]:80", call.args[0]));
  std::vector<std::string> lines;
  const bool changed = shell.change([&](Configuration& configuration) -> Result<void> {
    lines.clear();
    auto directors = director_resources(configuration, Words(call.args.begin() + 1, call.args.end()));
    if (!directors) return fail(directors.error());
    for (DirectorResource& director : *directors) {
      const auto line = drain ? drain_in(director, *server) : undrain_in(director, *server);
      if (!line) return fail(line.error());
      if (line->empty()) continue;
      store_drained(configuration, director);
      lines.push_back(*line);
    }
    if (lines.empty() && drain)
      return fail(Errc::kNotFound,
                  "No load balancer resource has the real server {}; `crm lvs status` lists them",
                  call.args[0]);
    if (lines.empty()) lines.push_back(call.args[0] + " is not drained");
    return {};
  });
  if (!changed) return false;
  for (const std::string& line : lines) shell.info(line);
  return shell.settle();
}

constexpr Command kLvsCommands[] = {
    {.name = "status",
     .usage = "[<resource> ...] [--output-as=text|json]",
     .brief = "each real server's weight, connections and last check",
     .help = "Weights, connections and check results are known only on the node that runs the director.\n"
             "Other nodes show where it runs, its servers, and which of them are drained.",
     .run = run_lvs_status,
     .args = {Arg::kResource}},
    {.name = "drain",
     .usage = "<address>[:<port>] [<resource> ...]",
     .brief = "send no new connections to a real server",
     .help = "Sets its weight to 0 in the named resources, or in all that have it. Open connections go on.\n"
             "The setting is in the CIB, so it survives a reload and a failover.\n"
             "  drain 10.0.0.2          on all ports\n  drain 10.0.0.2:80 web   in one service",
     .run = [](Shell& shell, const Invocation& call) { return change_drained(shell, call, true); },
     .args = {Arg::kNone, Arg::kResource}},
    {.name = "undrain",
     .usage = "<address>[:<port>] [<resource> ...]",
     .brief = "give a drained server its weight back",
     .help = "The server gets connections again if its checks pass.",
     .run = [](Shell& shell, const Invocation& call) { return change_drained(shell, call, false); },
     .args = {Arg::kNone, Arg::kResource}},
};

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

const Level& lvs_level() {
  static constexpr Level kLvsLevel{"lvs", "the load balancer's real servers",
                                   "Works on resources of ocf:systole:LVS and ocf:systole:ldirectord.",
                                   kLvsCommands};
  return kLvsLevel;
}

}  // namespace systole::crm
