#include "balancer/config/load.h"

#include <algorithm>

#include "balancer/config/front_ends.h"
#include "balancer/config/values.h"
#include "base/input/encoding.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

void require_server_limit(std::size_t servers) {
  if (servers > kMostServers) refuse_file("more than {} real servers; split the configuration", kMostServers);
}

// The kernel drops a packet from another host rather than translate it to a loopback address.
void deliver_fallback_locally(VirtualService& service, std::vector<std::string>& warnings) {
  if (!service.fallback) return;
  Destination& fallback = service.fallback->destination;
  const Method method = fallback.forwarding.method;
  if (!fallback.endpoint.address.loopback() || (method != Method::kNat && method != Method::kFullNat)) return;
  if (fallback.endpoint.port == service.id.endpoint.port || fallback.endpoint.port == 0) {
    fallback.forwarding = {};
    return;
  }
  warnings.push_back(
      fmt::format("the fallback {} of {} gets no client, because NAT cannot reach a loopback address; use "
                  "the service's own "
                  "port, or another address of the director",
                  to_string(fallback.endpoint), to_string(service.id)));
}

}  // namespace

void Loaded::tolerate(Mistake mistake, std::string_view consequence) {
  warnings.push_back(fmt::format("{}: {} ({})", mistake.place, mistake.text, consequence));
  mistakes.push_back(std::move(mistake));
}

Result<void> without_new_mistakes(const Loaded& running, const Loaded& next) {
  std::set<std::string_view> known;
  for (const Mistake& mistake : running.mistakes) known.insert(mistake.kind);
  for (const Mistake& mistake : next.mistakes) {
    if (!known.contains(mistake.kind))
      return fail(Errc::kInvalidConfig, "{}: {}", mistake.place, mistake.text);
  }
  return {};
}

void add_server(VirtualService& service, RealServer server) {
  require_server_limit(service.servers.size() + 1);
  service.servers.push_back(std::move(server));
}

void ServiceList::add(VirtualService service) {
  if (!ids_.insert(service.id).second) refuse("{} is defined twice; merge the two", to_string(service.id));
  std::set<Endpoint> seen;
  std::vector<RealServer> unique;
  for (RealServer& server : service.servers) {
    if (seen.insert(server.destination.endpoint).second) {
      unique.push_back(std::move(server));
    } else {
      loaded_.warnings.push_back(fmt::format("{}: {} is already a real server of {}; this entry is ignored",
                                             server.origin, to_string(server.destination.endpoint),
                                             to_string(service.id)));
    }
  }
  service.servers = std::move(unique);
  deliver_fallback_locally(service, loaded_.warnings);
  const auto by_nat = [](const RealServer& server) {
    return server.destination.forwarding.method == Method::kNat;
  };
  if (const auto nat = std::ranges::find_if(service.servers, by_nat);
      service.options.one_packet && nat != service.servers.end()) {
    loaded_.warnings.push_back(
        fmt::format("{}: with one-packet scheduling, NAT does not translate replies, so clients drop them; "
                    "use direct routing if {} is to answer",
                    nat->origin, to_string(service.id)));
  }
  require_server_limit(servers_ += std::max<std::size_t>(service.servers.size(), 1));
  loaded_.config.services.push_back(std::move(service));
}

// Every statement of ldirectord.cf is NAME=VALUE, and none of keepalived.conf is, so the first one decides.
Format detect_format(std::string_view text) {
  // If the text cannot be converted, the reader of either format says so.
  for (const std::string& line : lines_of(to_utf8(std::string(text), BadBytes::kTolerate).value_or(""))) {
    const std::string_view statement = trimmed(line);
    if (statement.empty() || statement.starts_with('#')) continue;
    if (std::string_view("!$@~").find(statement[0]) != std::string_view::npos) return Format::kKeepalived;
    const std::size_t name_end = std::min(statement.find_first_of(" \t="), statement.size());
    if (trimmed(statement.substr(name_end)).starts_with('=')) return Format::kLdirectord;
    const bool has_blocks = statement.starts_with("include") || text.find('{') != std::string_view::npos;
    return has_blocks ? Format::kKeepalived : Format::kLdirectord;
  }
  return Format::kLdirectord;
}

Result<Loaded> load_file(const std::string& path, const System& system) {
  const auto text = system.read_file(path);
  if (!text) return fail(text.error());
  // An editor or a copy that failed must not remove all services.
  if (trimmed(*text).empty()) {
    return fail(Errc::kInvalidConfig,
                "{}:1: the file is empty; restore it, or write a comment if it is to define nothing", path);
  }
  try {
    return detect_format(*text) == Format::kKeepalived ? read_keepalived(path, *text, system)
                                                       : read_ldirectord(path, *text, system);
  } catch (const Refusal& refusal) {
    return fail(Errc::kInvalidConfig, "{}", refusal.message);
  }
}

Result<Config> with_drains(Config config, const Parameters& parameters) {
  try {
    read_drains(parameters, config);
  } catch (const Refusal& refusal) {
    return fail(Errc::kInvalidArgument, "{}", refusal.message);
  }
  return config;
}

bool only_drains_differ(Parameters before, Parameters after) {
  if (before == after || !with_drains({}, before) || !with_drains({}, after)) return false;
  for (const char* name : {"drain", "evict"}) {
    before.erase(name);
    after.erase(name);
  }
  return before == after;
}

Result<Loaded> load_parameters(const Parameters& parameters, const System& system) {
  const auto file = parameters.find("configfile");
  Result<Loaded> loaded =
      file == parameters.end() || file->second.empty() ? Loaded{} : load_file(file->second, system);
  if (!loaded) return loaded;
  try {
    read_parameters(parameters, system, *loaded);
  } catch (const Refusal& refusal) {
    return fail(Errc::kInvalidArgument, "{}", refusal.message);
  }
  return loaded;
}

}  // namespace systole::balancer
