#include "cib/fencing/regular_check.h"

#include <fmt/format.h>

#include "base/text.h"

namespace systole::cib::fencing {

bool reports_by_itself(const Device& device) { return device.type == kWatchdogAgent || device.type == "sbd"; }

std::string why_unchecked(const Device& device) {
  if (is_one_of(device.type, "meatware fence_manual")) return "it needs a person";
  // Another action might do anything, and "metadata" is a common way to switch the monitor off.
  if (const auto renamed = device.action_names.find("monitor");
      renamed != device.action_names.end() && !renamed->second.empty() &&
      !is_one_of(renamed->second, "monitor status list"))
    return fmt::format("its pcmk_monitor_action is {}", renamed->second);
  if (device.type == "fence_test" && !device.parameters.contains("monitor_command") &&
      !device.parameters.contains("status_command"))
    return "it has neither a monitor_command nor a status_command";
  return {};
}

}  // namespace systole::cib::fencing
