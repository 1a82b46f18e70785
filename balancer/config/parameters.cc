// The meaning of a resource's parameters, which parameter_table.cc lists.
#include <algorithm>

#include "balancer/config/front_ends.h"
#include "balancer/config/parameter_table.h"
#include "balancer/config/values.h"
#include "base/text.h"
#include "cib/document/values.h"

namespace systole::balancer {
namespace {

Milliseconds read_duration(std::string_view text) {
  const auto duration = cib::parse_duration(text);
  if (!duration || *duration > Seconds(kLongestSeconds))
    refuse("invalid duration {}; write it like 30s or 5min", shown(text));
  return *duration;
}

Milliseconds read_positive_duration(std::string_view text) {
  if (read_duration(text).count() == 0) refuse("the duration must be more than 0");
  return read_duration(text);
}

std::uint32_t read_whole_seconds(std::string_view text) {
  return static_cast<std::uint32_t>(std::chrono::ceil<Seconds>(read_duration(text)).count());
}

std::vector<std::string> list_items(std::string_view text) { return split(text, " ,\t\r\n"); }

std::vector<Network> read_networks(std::string_view text) {
  std::vector<Network> networks;
  for (const std::string& item : list_items(text)) {
    const auto network = parse_network(item);
    if (!network) refuse("invalid network {}; write it like 10.0.0.0/24 or 10.0.0.1", shown(item));
    networks.push_back(*network);
  }
  return networks;
}

std::vector<Endpoint> read_drained(std::string_view text) {
  std::vector<Endpoint> endpoints;
  for (const std::string& item : list_items(text)) {
    const auto endpoint = parse_endpoint(item);
    if (!endpoint) refuse("invalid server {}; write ADDRESS or ADDRESS:PORT", shown(item));
    endpoints.push_back(*endpoint);
  }
  return endpoints;
}

std::map<std::string, std::string> read_sysctls(std::string_view text) {
  std::map<std::string, std::string> sysctls;
  for (const std::string& item : command_words(text)) {
    const std::size_t equals = item.find('=');
    if (equals == std::string::npos || !item.starts_with("net.") || item.find('/') < equals ||
        item.find("..") < equals) {
      refuse("invalid setting {}; write it like net.ipv4.vs.sloppy_tcp=1", shown(item));
    }
    sysctls[item.substr(0, equals)] = item.substr(equals + 1);
  }
  return sysctls;
}

void set_server_option(Destination& destination, std::string_view name, std::string_view value) {
  Forwarding& forwarding = destination.forwarding;
  read_choice(name, "weight method upper lower tunnel_type tunnel_port tunnel_checksum");
  const std::string option = lower_case(name);
  if (option == "weight") destination.weight = read_number<std::int32_t>(value, 0, kLargestInt);
  if (option == "upper") destination.upper_threshold = read_number<std::uint32_t>(value, 0, kLargestInt);
  if (option == "lower") destination.lower_threshold = read_number<std::uint32_t>(value, 0, kLargestInt);
  if (option == "method") forwarding.method = static_cast<Method>(read_choice(value, "dr nat tun fullnat"));
  if (option == "tunnel_type")
    forwarding.tunnel_type = static_cast<TunnelType>(read_choice(value, "ipip gue gre"));
  if (option == "tunnel_port") forwarding.tunnel_port = read_number<std::uint16_t>(value, 1, 65535);
  if (option == "tunnel_checksum") {
    forwarding.tunnel_checksum = static_cast<TunnelChecksum>(read_choice(value, "nocsum csum remcsum"));
  }
}

class ParameterReader {
 public:
  ParameterReader(const Parameters& parameters, const System& system) : system_(system) {
    std::vector<std::string_view> names;
    for (const Parameter& parameter : parameter_table()) {
      names.push_back(parameter.name);
      values_[std::string(parameter.name)] = parameter.default_value;
    }
    for (const auto& [name, value] : parameters) {
      if (!values_.contains(name)) refuse("unknown parameter {}{}", shown(name), suggestion(name, names));
      if (value.empty() || values_[name] == value) continue;
      values_[name] = value;
      given_.insert(name);
    }
  }

