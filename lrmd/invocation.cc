#include "lrmd/invocation.h"

#include "base/monitor_options.h"
#include "lrmd/secrets/secret.h"
#include "lrmd/systemd/unit_files.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::lrmd {
namespace {

bool is_variable_name(std::string_view name) {
  return !name.empty() && name.size() <= 1024 && name.find('=') == name.npos && name.find('\0') == name.npos;
}

// Linux refuses to execute a program with a longer variable or argument (MAX_ARG_STRLEN, with its NUL).
constexpr std::size_t kLongestString = (128 << 10) - 1;
// The room that the meta attributes of a stop may take, of the 2 MiB that Linux allows by default.
constexpr std::size_t kMetaRoomOfStop = 1 << 20;

bool is_passable(std::string_view name, std::string_view value) {
  return is_variable_name(name) && value.find('\0') == value.npos &&
         name.size() + 1 + value.size() <= kLongestString;
}

Environment ocf_environment(const AgentId& agent, const std::string& instance, const Paths& paths,
                            const std::string& node_name, const Environment& inherited) {
  Environment e = common_environment(paths, inherited);
  e["OCF_RESKEY_crm_feature_set"] = kAgentFeatureSet;
  e["OCF_ROOT"] = paths.ocf_root;
  e["OCF_RA_VERSION_MAJOR"] = "1";
  e["OCF_RA_VERSION_MINOR"] = "1";
  e["OCF_RESOURCE_TYPE"] = agent.type;
  e["OCF_RESOURCE_PROVIDER"] = agent.provider;
  e["OCF_EXIT_REASON_PREFIX"] = kReasonPrefix;
  e["OCF_RESKEY_CRM_meta_on_node"] = node_name;
  e["HA_RSCTMP"] = agent_state_directory(paths);
  e["HA_cluster_type"] = "corosync";
  e["HA_quorum_type"] = "corosync";
  e.try_emplace("HA_logfacility", "none");  // What agents say on standard error reaches us.
  e.try_emplace("HA_LOGFACILITY", "none");
  e.try_emplace("HA_debug", "0");
  if (!instance.empty()) e["OCF_RESOURCE_INSTANCE"] = instance;
  return e;
}

// What runs is stopped with the parameters of its start, but with today's meta attributes. Those that cannot
// be passed are left out of a stop, which would otherwise fail and get the node fenced.
Result<void> add_meta(const Operation& operation, Environment& e) {
  e["OCF_RESKEY_CRM_meta_name"] = operation.task;
  e["OCF_RESKEY_CRM_meta_interval"] = std::to_string(operation.interval.count());
  e["OCF_RESKEY_CRM_meta_timeout"] = std::to_string(operation.timeout.count());
  const bool stops = operation.task == "stop" || operation.task == "demote";
  std::size_t used = 0;
  for (const auto& [name, value] : operation.meta) {
    // The service would inherit the password of its health check.
    if (!monitor_option_in(name).empty() && !notices_only_crashes(operation)) continue;
    std::string variable = "OCF_RESKEY_" + name;
    // CRM_meta_notify-start-resource cannot be read by a shell.
    std::replace(variable.begin(), variable.end(), '-', '_');
    const bool passable = is_passable(variable, value);
    if (stops && (!passable || used + value.size() > kMetaRoomOfStop)) continue;
    if (!passable) {
      return fail(Errc::kInvalidArgument,
                  "meta attribute \"{}\" of {} cannot be passed to its agent: bad name, or over 128 KiB",
                  printable(name, 100), operation.resource);
    }
    used += value.size();
    e[variable] = value;
  }
  if (operation.activation != 0) {
    e["OCF_RESKEY_CRM_meta_activation"] = std::to_string(operation.activation);
  }
  return {};
}

Result<void> add_parameters(const Operation& operation, Environment& e) {
  for (const auto& [name, value] : operation.parameters) {
    if (name.empty() || !is_passable("OCF_RESKEY_" + name, value)) {
      return fail(
          Errc::kInvalidArgument,
          "parameter \"{}\" of {} cannot be passed to its agent: bad name, zero byte, or over 128 KiB",
          printable(name, 100), operation.resource);
    }
    if (name == "OCF_CHECK_LEVEL") e[name] = value;
    e["OCF_RESKEY_" + name] = value;
  }
  return {};
}

ProcessSpec to_spec(std::vector<std::string> argv, const Environment& environment) {
  ProcessSpec spec;
  spec.argv = std::move(argv);
  spec.environment.assign(environment.begin(), environment.end());
  return spec;
}

Result<ProcessSpec> ocf_invocation(const Operation& op, const std::string& program, const Paths& paths,
                                   const std::string& node_name, const Environment& inherited) {
  Environment e = ocf_environment(op.agent, op.resource, paths, node_name, inherited);
  if (auto added = add_meta(op, e); !added) return fail(added.error());
  if (auto added = add_parameters(op, e); !added) return fail(added.error());
  if (op.task == "start" && !op.replica_node.empty())
    return to_spec({paths.tools + "/systole-bundle", op.replica_node, program, op.task}, e);
  return to_spec({program, op.task}, e);
}

// Init scripts know no parameters.
Result<ProcessSpec> lsb_invocation(const Operation& op, const std::string& program, const Environment& e) {
  const bool known = op.task == "start" || op.task == "stop" || op.task == "monitor" || op.task == "status" ||
                     op.task == "reload" || op.task == "restart" || op.task == "force-reload";
  if (!known) return fail(Errc::kUnsupported, "an init script has no action \"{}\"", op.task);
  return to_spec({program, op.task == "monitor" ? "status" : op.task}, e);
}

// Nor do units. systole-unit needs no environment.
Result<ProcessSpec> unit_invocation(const Operation& op, const std::string& program) {
  const bool status = op.task == "monitor" || op.task == "status";
  if (!status && op.task != "start" && op.task != "stop" && op.task != "reload")
    return fail(Errc::kUnsupported, "a systemd unit has no action \"{}\"", op.task);
  const char* check = notices_only_crashes(op)             ? "crashed"
                      : op.interval > Milliseconds::zero() ? "monitor"
                                                           : "probe";
  return to_spec({program, status ? check : op.task, unit_name(op.agent.type),
                  std::to_string(op.timeout.count()), "--managed"},
                 {});
}

// Heartbeat's scripts take their parameters, named 1, 2, 3…, as arguments before the action.
Result<ProcessSpec> heartbeat_invocation(const Operation& op, const std::string& program,
                                         const Environment& e) {
  if (op.task != "start" && op.task != "stop" && op.task != "monitor" && op.task != "status") {
    return fail(Errc::kUnsupported, "a heartbeat resource script has no action \"{}\"", op.task);
  }
  std::vector<std::string> argv{program};
  for (std::size_t i = 1; i <= 1024; ++i) {
    const auto found = op.parameters.find(std::to_string(i));
    if (found == op.parameters.end()) break;
    if (found->second.find('\0') != std::string::npos) {
      return fail(Errc::kInvalidArgument, "parameter {} of {} holds a zero byte", i, op.resource);
    }
    if (found->second == kSecretReference) {
      return fail(Errc::kInvalidArgument,
                  "Parameter {} of {} cannot be a secret: a heartbeat script takes it as an argument, which "
                  "every user can read",
                  i, op.resource);
    }
    argv.push_back(found->second);
  }
  argv.push_back(op.task == "monitor" ? "status" : op.task);
  return to_spec(std::move(argv), e);
}

}  // namespace

Result<ProcessSpec> invocation(const Operation& operation, const std::string& program, const Paths& paths,
                               const std::string& node_name, const Environment& inherited) {
  const std::string& agent_class = operation.agent.agent_class;
  if (operation.task.empty() || operation.task.find('\0') != std::string::npos) {
    return fail(Errc::kInvalidArgument, "an operation of {} has no valid action", operation.resource);
  }
  if (agent_class == "ocf") return ocf_invocation(operation, program, paths, node_name, inherited);
  if (agent_class == "systemd") return unit_invocation(operation, program);
  const Environment e = common_environment(paths, inherited);
  if (agent_class == "lsb" || agent_class == "service") return lsb_invocation(operation, program, e);
  if (agent_class == "heartbeat") return heartbeat_invocation(operation, program, e);
  return fail(Errc::kUnsupported, "operations of class {} are not run by the executor", agent_class);
}

ProcessSpec metadata_invocation(const AgentId& agent, const std::string& program, const Paths& paths,
                                const std::string& node_name) {
  ProcessSpec spec =
      to_spec({program, "meta-data"}, ocf_environment(agent, agent.type, paths, node_name, {}));
  spec.output_limit = 1 << 20;
  return spec;
}

}  // namespace systole::lrmd
