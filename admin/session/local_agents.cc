#include "admin/session/local_agents.h"

#include "admin/session/host.h"
#include "base/os/asio_runtime.h"
#include "cib/fencing/registry.h"
#include "cib/fencing/sbd_report.h"
#include "cib/fencing/watchdog_metadata.h"
#include "lrmd/agents.h"
#include "lrmd/glue_plugins.h"
#include "lrmd/legacy_metadata.h"
#include "lrmd/systemd/unit_files.h"

namespace systole::cli {
namespace {

// Agents are executable files; *.sh helpers and editors' left-overs are not agents.
std::vector<std::string> agents_in(const std::string& folder) {
  std::vector<std::string> agents;
  for (std::string& name : list_folder(folder)) {
    if (name.back() != '~' && is_executable(fmt::format("{}/{}", folder, name)))
      agents.push_back(std::move(name));
  }
  return agents;
}

void merge(std::vector<std::string>& into, std::vector<std::string> more) {
  into.insert(into.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
  std::sort(into.begin(), into.end());
  into.erase(std::unique(into.begin(), into.end()), into.end());
}

// Our fence plugins are the programs systole-fence-TYPE. The adapter for cluster-glue is not a type itself.
constexpr std::string_view kFencePluginPrefix = "systole-fence-", kGlueAdapter = "systole-fence-glue";

std::string glue_adapter(const Paths& paths) { return fmt::format("{}/{}", paths.tools, kGlueAdapter); }

std::vector<std::string> fence_agents(const Paths& paths) {
  std::vector<std::string> names{"fence_test", std::string(cib::fencing::kSbdAgent)};
  if (is_executable(glue_adapter(paths))) merge(names, lrmd::glue_plugins(*posix_files()));
  for (const std::string& file : agents_in(paths.fence_agents)) {
    if (file.starts_with("fence_")) names.push_back(file);
  }
  for (const std::string& file : agents_in(paths.tools)) {
    if (file.starts_with(kFencePluginPrefix) && file != kGlueAdapter)
      names.push_back(file.substr(kFencePluginPrefix.size()));
  }
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

bool plain(const std::string& name) {
  return !name.empty() && name.find('/') == std::string::npos && name[0] != '.';
}

}  // namespace

std::string local_class(const Paths& paths, const std::string& agent_class, const std::string& type) {
  return lrmd::resolve_class({agent_class, "", type}, paths, *posix_files()).agent_class;
}

Result<std::string> local_agent_program(const Paths& paths, const std::string& agent_class,
                                        const std::string& provider, const std::string& type) {
  if (agent_class != "stonith")
    return lrmd::find_agent({local_class(paths, agent_class, type), provider, type}, paths, *posix_files());
  std::vector<std::string> places;
  const std::string plugin = fmt::format("{}{}", kFencePluginPrefix, type);
  if (!type.starts_with("fence_") && plugin != kGlueAdapter) places.push_back(paths.tools + "/" + plugin);
  if (lrmd::is_glue_plugin(type, *posix_files()))
    places.push_back(glue_adapter(paths));
  else if (!type.starts_with(lrmd::kGlueExternal))
    places.push_back(paths.fence_agents + "/" + type);
  else
    return fail(
        Errc::kNotFound,
        "agent stonith:{} is not installed (looked for an executable {}{} that only its owner may write)",
        type, lrmd::kGluePlugins, type);
  std::string looked;
  for (const std::string& place : places) {
    if (is_executable(place)) return place;
    looked += (looked.empty() ? "" : ", ") + place;
  }
  return fail(Errc::kNotFound, "agent stonith:{} is not installed (looked for {})", type, looked);
}

std::vector<std::string> local_classes(const Paths& paths) {
  std::vector<std::string> classes = lrmd::installed_classes(paths, *posix_files());
  merge(classes, {"stonith"});
  return classes;
}

std::vector<std::string> local_providers(const Paths& paths, const std::string& agent_class) {
  return lrmd::installed_providers(agent_class, paths, *posix_files());
}

std::vector<std::string> local_types(const Paths& paths, const std::string& agent_class,
                                     const std::string& provider) {
  if (agent_class == "stonith") return fence_agents(paths);
  if (agent_class != "ocf" || !provider.empty())
    return lrmd::installed_types(agent_class, provider, paths, *posix_files());
  std::vector<std::string> types;
  for (const std::string& each : local_providers(paths, agent_class))
    merge(types, local_types(paths, agent_class, each));
  return types;
}

namespace {

std::vector<std::string> agent_environment(const Paths& paths, const std::string& provider,
                                           const std::string& type) {
  return {"OCF_ROOT=" + paths.ocf_root,
          "OCF_RESOURCE_TYPE=" + type,
          "OCF_RESOURCE_PROVIDER=" + provider,
          "OCF_RESOURCE_INSTANCE=" + type,
          "OCF_RA_VERSION_MAJOR=1",
          "OCF_RA_VERSION_MINOR=1",
          "LC_ALL=C",
          "PATH=/usr/sbin:/usr/bin:/sbin:/bin"};
}

}  // namespace

Result<ProgramEnd> run_fence_agent(const Paths& paths, const std::string& type, const std::string& input,
                                   Duration timeout) {
  if (!plain(type) && !lrmd::is_glue_name(type))
    return fail(Errc::kInvalidArgument, "\"{}\" is not the name of a fence agent", type);
  const auto program = local_agent_program(paths, "stonith", "", type);
  if (!program) return fail(program.error());
  const std::string plugin = *program == glue_adapter(paths) ? "plugin=" + type + "\n" : "";
  return run_isolated({*program}, agent_environment(paths, "", type), plugin + input, timeout);
}

Result<std::string> local_metadata(const Paths& paths, const std::string& agent_class,
                                   const std::string& provider, const std::string& type) {
  const bool fence = agent_class == "stonith";
  if (!(plain(type) || (fence && lrmd::is_glue_name(type))) || (agent_class == "ocf" && !plain(provider))) {
    return fail(Errc::kInvalidArgument,
                "\"{}:{}:{}\" is not an agent's name: use class:provider:type or class:type", agent_class,
                provider, type);
  }
  if (fence && type == cib::fencing::kSbdAgent) return std::string(cib::fencing::kSbdMetadata);
  if (fence && type == cib::fencing::kWatchdogAgent) return std::string(cib::fencing::kWatchdogMetadata);
  const auto program = local_agent_program(paths, agent_class, provider, type);
  if (!program) return fail(program.error());
  if (local_class(paths, agent_class, type) == "systemd") return lrmd::unit_metadata(type, *posix_files());
  if (agent_class == "heartbeat") return lrmd::heartbeat_metadata(type);
  if (agent_class == "lsb" || agent_class == "service") {
    const auto script = read_file(*program);
    if (!script) return fail(script.error());
    return lrmd::lsb_metadata(type, std::string_view(*script).substr(0, 65536));
  }
  const auto ran = fence ? run_fence_agent(paths, type, "action=metadata\n", Seconds(20))
                         : run_isolated({*program, "meta-data"}, agent_environment(paths, provider, type), "",
                                        Seconds(20));
  if (!ran) return fail(ran.error());
  if (ran->output.find("<resource-agent") == std::string::npos) {
    return fail(Errc::kParse, "agent {} gave no metadata (exit status {}): {}", *program, ran->code,
                ran->errors.substr(0, 500));
  }
  return ran->output;
}

}  // namespace systole::cli