  void read_into(Loaded& loaded) {
    const bool has_service = given("ip") || given("fwmark");
    for (const Parameter& parameter : parameter_table()) {
      if (parameter.with_file || !given(parameter.name)) continue;
      if (given("configfile"))
        refuse("parameter {} cannot be combined with configfile; remove one", parameter.name);
      if (!has_service) refuse("parameter {} needs a virtual service; set ip or fwmark", parameter.name);
    }
    if (!has_service && !given("configfile") && !given("sync_interface")) {
      refuse("the resource has no virtual service; set ip, port and real_servers, or configfile");
    }
    if (has_service) {
      read_service();
      ServiceList(loaded).add(std::move(service_));
    }
    read_common(loaded.config);
  }

 private:
  bool given(std::string_view name) const { return given_.contains(name); }
  const std::string& text(const std::string& name) const { return values_.at(name); }
  template <typename Read>
  auto read(const std::string& name, Read reader) const {
    return at("parameter " + name, [&] { return reader(text(name)); });
  }
  template <typename T>
  T number(const std::string& name, std::int64_t least, std::int64_t most) const {
    return text(name).empty()
               ? T{}
               : read(name, [&](std::string_view value) { return read_number<T>(value, least, most); });
  }
  std::uint16_t port(const std::string& name) const {
    return read(name, [&](std::string_view value) { return read_port(value, system_); });
  }

  void read_common(Config& config) const {
    config.sysctls = read("sysctls", read_sysctls);
    if (given("tcp_timeout")) config.timeouts.tcp = read("tcp_timeout", read_whole_seconds);
    if (given("tcpfin_timeout")) config.timeouts.tcp_fin = read("tcpfin_timeout", read_whole_seconds);
    if (given("udp_timeout")) config.timeouts.udp = read("udp_timeout", read_whole_seconds);
    if (given("logfile")) config.log = read("logfile", read_log_target);
    if (given("maintenance_dir")) config.maintenance_directory = text("maintenance_dir");
    for (const char* name : {"panic_threshold", "masquerade"}) {
      if (given(name) && config.services.empty())
        refuse("parameter {} needs a virtual service; remove it", name);
    }
    for (VirtualService& service : config.services) {
      if (given("panic_threshold")) service.panic_threshold = number<int>("panic_threshold", 0, 100);
      service.masquerade = read("masquerade", read_networks);
    }
    for (const std::string& name : given_) {
      if (name.starts_with("sync_") && !given("sync_interface"))
        refuse("parameter {} needs sync_interface; set it", name);
    }
    if (!given("sync_interface")) return;
    config.sync = {text("sync_interface"),
                   number<std::uint8_t>("sync_id", 0, 255),
                   number<std::uint16_t>("sync_maxlen", 1, 65507),
                   given("sync_group") ? std::optional(read("sync_group", read_address)) : std::nullopt,
                   number<std::uint16_t>("sync_port", 1, 65535),
                   number<std::uint8_t>("sync_ttl", 1, 255)};
  }

  // ADDRESS[-ADDRESS][:PORT][,OPTION=VALUE]...
  std::vector<Destination> read_entry(std::string_view entry) const {
    const std::vector<std::string> parts = split(entry, ",");
    if (parts.empty()) refuse("invalid server {}; write ADDRESS[:PORT][,OPTION=VALUE]", shown(entry));
    Destination destination = usual_;
    for (const std::string& option : std::span(parts).subspan(1)) {
      const std::size_t equals = option.find('=');
      if (equals == std::string::npos)
        refuse("{} is not OPTION=VALUE; separate servers with spaces", shown(option));
      set_server_option(destination, option.substr(0, equals), option.substr(equals + 1));
    }
    if (destination.forwarding.method != Method::kTunnel) {
      if (entry.find(",tunnel_") != std::string_view::npos)
        refuse("tunnel options need method=tun in {}", shown(entry));
      destination.forwarding = {destination.forwarding.method};
    }
    const std::size_t dash = parts[0].find('-');
    const auto first = dash == std::string::npos ? std::nullopt : parse_address(parts[0].substr(0, dash));
    const HostAndPort last = split_port(first ? parts[0].substr(dash + 1) : parts[0]);
    const Address end = read_host(last.host, service_.id.family(), system_);
    std::vector<Destination> destinations;
    for (const Address& address : address_range(first.value_or(end), end)) {
      destination.endpoint = {address, last.port.empty() ? std::uint16_t{0} : read_port(last.port, system_)};
      destinations.push_back(destination);
    }
    return destinations;
  }

