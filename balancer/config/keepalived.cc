// keepalived's virtual servers, and the global settings that concern them. Source: keepalived.conf(5).
#include "balancer/config/front_ends.h"
#include "balancer/config/keepalived_block.h"
#include "balancer/config/keepalived_pruner.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

constexpr std::uint32_t kDefaultPersistence = 360;

// An address or mark of a virtual_server, before its protocol is known.
struct VirtualTarget {
  Endpoint endpoint;
  std::uint32_t mark = 0;
  std::optional<Family> mark_family;
};

std::uint16_t optional_port(const Statement& statement, std::size_t index) {
  return index < statement.words.size() ? read_number<std::uint16_t>(statement.words[index], 0, 65535) : 0;
}

Endpoint endpoint_in(const Statement& statement) {
  return {read_address(argument(statement)), optional_port(statement, 2)};
}

Family read_inet_family(std::string_view word) {
  return static_cast<Family>(read_choice(word, "inet inet6"));
}

// "A", "A-B", "A-LAST" with only the last part of B, or "A/PREFIX".
std::vector<Address> group_addresses(const std::string& text) {
  if (text.find('/') != std::string::npos) {
    const auto network = parse_network(text);
    if (!network) refuse("invalid network {}; write it like 192.0.2.8/29", shown(text));
    const Address mask = netmask_of(network->address.family, network->prefix);
    Address first = network->address;
    for (std::size_t i = 0; i < first.size(); ++i) first.bytes[i] &= mask.bytes[i];
    return address_range(first, broadcast_of(first, network->prefix));
  }
  const std::size_t dash = text.find('-');
  const std::string first = text.substr(0, dash);
  std::string last = dash == std::string::npos ? first : text.substr(dash + 1);
  if (last.find_first_of(".:") == std::string::npos)
    last.insert(0, first.substr(0, first.find_last_of(".:") + 1));
  return address_range(read_address(first), read_address(last));
}

void add_group_entry(const Statement& entry, std::vector<VirtualTarget>& targets) {
  if (entry.words[0] == "fwmark") {
    targets.push_back({.mark = read_number<std::uint32_t>(argument(entry), 1, 0xffffffff)});
    if (entry.words.size() > 2) targets.back().mark_family = read_inet_family(entry.words[2]);
    return;
  }
  for (const Address& address : group_addresses(entry.words[0]))
    targets.push_back({{address, optional_port(entry, 1)}});
  if (targets.size() > kMostServers)
    refuse_file("the group has more than {} addresses; make it smaller", kMostServers);
}

Forwarding forwarding_in(const Statement& statement) {
  constexpr std::array kMethods{Method::kNat, Method::kDirect, Method::kTunnel, Method::kFullNat};
  Forwarding forwarding{kMethods.at(read_choice(argument(statement), "nat dr tun fnat"))};
  for (std::size_t i = 2; i < statement.words.size(); ++i) {
    if (forwarding.method != Method::kTunnel)
      refuse("only TUN takes options; remove {}", shown(statement.words[i]));
    const std::size_t option = read_choice(statement.words[i], "nocsum csum remcsum type port");
    if (option == 3) {
      forwarding.tunnel_type = static_cast<TunnelType>(read_choice(argument(statement, ++i), "ipip gue gre"));
    } else if (option == 4) {
      forwarding.tunnel_port = read_number<std::uint16_t>(argument(statement, ++i), 1, 65535);
    } else {
      forwarding.tunnel_checksum = static_cast<TunnelChecksum>(option);
    }
  }
  return forwarding;
}

Timeouts timeouts_in(const Statement& statement) {
  Timeouts timeouts;
  const std::array fields{&timeouts.tcp, &timeouts.tcp_fin, &timeouts.udp};
  for (std::size_t i = 1; i < statement.words.size(); i += 2) {
    *fields.at(read_choice(statement.words[i], "tcp tcpfin udp")) =
        read_number<std::uint32_t>(argument(statement, i + 1), 0, kLongestSeconds);
  }
  return timeouts;
}

