#include "lrmd/host_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "lrmd/sbd_settings.h"
#include "lrmd/watchdog_settings.h"

namespace systole::lrmd {
namespace {

using Fate = VariableFate::Kind;

struct Effect {
  Fate fate;
  std::string reason;
};

constexpr int kMostActions = 99'999;
constexpr int kLongestDelay = 86'400;  // Seconds.

std::string value_in(const Environment& environment, const char* name) {
  const auto found = environment.find(name);
  return found == environment.end() ? std::string() : lower_case(trimmed(found->second));
}

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) > 0;
}
bool says_no(std::string_view value) { return is_among(value, {"0", "no", "n", "off", "false"}); }

std::optional<int> number_up_to(std::string_view value, int most) {
  const auto number = number_from<int>(value);
  return number && *number >= 0 && *number <= most ? number : std::nullopt;
}

std::optional<StartState> parse_start_state(std::string_view value) {
  if (value == "standby") return StartState::kStandby;
  if (value == "online") return StartState::kOnline;
  return value == "default" ? std::optional(StartState::kDefault) : std::nullopt;
}

std::optional<PanicAction> parse_panic_action(std::string_view value) {
  constexpr std::string_view kSync = "sync-";
  const bool sync = value.starts_with(kSync);
  if (sync) value.remove_prefix(kSync.size());
  if (value == "crash") return PanicAction{PanicAction::Kind::kCrash, sync};
  if (value == "off") return PanicAction{PanicAction::Kind::kOff, sync};
  return value == "reboot" ? std::optional(PanicAction{PanicAction::Kind::kReboot, sync}) : std::nullopt;
}

// "1" means yes. That stands for sbd's msgwait, which is twice the watchdog's timeout by default.
std::optional<int> parse_boot_delay(std::string_view value, const Environment& environment) {
  if (says_no(value)) return 0;
  if (!is_among(value, {"1", "yes", "y", "on", "true"})) return number_up_to(value, kLongestDelay);
  const Seconds timeout = watchdog_settings(environment).timeout.value_or(WatchdogSettings::kDefaultTimeout);
  return 2 * static_cast<int>(timeout.count());
}

bool reads_own_slots(const Environment& environment) { return !value_in(environment, kOwnSbdDisks).empty(); }
bool sbd_has_disk(const Environment& environment) {
  return !value_in(environment, "SBD_DEVICE").empty() && !reads_own_slots(environment);
}

Effect works_if(bool valid, std::string effect, std::string_view allowed) {
  if (valid) return {Fate::kWorks, std::move(effect)};
  return {Fate::kLost, fmt::format("the value must be {}", allowed)};
}

Effect effect_for_sbd(std::string_view name, std::string_view value, const Environment& environment) {
  if (sbd_has_disk(environment)) return {Fate::kWorks, "it is left to sbd, which has a disk"};
  if (reads_own_slots(environment)) {
    if (name == "SBD_WATCHDOG_DEV") return {Fate::kWorks, "Systole uses it for the watchdog"};
    if (name == "SBD_STARTMODE") return {Fate::kWorks, "it says whether a node that was fenced joins again"};
    if (name == "SBD_DEVICE") return {Fate::kNeedless, "SYSTOLE_SBD_DEVICE names the disks"};
    if (name == "SBD_WATCHDOG_TIMEOUT") return {Fate::kNeedless, "the timeout on the disks counts"};
  }
  if (is_among(name, {"SBD_WATCHDOG_DEV", "SBD_WATCHDOG_TIMEOUT"})) {
    const WatchdogSettings watchdog = watchdog_settings(environment);
    if (watchdog.device.empty()) return {Fate::kLost, watchdog.missing};
    return {Fate::kWorks, "Systole uses it for the watchdog"};
  }
  if (name == "SBD_DELAY_START") {
    const auto delay = parse_boot_delay(value, environment);
    if (delay == 0) return {Fate::kNeedless, "that is the default"};
    return works_if(delay.has_value(),
                    fmt::format("the node joins {} s after its boot at the earliest", delay.value_or(0)),
                    "yes, no or a number of seconds up to a day");
  }
  if (name == "SBD_TIMEOUT_ACTION") {
    const bool resets = std::ranges::all_of(split(value, ", "), [](const std::string& word) {
      return is_among(word, {"flush", "noflush", "reboot"});
    });
    if (resets) return {Fate::kNeedless, "the watchdog resets the node, without a flush"};
    return {Fate::kLost, "only the watchdog ends a node, so set its driver's action or pretimeout instead"};
  }
  if (is_among(name,
               {"SBD_PACEMAKER", "SBD_SYNC_RESOURCE_STARTUP", "SBD_MOVE_TO_ROOT_CGROUP", "SBD_STARTMODE"}))
    return {Fate::kNeedless, "Systole feeds the watchdog without sbd"};
  return {Fate::kLost, "Systole feeds the watchdog without sbd, and has no such setting"};
}

