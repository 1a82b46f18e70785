#include "balancer/config/model.h"

#include <fmt/format.h>

#include <algorithm>

namespace systole::balancer {
namespace {

std::string service_rule(const ServiceId& id) {
  if (id.protocol == Protocol::kMark)
    return fmt::format("-f {}{}", id.mark, id.family() == Family::kIpv6 ? " -6" : "");
  const char* option = id.protocol == Protocol::kTcp   ? "-t"
                       : id.protocol == Protocol::kUdp ? "-u"
                                                       : "--sctp-service";
  return fmt::format("{} {}", option, to_string(id.endpoint));
}

std::string scheduler_flags_rule(const ServiceOptions& options) {
  const bool hashing = options.scheduler == "sh" || options.scheduler == "mh";
  std::vector<std::string> names;
  if (options.scheduler_flags & kSchedulerFlag1)
    names.push_back(hashing ? options.scheduler + "-fallback" : "flag-1");
  if (options.scheduler_flags & kSchedulerFlag2)
    names.push_back(hashing ? options.scheduler + "-port" : "flag-2");
  if (options.scheduler_flags & kSchedulerFlag3) names.emplace_back("flag-3");
  return names.empty() ? "" : fmt::format(" -b {}", fmt::join(names, ","));
}

std::string options_rule(const ServiceOptions& options) {
  std::string rule = "-s " + options.scheduler;
  if (options.persistence > 0) {
    rule += fmt::format(" -p {}", options.persistence);
    if (const auto& mask = options.netmask) {
      rule += " -M " + (mask->family == Family::kIpv4 ? to_string(*mask)
                                                      : std::to_string(prefix_of(*mask).value_or(0)));
    }
  }
  if (!options.persistence_engine.empty()) rule += " --pe " + options.persistence_engine;
  if (options.one_packet) rule += " -o";
  return rule + scheduler_flags_rule(options);
}

std::string tunnel_rule(const Forwarding& forwarding) {
  if (forwarding.method != Method::kTunnel) return "";
  if (forwarding.tunnel_type == TunnelType::kIpip) return " --tun-type ipip";
  std::string rule = forwarding.tunnel_type == TunnelType::kGre
                         ? " --tun-type gre"
                         : fmt::format(" --tun-type gue --tun-port {}", forwarding.tunnel_port);
  if (forwarding.tunnel_checksum == TunnelChecksum::kNone) return rule + " --tun-nocsum";
  return rule + (forwarding.tunnel_checksum == TunnelChecksum::kChecksum ? " --tun-csum" : " --tun-remcsum");
}

std::string destination_rule(const Destination& destination) {
  const Method method = destination.forwarding.method;
  const char* option = method == Method::kDirect ? "-g" : method == Method::kTunnel ? "-i" : "-m";
  return fmt::format("-r {} {} -w {}{}", to_string(destination.endpoint), option, destination.weight,
                     tunnel_rule(destination.forwarding));
}

}  // namespace

const char* to_string(Protocol protocol) {
  constexpr std::array kNames{"tcp", "udp", "sctp", "fwm"};
  return kNames.at(static_cast<std::size_t>(protocol));
}

const char* to_string(Method method) {
  constexpr std::array kNames{"dr", "nat", "tun", "fullnat"};
  return kNames.at(static_cast<std::size_t>(method));
}

std::string to_string(const ServiceId& id) {
  if (id.protocol != Protocol::kMark)
    return fmt::format("{} {}", to_string(id.protocol), to_string(id.endpoint));
  return fmt::format("fwm {}{}", id.mark, id.family() == Family::kIpv6 ? " (IPv6)" : "");
}

void pass_over_idle_servers(TableService& service) {
  const auto is_idle = [](const auto& entry) { return entry.second.weight == 0; };
  if (std::ranges::none_of(service.destinations, is_idle)) return;
  ServiceOptions& options = service.options;
  if (options.scheduler == "sh" || options.scheduler == "mh") options.scheduler_flags |= kSchedulerFlag1;
  // dh has no such flag. lblc also keeps each destination address on one server.
  if (options.scheduler == "dh") options.scheduler = "lblc";
}

TableContents healthy_table(const Config& config) {
  TableContents table;
  for (const VirtualService& service : config.services) {
    TableService& entry = table[service.id];
    entry.options = service.options;
    for (const RealServer& server : service.servers)
      entry.destinations[server.destination.endpoint] = server.destination;
    pass_over_idle_servers(entry);
  }
  return table;
}

std::string to_ipvsadm_rules(const TableContents& table) {
  std::string rules;
  for (const auto& [id, service] : table) {
    const std::string name = service_rule(id);
    rules += fmt::format("-A {} {}\n", name, options_rule(service.options));
    for (const auto& [endpoint, destination] : service.destinations) {
      rules += fmt::format("-a {} {}\n", name, destination_rule(destination));
    }
  }
  return rules;
}

}  // namespace systole::balancer
