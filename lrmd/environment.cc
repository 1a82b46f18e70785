#include "lrmd/environment.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "base/text.h"

namespace systole::lrmd {
namespace {

constexpr std::string_view kStandardPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// systemd.exec(5), "Environment Variables in Spawned Processes": a service started by an agent must not take
// these for its own.
constexpr std::array<std::string_view, 13> kPrivateVariables{"NOTIFY_SOCKET",
                                                             "INVOCATION_ID",
                                                             "JOURNAL_STREAM",
                                                             "SYSTEMD_EXEC_PID",
                                                             "MAINPID",
                                                             "RUNTIME_DIRECTORY",
                                                             "STATE_DIRECTORY",
                                                             "CACHE_DIRECTORY",
                                                             "CONFIGURATION_DIRECTORY",
                                                             "LOGS_DIRECTORY",
                                                             "CREDENTIALS_DIRECTORY",
                                                             "PWD",
                                                             "OLDPWD"};
// OCF_* would pass for parameters, and CIB_* would turn the tools away from the live cluster.
constexpr std::array<std::string_view, 6> kPrivatePrefixes{"WATCHDOG_",   "LISTEN_",       "MEMORY_PRESSURE_",
                                                           "OCF_RESKEY_", "OCF_RESOURCE_", "CIB_"};

bool is_private_variable(std::string_view name) {
  return std::ranges::count(kPrivateVariables, name) > 0 ||
         std::ranges::any_of(kPrivatePrefixes,
                             [&](std::string_view prefix) { return name.starts_with(prefix); });
}

// Each directory once. Relative ones are dropped: agents run as root.
std::string search_path(std::string_view list) {
  std::vector<std::string_view> directories;
  for (const std::string_view next : split<std::string_view>(list, ":"))
    if (next.starts_with('/') && std::ranges::count(directories, next) == 0) directories.push_back(next);
  return fmt::format("{}", fmt::join(directories, ":"));
}

}  // namespace

Environment common_environment(const Paths& paths, const Environment& inherited) {
  Environment e = inherited;
  std::erase_if(e, [](const auto& variable) { return is_private_variable(variable.first); });
  e["PATH"] = search_path(fmt::format("{}:{}:{}", paths.tools, e["PATH"], kStandardPath));
  if (!paths.tools.empty()) e.try_emplace("HA_SBIN_DIR", paths.tools);
  e["HOME"] = "/root";
  e["LC_ALL"] = "C";
  // For crm_attribute and its kin, called by agents: which node's daemon to ask.
  e["SYSTOLE_RUN_DIR"] = paths.run;
  e["COROSYNC_MAIN_CONFIG_FILE"] = paths.conf;
  return e;
}

}  // namespace systole::lrmd
