#include "cli/crm/bootstrap/arguments.h"

#include <algorithm>
#include <span>
#include <sstream>

#include "base/text.h"
#include "cli/crm/bootstrap/arbitrator.h"
#include "cli/crm/bootstrap/bootstrap.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "lrmd/sbd_settings.h"

namespace systole::crm::bootstrap {
namespace {

constexpr auto kFlag = cli::Option::Takes::kNothing, kValued = cli::Option::Takes::kValue;

constexpr const char* kInsteadOfStorage =
    "Configure storage as resources after init: crm configure primitive ...";
constexpr const char* kInsteadOfAdminIp =
    "After init, run: crm configure primitive admin-ip ocf:heartbeat:IPaddr2 params ip=ADDRESS";
constexpr const char* kInsteadOfSsh =
    "Set up root's ssh between the nodes yourself, with ssh-keygen and ssh-copy-id";
constexpr const char* kInsteadOfStage =
    "Leave out the stage: the command makes only the changes that are missing";

// An option or stage of crmsh that is not implemented. Their `help` says what to use instead.
constexpr cli::Option kRefusedInitOptions[] = {
    {"multicast", 'U', kFlag, "",
     "Init configures unicast. For multicast, set transport: udp and mcastaddr in corosync.conf on all "
     "nodes, then "
     "run: crm cluster restart --all"},
    {"admin-ip", 'A', kValued, "IP", kInsteadOfAdminIp},
    {"ocfs2-device", 'o', kValued, "DEVICE", kInsteadOfStorage},
    {"cluster-lvm2", 'C', kFlag, "", kInsteadOfStorage},
    {"mount-point", 'm', kValued, "MOUNT", kInsteadOfStorage},
};

// Each of these needs --qnetd-hostname.
constexpr cli::Option kArbitratorOptions[] = {
    {"qdevice-port", 0, kValued, "PORT"},
    {"qdevice-algo", 0, kValued, "ALGORITHM"},
    {"qdevice-tie-breaker", 0, kValued, "TIE_BREAKER"},
    {"qdevice-tls", 0, kValued, "TLS"},
    {"qdevice-heuristics", 0, kValued, "COMMAND"},
    {"qdevice-heuristics-mode", 0, kValued, "MODE"},
};

constexpr std::pair<std::string_view, const char*> kRefusedStages[] = {
    {"ssh", kInsteadOfSsh},
    {"ssh_merge", kInsteadOfSsh},
    {"csync2", "Systole does not use csync2: init, join and remove copy corosync.conf themselves"},
    {"corosync", kInsteadOfStage},
    {"cluster", kInsteadOfStage},
    {"ocfs2", kInsteadOfStorage},
    {"vgfs", kInsteadOfStorage},
    {"admin", kInsteadOfAdminIp},
};

constexpr cli::Option kYesOption{"yes", 'y'}, kQuietOption{"quiet", 'q'};
constexpr cli::Option kInterfaceOption{"interface", 'i', kValued, "IF"};
constexpr cli::Option kWatchdogOption{"watchdog", 'w', kValued, "WATCHDOG"};
constexpr cli::Option kSbdOptions[] = {
    {"enable-sbd", 'S'}, {"sbd-device", 's', kValued, "DEVICE"}, kWatchdogOption};
constexpr cli::Option kClusterNodeOption{"cluster-node", 'c', kValued, "HOST"};

Result<cli::Parsed> read_arguments(const std::vector<std::string>& args, std::vector<cli::Option> options,
                                   std::span<const cli::Option> refused = {}) {
  options.insert(options.end(), refused.begin(), refused.end());
  auto parsed = cli::parse_options({"", "", {{"", std::move(options)}}, ""}, args);
  if (!parsed) return parsed;
  if (parsed->has("help") || parsed->has("version"))
    return fail(Errc::kInvalidArgument, "Give --help as the last argument, and --version to crm itself");
  for (const cli::Option& option : refused) {
    if (!parsed->has(option.key)) continue;
    const std::string letter = option.letter != 0 ? fmt::format("-{}/", option.letter) : "";
    return fail(Errc::kUnsupported, "Option {}--{} is not supported. {}", letter, option.key, option.help);
  }
  return parsed;
}

Result<void> refuse_stages(const cli::Parsed& parsed) {
  if (parsed.operands.empty()) return {};
  const std::string& stage = parsed.operands.front();
  for (const auto& [name, instead] : kRefusedStages)
    if (name == stage) return fail(Errc::kUnsupported, "Stage {} is not supported. {}", name, instead);
  return fail(Errc::kInvalidArgument, "Unexpected argument \"{}\"; see --help", cli::printable(stage));
}

Flags flags_of(const cli::Parsed& parsed) {
  return {parsed.has("yes"), parsed.has("quiet"), parsed.has("force")};
}

// Sessions always log in as root.
std::string without_root(const std::string& host) {
  return host.starts_with("root@") ? host.substr(5) : host;
}

Result<std::optional<ArbitratorChoice>> read_arbitrator(const cli::Parsed& parsed) {
  for (const cli::Option& option : kArbitratorOptions) {
    if (!parsed.has(option.key)) continue;
    if (!parsed.has("qnetd-hostname"))
      return fail(Errc::kInvalidArgument, "Option --{} needs --qnetd-hostname", option.key);
    // corosync.conf would take these characters for its own syntax.
    if (const std::string value = parsed.value(option.key);
        value.empty() || value.find_first_of("\r\n#{}") != std::string::npos)
      return fail(Errc::kInvalidArgument,
                  "Invalid --{} \"{}\": it is empty, or has a line break, '#' or a brace", option.key,
                  cli::printable(value));
  }
  if (!parsed.has("qnetd-hostname")) return std::nullopt;
  ArbitratorChoice choice{without_root(parsed.value("qnetd-hostname"))};
  if (!is_host_name_or_address(choice.host))
    return fail(Errc::kInvalidArgument,
                "Invalid --qnetd-hostname \"{}\": give a host to which root can log in",
                cli::printable(choice.host));
  for (const auto& [key, value] : {std::pair{"qdevice-port", &choice.port},
                                   {"qdevice-algo", &choice.algorithm},
                                   {"qdevice-tie-breaker", &choice.tie_breaker},
                                   {"qdevice-tls", &choice.tls},
                                   {"qdevice-heuristics-mode", &choice.heuristics_mode}}) {
    if (parsed.has(key)) *value = parsed.value(key);
  }
  if (!choice.algorithm.empty() && choice.algorithm != "ffsplit" && choice.algorithm != "lms")
    return fail(Errc::kInvalidArgument, "Unknown --qdevice-algo \"{}\": use ffsplit or lms",
                cli::printable(choice.algorithm));
  std::istringstream commands(parsed.value("qdevice-heuristics"));
  for (std::string command; std::getline(commands >> std::ws, command, ';');)
    if (!command.empty()) choice.heuristics.push_back(command);
  if (parsed.has("qdevice-heuristics-mode") && choice.heuristics.empty())
    return fail(Errc::kInvalidArgument, "Option --qdevice-heuristics-mode needs --qdevice-heuristics");
  return choice;
}

Result<std::string> read_watchdog(const cli::Parsed& parsed) {
  std::string watchdog = parsed.value("watchdog");
  const bool is_path =
      watchdog.starts_with('/') && watchdog.find_first_of(" \t\r\n\"'\\$`") == std::string::npos;
  if (!parsed.has("watchdog") || is_path || is_plain_name(watchdog)) return watchdog;
  return fail(Errc::kInvalidArgument,
              "Invalid watchdog \"{}\": give the path of a device, or the name of a driver",
              cli::printable(watchdog));
}

Result<std::optional<SbdChoice>> read_sbd(const cli::Parsed& parsed) {
  if (parsed.has("enable-sbd") && parsed.has("sbd-device"))
    return fail(Errc::kInvalidArgument, "Give either -s for disks, or -S for the watchdog alone");
  if (!parsed.has("enable-sbd") && !parsed.has("sbd-device")) {
    if (parsed.has("watchdog")) return fail(Errc::kInvalidArgument, "Option -w needs -s or -S");
    return std::nullopt;
  }
  const auto watchdog = read_watchdog(parsed);
  if (!watchdog) return fail(watchdog.error());
  SbdChoice choice{{}, *watchdog};
  for (const std::string& list : parsed.values("sbd-device"))
    std::ranges::copy(split(list, ";"), std::back_inserter(choice.disks));
  if (const auto fit = lrmd::check_sbd_disks(choice.disks); !fit && parsed.has("sbd-device"))
    return fail(Errc::kInvalidArgument, "Invalid -s: {}", cli::printable(fit.error().message));
  return choice;
}

Result<ParsedCommand> parse_sbd_stage(const cli::Parsed& parsed, std::span<const cli::Option> cluster_options,
                                      const std::optional<SbdChoice>& choice) {
  if (!choice) return fail(Errc::kInvalidArgument, "Stage sbd needs -s DEVICE, or -S for the watchdog alone");
  if (parsed.has("qnetd-hostname"))
    return fail(Errc::kInvalidArgument, "Stage sbd does not take --qnetd-hostname");
  for (const cli::Option& option : cluster_options)
    if (parsed.has(option.key))
      return fail(Errc::kInvalidArgument, "Stage sbd does not take --{}", option.key);
  return ParsedCommand{flags_of(parsed),
                       [choice](Operation& op) { return set_up_sbd_in_cluster(op, *choice); }};
}

// `cluster_options`: those that only the whole of init takes.
Result<ParsedCommand> parse_qdevice_stage(const cli::Parsed& parsed,
                                          std::span<const cli::Option> cluster_options,
                                          const std::optional<ArbitratorChoice>& choice) {
  if (!choice) return fail(Errc::kInvalidArgument, "Stage qdevice needs --qnetd-hostname HOST");
  for (const cli::Option& option : cluster_options)
    if (parsed.has(option.key))
      return fail(Errc::kInvalidArgument, "Stage qdevice does not take --{}", option.key);
  return ParsedCommand{flags_of(parsed), [choice](Operation& op) { return set_arbitrator(op, *choice); }};
}

Result<ParsedCommand> parse_init(const std::vector<std::string>& args) {
  const cli::Option cluster_options[] = {kInterfaceOption,
                                         {"name", 'n', kValued, "NAME"},
                                         {"node", 'N', kValued, "NODE", "", "nodes"},
                                         {"multi-heartbeats", 'M'},
                                         {"ipv6", 'I'},
                                         {"provider", 0, kValued, "PROVIDER"},
                                         {"token", 0, kValued, "MS"}};
  // -u and --no-overwrite-sshkey ask for what init always does.
  std::vector<cli::Option> options{kYesOption,
                                   kQuietOption,
                                   {"unicast", 'u'},
                                   {"no-overwrite-sshkey"},
                                   {"qnetd-hostname", 0, kValued, "HOST"}};
  std::ranges::copy(cluster_options, std::back_inserter(options));
  std::ranges::copy(kArbitratorOptions, std::back_inserter(options));
  std::ranges::copy(kSbdOptions, std::back_inserter(options));
  const auto parsed = read_arguments(args, std::move(options), kRefusedInitOptions);
  if (!parsed) return fail(parsed.error());
  const auto arbitrator = read_arbitrator(*parsed);
  if (!arbitrator) return fail(arbitrator.error());
  const auto sbd = read_sbd(*parsed);
  if (!sbd) return fail(sbd.error());
  if (parsed->operands == std::vector<std::string>{"sbd"})
    return parse_sbd_stage(*parsed, cluster_options, *sbd);
  if (parsed->operands == std::vector<std::string>{"qdevice"} && *sbd)
    return fail(Errc::kInvalidArgument, "Stage qdevice takes neither -s nor -S");
  if (parsed->operands == std::vector<std::string>{"qdevice"})
    return parse_qdevice_stage(*parsed, cluster_options, *arbitrator);
  if (auto plain = refuse_stages(*parsed); !plain) return fail(plain.error());
  InitRequest request{parsed->value("name"),
                      {parsed->values("interface"), parsed->has("ipv6"), parsed->has("multi-heartbeats")},
                      {}};
  request.arbitrator = *arbitrator;
  request.sbd = *sbd;
  if (parsed->has("name") && request.name.empty())
    return fail(Errc::kInvalidArgument, "The cluster name is empty");
  if (parsed->has("provider")) {
    const std::string provider = parsed->value("provider");
    if (provider != "ring" && provider != "corosync")
      return fail(Errc::kInvalidArgument, "Unknown provider \"{}\": use ring or corosync",
                  cli::printable(provider));
    request.provider = provider == "ring" ? membership::Provider::kRing : membership::Provider::kCorosync;
  }
  if (parsed->has("token")) {
    const unsigned token = number_from<unsigned>(parsed->value("token")).value_or(0);
    if (token < 100 || token > 3'600'000)
      return fail(Errc::kInvalidArgument, "Invalid token \"{}\": give milliseconds, from 100 to 3600000",
                  cli::printable(parsed->value("token")));
    request.token = Milliseconds(token);
  }
  for (const std::string& node : parsed->values("node")) request.others.push_back(without_root(node));
  return ParsedCommand{flags_of(*parsed), [request](Operation& op) { return init_cluster(op, request); }};
}

Result<ParsedCommand> parse_join(const std::vector<std::string>& args) {
  const auto parsed =
      read_arguments(args, {kYesOption, kQuietOption, kInterfaceOption, kClusterNodeOption, kWatchdogOption});
  if (!parsed) return fail(parsed.error());
  if (auto plain = refuse_stages(*parsed); !plain) return fail(plain.error());
  if (parsed->count("cluster-node") != 1)
    return fail(Errc::kInvalidArgument, "Name one node of the cluster: crm cluster join -c HOST");
  if (const auto watchdog = read_watchdog(*parsed); !watchdog) return fail(watchdog.error());
  return ParsedCommand{flags_of(*parsed), [given = *parsed](Operation& op) {
                         return join_cluster(op, without_root(given.value("cluster-node")),
                                             given.values("interface"), given.value("watchdog"));
                       }};
}

Result<ParsedCommand> parse_remove(const std::vector<std::string>& args) {
  const auto parsed =
      read_arguments(args, {kYesOption, kQuietOption, kClusterNodeOption, {"force", 'F'}, {"qdevice"}});
  if (!parsed) return fail(parsed.error());
  std::vector<std::string> nodes = parsed->values("cluster-node");
  nodes.insert(nodes.end(), parsed->operands.begin(), parsed->operands.end());
  if (parsed->has("qdevice")) {
    if (!nodes.empty()) return fail(Errc::kInvalidArgument, "Give either --qdevice or node names, not both");
    return ParsedCommand{flags_of(*parsed), remove_quorum_device};
  }
  if (nodes.empty()) return fail(Errc::kInvalidArgument, "Name the node to remove: crm cluster remove NODE");
  return ParsedCommand{flags_of(*parsed), [nodes](Operation& op) { return remove_nodes(op, nodes); }};
}

Result<ParsedCommand> parse_add_remote(const std::vector<std::string>& args) {
  const auto parsed = read_arguments(args, {kYesOption, kQuietOption, {"name", 'n', kValued, "NAME"}});
  if (!parsed) return fail(parsed.error());
  if (parsed->operands.size() != 1)
    return fail(Errc::kInvalidArgument, "Name one host: crm cluster add-remote HOST");
  return ParsedCommand{flags_of(*parsed), [given = *parsed](Operation& op) {
                         return add_remote(op, without_root(given.operands.front()), given.value("name"));
                       }};
}

Result<ParsedCommand> parse_service(const std::string& command, const std::vector<std::string>& args) {
  const auto parsed = read_arguments(args, {{"all"}});
  if (!parsed) return fail(parsed.error());
  const NodeSelection selection{parsed->has("all"), parsed->operands};
  if (selection.all && !selection.nodes.empty())
    return fail(Errc::kInvalidArgument, "Give either --all or node names, not both");
  return ParsedCommand{{}, [command, selection](Operation& op) {
                         if (command == "start") return start_nodes(op, selection);
                         if (command == "stop") return stop_nodes(op, selection);
                         if (command == "restart") return restart_nodes(op, selection);
                         return enable_nodes(op, selection, command == "enable");
                       }};
}

}  // namespace

Result<ParsedCommand> parse_command(std::string_view command, const std::vector<std::string>& args) {
  if (command == "init") return parse_init(args);
  if (command == "join") return parse_join(args);
  if (command == "add-remote") return parse_add_remote(args);
  if (command == "remove") return parse_remove(args);
  return parse_service(std::string(command), args);
}

}  // namespace systole::crm::bootstrap