ConnectionSync sync_in(const Statement& statement) {
  ConnectionSync sync{.interface = argument(statement)};
  for (std::size_t i = 2; i < statement.words.size(); ++i) {
    const std::string& word = statement.words[i];
    if (word == "id") {
      sync.id = read_number<std::uint8_t>(argument(statement, ++i), 0, 255);
    } else if (word == "maxlen") {
      sync.max_length = read_number<std::uint16_t>(argument(statement, ++i), 1, 65507);
    } else if (word == "port") {
      sync.port = read_number<std::uint16_t>(argument(statement, ++i), 1, 65535);
    } else if (word == "ttl") {
      sync.ttl = read_number<std::uint8_t>(argument(statement, ++i), 1, 255);
    } else if (word == "group") {
      sync.group = read_address(argument(statement, ++i));
    } else if (word == "inst") {
      ++i;
    } else if (i == 3 && all_digits(word)) {
      sync.id = read_number<std::uint8_t>(word, 0, 255);
    } else if (i != 2) {  // The second word may name the VRRP instance.
      refuse("unknown option {}; use inst, id, maxlen, port, ttl or group", shown(word));
    }
  }
  return sync;
}

class KeepalivedReader {
 public:
  KeepalivedReader(const Statement& root, Loaded loaded, const System& system)
      : root_(root), loaded_(std::move(loaded)), services_(loaded_) {
    if (system.has_user("keepalived_script")) context_.script_user.user = "keepalived_script";
  }

  Loaded read() {
    for (const Statement* statement : root_.all("global_defs")) read_globals(*statement);
    for (const Statement* statement : root_.all("SSL")) read_ssl(*statement);
    for (const Statement* statement : root_.all("track_file vrrp_track_file")) {
      in_statement(*statement, [&] { read_track_file(*statement); });
    }
    for (const Statement* statement : root_.all("virtual_server_group")) {
      auto& targets = groups_[text_in(statement)];
      for (const Statement& entry : statement->block)
        in_statement(entry, [&] { add_group_entry(entry, targets); });
    }
    for (const Statement* statement : root_.all("virtual_server")) {
      in_statement(*statement, [&] { read_virtual_server(*statement); });
    }
    for (const Statement* statement :
         root_.all("vrrp_instance static_ipaddress static_routes static_rules")) {
      warn(*statement,
           fmt::format("{} is ignored; addresses and routes are cluster resources", statement->words[0]));
    }
    for (const Statement* statement : root_.all("net_namespace net_namespace_ipvs")) {
      warn(*statement, "the namespace is ignored; start the director in it with `ip netns exec`");
    }
    root_.all(
        "vrrp_script vrrp_sync_group vrrp_track_process track_group garp_group bfd_instance "
        "linkbeat_interfaces "
        "interface_up_down_delays instance use_pid_dir namespace_with_ipsets child_wait_time include_check");
    root_.warn_of_rest(loaded_);
    std::ranges::copy(surplus_warnings(root_.statement()), std::back_inserter(loaded_.warnings));
    return std::move(loaded_);
  }

 private:
  void warn(const Statement& statement, std::string_view message) {
    loaded_.warnings.push_back(fmt::format("{}: {}", statement.place, message));
  }

  // Most of global_defs is about VRRP and keepalived's processes, so unknown keywords get no warning.
  void read_globals(const Statement& statement) {
    Block globals(statement);
    Config& config = loaded_.config;
    if (const Statement* recipients = globals.last("notification_email")) {
      for (const Statement& line : recipients->block) {
        alerts_.recipients.insert(alerts_.recipients.end(), line.words.begin(), line.words.end());
      }
    }
    alerts_.from = text_in(globals.last("notification_email_from"), alerts_.from);
    alerts_.smtp_server =
        read_statement(globals.last("smtp_server"), alerts_.smtp_server, [](const Statement& found) {
          const std::string& host = argument(found);
          const std::uint16_t port = optional_port(found, 2);
          return fmt::format("{}:{}", host.find(':') == std::string::npos ? host : "[" + host + "]",
                             port == 0 ? 25 : port);
        });
    alerts_.helo_name = text_in(globals.last("smtp_helo_name"), alerts_.helo_name);
    alerts_.timeout =
        Seconds(number_in(globals.last("smtp_connect_timeout"), alerts_.timeout.count(), 0, 3600));
    if (const Statement* mail = globals.last("smtp_alert")) mail_ = flag_in(mail);
    if (const Statement* mail = globals.last("smtp_alert_checker")) mail_ = flag_in(mail);
    log_all_failures_ = flag_in(globals.last("checker_log_all_failures"), log_all_failures_);
    config.notify_at_start = flag_in(globals.last("rs_init_notifies"), config.notify_at_start);
    config.timeouts = read_statement(globals.last("lvs_timeouts"), config.timeouts, timeouts_in);
    config.sync = read_statement(globals.last("lvs_sync_daemon"), config.sync, sync_in);
    if (const Statement* user = globals.last("script_user")) {
      context_.script_user = {{}, text_in(user), user->words.size() > 2 ? user->words[2] : ""};
    }
    for (const Statement* ignored :
         globals.all("lvs_flush lvs_flush_on_stop lvs_notify_fifo lvs_notify_fifo_script "
                     "notify_fifo nftables_ipvs startup_script shutdown_script "
                     "enable_script_security")) {
      warn(*ignored, fmt::format("{} is not supported and is ignored", ignored->words[0]));
    }
  }