Effect effect_for_pacemaker(std::string_view name, std::string_view value, HostRole role) {
  const bool remote = role == HostRole::kRemote;
  if (name == "PCMK_node_start_state")
    return works_if(parse_start_state(value).has_value(), "it is the node's state after each start",
                    "standby, online or default");
  if (name == "PCMK_authkey_location") return {Fate::kWorks, "it names the key for remote nodes"};
  if (is_among(name, {"PCMK_remote_port", "PCMK_remote_address", "PCMK_stderr"})) {
    if (remote) return {Fate::kWorks, "systole-remote reads it"};
    if (name == "PCMK_remote_port" && value != "3121")
      return {Fate::kLost, "a member takes the port from each connection's parameter port or remote-port"};
    return {Fate::kNeedless, "only a remote node reads it"};
  }
  if (remote && is_among(name, {"PCMK_panic_action", "PCMK_node_action_limit"}))
    return {Fate::kLost, "only a member reads it"};
  if (name == "PCMK_panic_action")
    return works_if(parse_panic_action(value).has_value(), "it is what fence-reaction=panic does",
                    "reboot, crash or off, with or without sync- before it");
  if (name == "PCMK_node_action_limit")
    return works_if(number_up_to(value, kMostActions).has_value(), "it is this node's node-action-limit",
                    fmt::format("a number from 0 to {}", kMostActions));
  if (says_no(value) && is_among(name, {"PCMK_debug", "PCMK_blackbox", "PCMK_fail_fast",
                                        "PCMK_valgrind_enabled", "PCMK_callgrind_enabled"}))
    return {Fate::kNeedless, "that is the default"};
  if (name == "PCMK_debug" || name.starts_with("PCMK_log"))
    return {Fate::kLost, remote ? "the log goes to the journal, or to the file that SYSTOLE_LOG names"
                                : "use the section logging of corosync.conf"};
  if (name == "PCMK_fail_fast") return {Fate::kLost, "systemd restarts a daemon that has crashed"};
  if (name.starts_with("PCMK_ipc_")) return {Fate::kNeedless, "Systole's local socket needs no tuning"};
  return {Fate::kLost, "Systole has no such setting"};
}

bool is_of_the_stack(std::string_view name) { return name.starts_with("PCMK_") || name.starts_with("SBD_"); }

VariableFate fate_of(const std::string& name, const std::string& given, const Environment& environment,
                     HostRole role) {
  if (!is_of_the_stack(name)) {
    const bool passed = name == "PATH" || common_environment({}, {{name, given}})[name] == given;
    if (passed) return {Fate::kForAgents, name, "agents inherit it"};
    return {Fate::kLost, name, "Systole does not read it, and does not pass it to agents"};
  }
  const std::string value = lower_case(trimmed(given));
  Effect effect = name.starts_with("PCMK_")   ? effect_for_pacemaker(name, value, role)
                  : role == HostRole::kMember ? effect_for_sbd(name, value, environment)
                                              : Effect{Fate::kLost, "a remote node uses no watchdog"};
  return {effect.fate, fmt::format("{}={}", name, given), std::move(effect.reason)};
}

}  // namespace

HostSettings host_settings(const Environment& environment) {
  const auto value = [&](const char* name) { return value_in(environment, name); };
  const int delay =
      sbd_has_disk(environment) ? 0 : parse_boot_delay(value("SBD_DELAY_START"), environment).value_or(0);
  return {.start_state = parse_start_state(value("PCMK_node_start_state")).value_or(StartState::kDefault),
          .panic = parse_panic_action(value("PCMK_panic_action")).value_or(PanicAction{}),
          .action_limit = number_up_to(value("PCMK_node_action_limit"), kMostActions).value_or(0),
          .boot_delay = Seconds(delay)};
}

std::vector<VariableFate> variable_fates(const Environment& environment, HostRole role) {
  std::vector<VariableFate> fates;
  for (const auto& [name, value] : environment)
    if (!value.empty()) fates.push_back(fate_of(name, value, environment, role));
  return fates;
}

std::vector<std::string> lost_variables(const Environment& environment, HostRole role) {
  std::vector<std::string> sentences;
  for (const VariableFate& fate : variable_fates(environment, role))
    if (fate.kind == Fate::kLost && is_of_the_stack(fate.setting))
      sentences.push_back(fmt::format("{} has no effect: {}", fate.setting, fate.reason));
  return sentences;
}

}  // namespace systole::lrmd
