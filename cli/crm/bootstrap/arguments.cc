#include "cli/crm/bootstrap/arguments.h"

#include <span>

#include "base/text.h"
#include "cli/crm/bootstrap/bootstrap.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"

namespace systole::crm::bootstrap {
namespace {

constexpr auto kFlag = cli::Option::Takes::kNothing, kValued = cli::Option::Takes::kValue;

constexpr const char* kInsteadOfSbd =
    "Set up SBD or the watchdog after init: see the guide \"Watchdog and shared-disk fencing\"";
constexpr const char* kInsteadOfQdevice =
    "Set up systole-qnetd, write a quorum.device section in corosync.conf on all nodes, then run: crm "
    "cluster "
    "restart --all";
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
    {"enable-sbd", 'S', kFlag, "", kInsteadOfSbd},
    {"sbd-device", 's', kValued, "DEVICE", kInsteadOfSbd},
    {"watchdog", 'w', kValued, "WATCHDOG", kInsteadOfSbd},
    {"multicast", 'U', kFlag, "",
     "Init configures unicast. For multicast, set transport: udp and mcastaddr in corosync.conf on all "
     "nodes, then "
     "run: crm cluster restart --all"},
    {"admin-ip", 'A', kValued, "IP", kInsteadOfAdminIp},
    {"qnetd-hostname", 0, kValued, "HOST", kInsteadOfQdevice},
    {"qdevice-port", 0, kValued, "PORT", kInsteadOfQdevice},
    {"qdevice-algo", 0, kValued, "ALGORITHM", kInsteadOfQdevice},
    {"qdevice-tie-breaker", 0, kValued, "TIE_BREAKER", kInsteadOfQdevice},
    {"qdevice-tls", 0, kValued, "TLS", kInsteadOfQdevice},
    {"qdevice-heuristics", 0, kValued, "COMMAND", kInsteadOfQdevice},
    {"qdevice-heuristics-mode", 0, kValued, "MODE", kInsteadOfQdevice},
    {"ocfs2-device", 'o', kValued, "DEVICE", kInsteadOfStorage},
    {"cluster-lvm2", 'C', kFlag, "", kInsteadOfStorage},
    {"mount-point", 'm', kValued, "MOUNT", kInsteadOfStorage},
};
constexpr cli::Option kRefusedJoinOptions[] = {{"watchdog", 'w', kValued, "WATCHDOG", kInsteadOfSbd}};
constexpr cli::Option kRefusedRemoveOptions[] = {{"qdevice", 0, kFlag, "",
                                                  "Delete the quorum.device section from corosync.conf on "
                                                  "all nodes, then run: crm cluster restart --all"}};

constexpr std::pair<std::string_view, const char*> kRefusedStages[] = {
    {"ssh", kInsteadOfSsh},
    {"ssh_merge", kInsteadOfSsh},
    {"csync2", "Systole does not use csync2: init, join and remove copy corosync.conf themselves"},
    {"corosync", kInsteadOfStage},
    {"cluster", kInsteadOfStage},
    {"sbd", kInsteadOfSbd},
    {"ocfs2", kInsteadOfStorage},
    {"vgfs", kInsteadOfStorage},
    {"admin", kInsteadOfAdminIp},
    {"qdevice", kInsteadOfQdevice},
};

constexpr cli::Option kYesOption{"yes", 'y'}, kQuietOption{"quiet", 'q'};
constexpr cli::Option kInterfaceOption{"interface", 'i', kValued, "IF"};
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

Result<ParsedCommand> parse_init(const std::vector<std::string>& args) {
  // -u and --no-overwrite-sshkey ask for what init always does.
  const auto parsed = read_arguments(args,
                                     {kYesOption,
                                      kQuietOption,
                                      kInterfaceOption,
                                      {"name", 'n', kValued, "NAME"},
                                      {"node", 'N', kValued, "NODE", "", "nodes"},
                                      {"multi-heartbeats", 'M'},
                                      {"ipv6", 'I'},
                                      {"unicast", 'u'},
                                      {"provider", 0, kValued, "PROVIDER"},
                                      {"token", 0, kValued, "MS"},
                                      {"no-overwrite-sshkey"}},
                                     kRefusedInitOptions);
  if (!parsed) return fail(parsed.error());
  if (auto plain = refuse_stages(*parsed); !plain) return fail(plain.error());
  InitRequest request{parsed->value("name"),
                      {parsed->values("interface"), parsed->has("ipv6"), parsed->has("multi-heartbeats")},
                      {}};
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
  const auto parsed = read_arguments(args, {kYesOption, kQuietOption, kInterfaceOption, kClusterNodeOption},
                                     kRefusedJoinOptions);
  if (!parsed) return fail(parsed.error());
  if (auto plain = refuse_stages(*parsed); !plain) return fail(plain.error());
  if (parsed->count("cluster-node") != 1)
    return fail(Errc::kInvalidArgument, "Name one node of the cluster: crm cluster join -c HOST");
  return ParsedCommand{flags_of(*parsed), [given = *parsed](Operation& op) {
                         return join_cluster(op, without_root(given.value("cluster-node")),
                                             given.values("interface"));
                       }};
}

Result<ParsedCommand> parse_remove(const std::vector<std::string>& args) {
  const auto parsed = read_arguments(args, {kYesOption, kQuietOption, kClusterNodeOption, {"force", 'F'}},
                                     kRefusedRemoveOptions);
  if (!parsed) return fail(parsed.error());
  std::vector<std::string> nodes = parsed->values("cluster-node");
  nodes.insert(nodes.end(), parsed->operands.begin(), parsed->operands.end());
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