  void read_ssl(const Statement& statement) {
    Block ssl(statement);
    if (const Statement* ca = ssl.last("ca"))
      warn(*ca, "ca has no effect; as in keepalived, certificates are not verified");
    context_.tls.certificate_file = text_in(ssl.last("certificate"));
    context_.tls.key_file = text_in(ssl.last("key"));
    context_.tls.key_password = text_in(ssl.last("password"));
    ssl.warn_of_rest(loaded_);
  }

  void read_track_file(const Statement& statement) {
    Block block(statement);
    FileCheck& file = context_.files[argument(statement)];
    file.path = text_in(block.last("file"));
    if (file.path.empty()) refuse("track_file names no file; add the keyword file");
    read_file_weight(block.last("weight"), file);
    if (const Statement* init = block.last("init_file")) {
      const bool overwrite = init->words.back() == "overwrite";
      const bool has_value = init->words.size() > (overwrite ? 2U : 1U);
      loaded_.config.initial_files.push_back(
          {file.path, has_value ? number_in<std::int64_t>(init, 0, -kLargestInt - 1, kLargestInt) : 0,
           overwrite});
    }
    block.warn_of_rest(loaded_);
  }

  Command command_in(const Statement* statement) const {
    return read_statement(statement, Command(), [&](const Statement& found) {
      Command command = context_.script_user;
      if (found.words.size() > 2)
        command = {{}, found.words[2], found.words.size() > 3 ? found.words[3] : ""};
      command.words = command_words(argument(found));
      return command;
    });
  }

  // `outer` holds only the virtual server's settings, without its real servers.
  RealServer read_real_server(const Statement& statement, Block& outer) {
    Block block(statement, &outer);
    RealServer server{.starts_down = false, .origin = statement.place};
    Destination& destination = server.destination;
    destination.endpoint = endpoint_in(statement);
    destination.forwarding =
        read_statement(block.inherited("lvs_method lb_kind"), Forwarding{Method::kNat}, forwarding_in);
    destination.weight = number_in(block.inherited("weight"), 1, 0, kLargestInt);
    destination.upper_threshold = number_in<std::uint32_t>(block.last("uthreshold"), 0, 0, kLargestInt);
    destination.lower_threshold = number_in<std::uint32_t>(block.last("lthreshold"), 0, 0, kLargestInt);
    server.quiescent = flag_in(block.inherited("inhibit_on_failure"));
    server.mail = flag_in(block.last("smtp_alert"), mail_.value_or(true));
    server.notify_up = command_in(block.last("notify_up"));
    server.notify_down = command_in(block.last("notify_down"));
    for (const Statement* found : block.all(kCheckerKeywords)) {
      Block checker(*found, &block);
      for (Check& check : in_statement(*found, [&] {
             return read_checker(checker, destination.endpoint.address, context_, loaded_);
           }))
        server.checks.push_back(std::move(check));
      server.starts_down |= flag_in(checker.inherited("alpha"));
      server.log_all_failures |= flag_in(checker.last("log_all_failures"), log_all_failures_);
      checker.warn_of_rest(loaded_);
    }
    block.all(kCheckDefaults);
    block.warn_of_rest(loaded_);
    return server;
  }

