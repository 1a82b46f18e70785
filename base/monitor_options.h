// The meta attributes of a resource that say how it is monitored: its health check, and monitor-on-crash. The
// scheduler passes them with starts and recurring monitors, and the executor obeys them. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <string_view>

namespace systole {

// One failed health check may be chance. After this many in a row, the service counts as not working.
inline constexpr int kChecksThatConfirm = 2;

// The default timeout of a start that waits for a check. It lasts until the program serves, and not only
// until it runs.
inline constexpr std::chrono::seconds kCheckedStartTimeout{120};

// The check's URL. The names of its other options begin with this one.
inline constexpr std::string_view kHealthCheck = "health-check";
inline constexpr std::string_view kHealthCheckPassword = "health-check-password";
inline constexpr std::string_view kHealthCheckSecret = "health-check-secret";
inline constexpr std::string_view kHealthCheckFailures = "health-check-failures";
inline constexpr std::string_view kHealthCheckStrict = "health-check-strict";
// The id of a resource that starts later, and without which the check cannot pass.
inline constexpr std::string_view kHealthCheckAfter = "health-check-after";
// Its only value is Promoted.
inline constexpr std::string_view kHealthCheckRole = "health-check-role";
inline constexpr std::string_view kMonitorOnCrash = "monitor-on-crash";
// Its value for the monitor that the cluster gives to a program or unit that has none.
inline constexpr std::string_view kOnlyCrashes = "only";

// Stands for "lrm://" in an action. A node of release 0.3.0 would look for a secret of the variable's name,
// and refuse to run the agent.
inline constexpr std::string_view kStoredCheckPassword = "lrm://health-check";

using HealthCheckOptions = std::map<std::string, std::string, std::less<>>;  // By meta attribute.

inline bool is_health_check_option(std::string_view name) {
  return name == kHealthCheck || name.starts_with("health-check-");
}

// Whether the option can be kept outside the CIB, as a secret.
inline bool is_health_check_secret(std::string_view name) {
  return name == kHealthCheckPassword || name == kHealthCheckSecret;
}

// Whether a start is complete only when a health check has passed. `meta` maps the names of the resource's
// meta attributes to their values.
template <typename Meta>
bool start_waits_for_check(const Meta& meta) {
  const auto is_set = [&](std::string_view name) {
    const auto found = meta.find(name);
    return found != meta.end() && !found->second.empty();
  };
  return is_set(kHealthCheck) && !is_set(kHealthCheckAfter) && !is_set(kHealthCheckRole);
}

// The variable in which an action carries an option: CRM_meta_health_check for health-check.
inline std::string action_variable(std::string_view option) {
  std::string name = "CRM_meta_";
  name += option;
  std::ranges::replace(name, '-', '_');
  return name;
}

// The reverse, or empty if the variable carries none of the options above.
inline std::string monitor_option_in(std::string_view variable) {
  constexpr std::string_view kMeta = "CRM_meta_";
  if (!variable.starts_with("CRM_meta_health_check") && variable != "CRM_meta_monitor_on_crash") return {};
  std::string name(variable.substr(kMeta.size()));
  std::ranges::replace(name, '_', '-');
  return is_health_check_option(name) || name == kMonitorOnCrash ? name : std::string();
}

// The exit codes of systole-check, which reads each option from the variable OCF_RESKEY_NAME, and prints the
// reason for its result. Further lines have one of the two prefixes, and a member of CheckState.
enum class CheckExit { kPassed = 0, kFailed = 1, kCannotRun = 2, kImpaired = 3 };
inline constexpr std::string_view kImpairmentLine = "impairment=", kCertificateLine = "certificate-expires=";

}  // namespace systole