  void fit(Destination& destination) const {
    const std::uint16_t written = destination.endpoint.port;
    fit_to_service(destination, service_.id);
    if (written != 0 && written != destination.endpoint.port) {
      refuse("method {} cannot map port {} to {}; use nat or fullnat, or check_port",
             to_string(destination.forwarding.method), destination.endpoint.port, written);
    }
  }

  void read_mark_rules() {
    const auto ports = [&](std::string_view value) {
      std::vector<std::pair<int, int>> ranges;
      for (const std::string& item : list_items(value.empty() ? "0" : value)) {
        const int single = all_digits(item.substr(0, 1)) ? -1 : read_port(item, system_);
        ranges.push_back(single < 0 ? read_range(item, 0, 65535) : std::pair(single, single));
      }
      return ranges;
    };
    if (!given("ip") && (given("port") || given("protocol")))
      refuse("with fwmark, port and protocol need ip; set it");
    for (const Network& network : read("ip", read_networks)) {
      if (service_.mark_rules.empty()) service_.id.endpoint.address.family = network.address.family;
      if (network.address.family != service_.id.family())
        refuse("parameter ip mixes IPv4 and IPv6; use two resources");
      for (const std::string& name : list_items(text("protocol"))) {
        const Protocol protocol = at("parameter protocol", [&] { return read_protocol(name); });
        for (const auto& [first, last] : read("port", ports)) {
          service_.mark_rules.push_back(
              {network, protocol, static_cast<std::uint16_t>(first), static_cast<std::uint16_t>(last)});
        }
      }
    }
  }

  static Protocol read_protocol(std::string_view name) {
    return static_cast<Protocol>(read_choice(name, "tcp udp sctp"));
  }

  void read_id() {
    if (given("fwmark")) {
      service_.id = {Protocol::kMark, {}, number<std::uint32_t>("fwmark", 1, 0xffffffff)};
      return read_mark_rules();
    }
    if (!given("port")) refuse("parameter port is missing; set it, or use 0 with persistence for all ports");
    service_.id = {read("protocol", read_protocol), {read("ip", read_address), port("port")}};
  }

  void read_options() {
    ServiceOptions& options = service_.options;
    const ServiceId& id = service_.id;
    options.scheduler = read("scheduler", read_scheduler);
    options.scheduler_flags = read("scheduler_flags", [&](std::string_view value) {
      return read_scheduler_flags(value, options.scheduler);
    });
    options.persistence = read("persistence", read_whole_seconds);
    if (given("netmask"))
      options.netmask =
          read("netmask", [&](std::string_view value) { return read_netmask(value, id.family()); });
    options.persistence_engine = text("persistence_engine");
    options.one_packet = read("one_packet", read_boolean);
    const bool all_ports = id.protocol != Protocol::kMark && id.endpoint.port == 0;
    if (options.persistence == 0 && (all_ports || given("netmask") || given("persistence_engine"))) {
      refuse("port 0, netmask and persistence_engine need persistence; set it");
    }
    if (options.one_packet && id.protocol != Protocol::kUdp && id.protocol != Protocol::kMark) {
      refuse("parameter one_packet needs protocol=udp");
    }
  }

  Check check_of_kind(const std::string& kind, const Endpoint& target) const {
    if (kind == "connect" || kind == "ping")
      return {.kind = kind == "ping" ? CheckKind::kPing : CheckKind::kConnect};
    if (kind == "external") {
      Check check = read("check_command", [&](std::string_view value) {
        return external_check(command_words(value), service_.id, target);
      });
      check.external.dynamic = read("check_dynamic", read_boolean);
      return check;
    }
    Check check =
        at("parameter check (connect, ping, external or a protocol)", [&] { return check_of_service(kind); });
    set_exchange(check, text("check_request"), text("check_receive"), text("check_host"));
    for (const std::string& range :
         check.http.urls.empty() ? std::vector<std::string>() : list_items(text("check_status"))) {
      check.http.urls[0].status_codes.push_back(
          at("parameter check_status", [&] { return read_range(range, 100, 599); }));
      check.http.follow_redirects = false;
    }
    check.login = text("check_login");
    check.password = text("check_password");
    check.database = text("check_database");
    check.secret = text("check_secret");
    return check;
  }