  ServiceOptions read_options(Block& block) {
    ServiceOptions options;
    options.scheduler =
        read_statement(block.last("lvs_sched lb_algo"), options.scheduler,
                       [](const Statement& found) { return read_scheduler(argument(found)); });
    for (const Statement* flag : block.all("flag-1 flag-2 flag-3 sh-port sh-fallback mh-port mh-fallback")) {
      const std::string& name = flag->words[0];
      if (name.starts_with("flag-") || name.starts_with(options.scheduler + "-")) {
        options.scheduler_flags |= scheduler_flag(name);
      } else {
        warn(*flag, fmt::format("{} has no effect on the scheduler {}", name, options.scheduler));
      }
    }
    if (block.last("persistence_granularity") != nullptr) options.persistence = kDefaultPersistence;
    if (const Statement* timeout = block.last("persistence_timeout")) {
      options.persistence = timeout->words.size() == 1
                                ? kDefaultPersistence
                                : number_in<std::uint32_t>(timeout, 0, 0, kLongestSeconds);
    }
    options.persistence_engine = text_in(block.last("persistence_engine"));
    options.one_packet = flag_in(block.last("ops"));
    return options;
  }

  // All but what depends on the address.
  VirtualService read_service(Block& block, const std::vector<const Statement*>& real_servers) {
    VirtualService service{.options = read_options(block)};
    for (const Statement* real : real_servers) {
      in_statement(*real, [&] { add_server(service, read_real_server(*real, block)); });
    }
    const Forwarding usual =
        read_statement(block.last("lvs_method lb_kind"), Forwarding{Method::kNat}, forwarding_in);
    const Forwarding sorry = read_statement(block.last("sorry_server_lvs_method"), usual, forwarding_in);
    const bool inhibit = flag_in(block.last("sorry_server_inhibit"));
    service.fallback =
        read_statement(block.last("sorry_server"), service.fallback, [&](const Statement& found) {
          return Fallback{{endpoint_in(found), sorry}, inhibit};
        });
    service.quorum = number_in<std::int64_t>(block.last("quorum"), 1, 1, kLargestInt);
    service.hysteresis = number_in<std::int64_t>(block.last("hysteresis"), 0, 0, kLargestInt);
    service.quorum_up = command_in(block.last("quorum_up"));
    service.quorum_down = command_in(block.last("quorum_down"));
    service.notify_at_stop = flag_in(block.last("omega"));
    service.needs_address = flag_in(block.last("ha_suspend"));
    service.name = text_in(block.last("snmp_name"));
    if (!alerts_.smtp_server.empty()) service.alerts = alerts_;
    service.alerts.phases = kRunning;
    service.alerts.on_quorum = flag_in(block.last("smtp_alert"), mail_.value_or(false));
    block.all(kCheckDefaults);
    block.all("weight inhibit_on_failure protocol ip_family");
    return service;
  }

  std::vector<VirtualTarget> targets_of(const Statement& statement) const {
    if (argument(statement) == "fwmark")
      return {{.mark = read_number<std::uint32_t>(argument(statement, 2), 1, 0xffffffff)}};
    if (argument(statement) != "group") return {{endpoint_in(statement)}};
    const auto group = groups_.find(argument(statement, 2));
    if (group == groups_.end())
      refuse("there is no virtual_server_group {}; add one", shown(statement.words[2]));
    return group->second;
  }

  static Family family_of_mark(Block& block, const VirtualService& service) {
    bool all_ipv6 = true;
    for (const RealServer& server : service.servers) {
      const Family family = server.destination.endpoint.address.family;
      if (server.destination.forwarding.method != Method::kTunnel) return family;
      all_ipv6 = all_ipv6 && family == Family::kIpv6;
    }
    return read_statement(block.last("ip_family"), all_ipv6 ? Family::kIpv6 : Family::kIpv4,
                          [](const Statement& found) { return read_inet_family(argument(found)); });
  }

  void bind_options(VirtualService& service, Block& block) {
    ServiceOptions& options = service.options;
    const ServiceId& id = service.id;
    if (id.protocol != Protocol::kMark && id.endpoint.port == 0 && options.persistence == 0) {
      warn(block.statement(), "a service for all ports must be persistent; using persistence_timeout 360");
      options.persistence = kDefaultPersistence;
    }
    if (const Statement* mask = block.last("persistence_granularity");
        mask != nullptr && options.persistence > 0)
      options.netmask =
          in_statement(*mask, [&] { return read_netmask(argument(*mask), id.family()); }, mask->words[0]);
    if (options.one_packet && id.protocol != Protocol::kUdp && id.protocol != Protocol::kMark) {
      warn(*block.last("ops"), "ops has no effect without protocol UDP");
      options.one_packet = false;
    }
  }

  static void bind_destination(Destination& destination, const ServiceId& id) {
    const Method method = destination.forwarding.method;
    if (method == Method::kDirect || method == Method::kTunnel)
      destination.endpoint.port = 0;  // For marks too.
    fit_to_service(destination, id);
  }

  static void bind_servers(VirtualService& service, Block& block,
                           const std::vector<const Statement*>& real_servers) {
    for (std::size_t i = 0; i < service.servers.size(); ++i) {
      RealServer& server = service.servers[i];
      const std::uint16_t written = server.destination.endpoint.port;
      in_statement(*real_servers[i], [&] { bind_destination(server.destination, service.id); });
      for (Check& check : server.checks) {
        if (check.port != 0 || check.address.empty() || check.kind == CheckKind::kPing) continue;
        check.port = written != 0 ? written : server.destination.endpoint.port;
      }
    }
    if (service.fallback)
      in_statement(*block.last("sorry_server"),
                   [&] { bind_destination(service.fallback->destination, service.id); });
  }

  void read_virtual_server(const Statement& statement) {
    const std::vector<VirtualTarget> targets = targets_of(statement);
    Statement settings{statement.words, {}, statement.place};
    std::vector<const Statement*> real_servers;
    for (const Statement& child : statement.block) {
      child.words[0] == "real_server" ? real_servers.push_back(&child) : settings.block.push_back(child);
    }
    Block block(settings);
    block.all("real_server");
    const VirtualService common = read_service(block, real_servers);
    block.warn_of_rest(loaded_);
    if (common.servers.empty())
      return warn(statement, "the virtual server has no real_server and is ignored");
    const Protocol protocol =
        read_statement(block.last("protocol"), Protocol::kUdp, [](const Statement& found) {
          return static_cast<Protocol>(read_choice(argument(found), "tcp udp sctp"));
        });
    if (block.last("protocol") == nullptr && statement.words[1] != "fwmark") {
      warn(statement, "no protocol is set, so it is UDP, as in keepalived; add protocol TCP or protocol UDP");
    }
    for (const VirtualTarget& target : targets) {
      VirtualService service = common;
      service.id = {target.mark != 0 ? Protocol::kMark : protocol, target.endpoint, target.mark};
      if (target.mark != 0)
        service.id.endpoint.address.family = target.mark_family.value_or(family_of_mark(block, common));
      if (services_.contains(service.id)) {
        warn(statement,
             fmt::format("{} is already defined; this definition is ignored", to_string(service.id)));
        continue;
      }
      bind_options(service, block);
      bind_servers(service, block, real_servers);
      services_.add(std::move(service));
    }
  }

  // Valid in virtual and real servers even where no checker inherits them.
  static constexpr std::string_view kCheckDefaults =
      "alpha connect_timeout retry delay_before_retry warmup delay_loop virtualhost snmp_name";

  Block root_;
  Loaded loaded_;
  ServiceList services_;
  CheckContext context_;
  std::map<std::string, std::vector<VirtualTarget>> groups_;
  Alerts alerts_;
  std::optional<bool> mail_;
  bool log_all_failures_ = false;
};

}  // namespace

// keepalived logs a wrong statement, and runs without it.
Loaded read_keepalived(const std::string& path, std::string_view text, const System& system) {
  constexpr int kMostDifferentMistakes = 20;
  auto tree = parse_keepalived_tree(path, text, system, Unclosed::kClose);
  if (!tree) throw Refusal{tree.error().message, true};
  Loaded tolerated{.warnings = tree->warnings, .files = tree->files};
  for (const Statement& open : tree->unclosed)
    tolerated.tolerate({open.place, unclosed_text(open)}, "it ends with the file");
  for (int round = 0;; ++round) {
    try {
      return KeepalivedReader(tree->root, tolerated, system).read();
    } catch (const Refusal& refusal) {
      if (refusal.fatal || round == kMostDifferentMistakes) throw;
      const Pruner pruned(tree->root, refusal);
      if (pruned.places().empty()) throw;
      for (const std::string& place : pruned.places()) {
        tolerated.tolerate({place, refusal.message.substr(pruned.found().place.size() + 2)},
                           !pruned.found().block.empty() ? "the block is ignored" : "the line is ignored");
      }
    }
  }
}

}  // namespace systole::balancer