  void refuse_unused_check_parameters(const std::string& kind) const {
    const bool is_http = kind.starts_with("http");
    const bool talks = kind != "connect" && kind != "ping" && kind != "external" && kind != "none";
    const std::map<std::string, bool> used{{"check_command", kind == "external"},
                                           {"check_dynamic", kind == "external"},
                                           {"check_status", is_http},
                                           {"check_host", is_http},
                                           {"check_request", talks},
                                           {"check_receive", talks},
                                           {"check_login", talks},
                                           {"check_password", talks},
                                           {"check_database", kind.ends_with("sql")},
                                           {"check_secret", kind == "radius"}};
    for (const auto& [name, is_used] : used) {
      if (given(name) && !is_used)
        refuse("parameter {} has no effect on the check {}; set check, or remove it", name, shown(kind));
    }
  }

  std::vector<Check> checks_of(Endpoint target) const {
    // A mark's servers are checked on its first TCP port. A ping would not notice a dead service.
    const auto rule = std::ranges::find(service_.mark_rules, Protocol::kTcp, &MarkRule::protocol);
    const bool by_rule =
        rule != service_.mark_rules.end() && rule->first_port != 0 && rule->last_port == rule->first_port;
    const bool is_tcp = service_.id.protocol == Protocol::kTcp || given("check_port") || by_rule;
    if (by_rule && target.port == 0 && lower_case(text("check")) != "external")
      target.port = rule->first_port;
    if (given("check_port")) target.port = port("check_port");
    const std::string kind = given("check")               ? lower_case(text("check"))
                             : is_tcp && target.port != 0 ? "connect"
                                                          : "ping";
    Check check = check_of_kind(kind, target);
    refuse_unused_check_parameters(kind);
    if (check.kind == CheckKind::kOn) return {};
    if (target.port == 0 && kind != "ping" && kind != "external")
      refuse("the check {} needs a port; set check_port", kind);
    check.address = to_string(target.address);
    check.port = kind == "ping" ? 0 : target.port;
    check.udp = service_.id.protocol == Protocol::kUdp && !(kind == "connect" && given("check_port"));
    check.interval = read("check_interval", read_positive_duration);
    check.timeout = read("check_timeout", read_positive_duration);
    return {check};
  }

  void read_service() {
    read_id();
    for (const char* name : {"method", "tunnel_type", "tunnel_port", "tunnel_checksum"}) {
      if (given(name)) read(name, [&](std::string_view value) { set_server_option(usual_, name, value); });
    }
    if (!given("real_servers")) refuse("parameter real_servers is missing; list the servers' addresses");
    for (const std::string& entry : split(text("real_servers"))) {
      for (Destination destination : at("parameter real_servers", [&] { return read_entry(entry); })) {
        if (!given("ip") && service_.servers.empty())
          service_.id.endpoint.address.family = destination.endpoint.address.family;
        at("parameter real_servers", [&] { fit(destination); });
        add_server(service_, {.destination = destination,
                              .checks = checks_of(destination.endpoint),
                              .failure_count = number<int>("check_failures", 1, 10'000),
                              .quiescent = read("quiescent", read_boolean),
                              .origin = "parameter real_servers"});
      }
    }
    read_options();
    service_.quorum = 1;
    if (given("fullnat_source")) service_.full_nat_source = read("fullnat_source", read_address);
    if (!given("fallback")) return;
    service_.fallback = read("fallback", [&](std::string_view value) {
      std::vector<Destination> destinations = read_entry(trimmed(value));
      if (destinations.size() != 1) refuse("a range is not allowed; name one server");
      fit(destinations[0]);
      return Fallback{destinations[0]};
    });
  }

  const System& system_;
  std::map<std::string, std::string> values_;
  std::set<std::string, std::less<>> given_;  // Those that differ from their default.
  VirtualService service_;
  Destination usual_;
};

}  // namespace

void read_parameters(const Parameters& parameters, const System& system, Loaded& loaded) {
  ParameterReader(parameters, system).read_into(loaded);
  read_drains(parameters, loaded.config);
}

void read_drains(const Parameters& parameters, Config& config) {
  for (const auto& [name, list] :
       {std::pair("drain", &config.drained), std::pair("evict", &config.evicted)}) {
    const auto found = parameters.find(name);
    *list = at(fmt::format("parameter {}", name),
               [&] { return read_drained(found == parameters.end() ? "" : found->second); });
  }
}

}  // namespace systole::balancer
