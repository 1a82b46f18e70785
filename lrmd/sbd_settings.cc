#include "lrmd/sbd_settings.h"

#include <algorithm>

#include "base/directories.h"
#include "base/text.h"

namespace systole::lrmd {

Result<void> check_sbd_disks(const std::vector<std::string>& disks) {
  if (disks.empty() || disks.size() > 3)
    return fail(Errc::kInvalidConfig, "SBD takes one to three disks, and {} are named", disks.size());
  for (const std::string& disk : disks) {
    if (!disk.starts_with('/') || disk.find_first_of(" \t\r\n\"'\\$`;") != std::string::npos)
      return fail(Errc::kInvalidConfig, "the SBD disk \"{}\" is not a plain absolute path", disk);
    if (std::ranges::count(disks, disk) > 1)
      return fail(Errc::kInvalidConfig, "the SBD disk {} is named twice", disk);
  }
  return {};
}

Result<SbdSettings> sbd_settings(const Environment& environment) {
  const auto value = [&](const char* name) {
    const auto found = environment.find(name);
    return found == environment.end() ? std::string() : std::string(trimmed(found->second));
  };
  const auto wrong = [](std::string_view why) {
    return fail(Errc::kInvalidConfig, "{} is set, but {}. Correct that in " SYSTOLE_ENVIRONMENT_FILE,
                kOwnSbdDisks, why);
  };
  if (value(kOwnSbdDisks).empty()) {
    std::vector<std::string> disks = split(value("SBD_DEVICE"), "; \t");
    if (!check_sbd_disks(disks)) disks.clear();  // Only stonith:sbd needs them, and says that there are none.
    return SbdSettings{std::move(disks)};
  }
  const std::string mode = lower_case(value("SBD_STARTMODE"));
  SbdSettings settings{split(value(kOwnSbdDisks), "; \t"), true, value("SBD_WATCHDOG_DEV"), mode == "clean"};
  if (const auto fit = check_sbd_disks(settings.disks); !fit) return wrong(fit.error().message);
  if (settings.watchdog.empty() || (settings.watchdog.contains('/') && !settings.watchdog.starts_with('/')) ||
      settings.watchdog == "/dev/null")
    return wrong("SBD_WATCHDOG_DEV names no watchdog, and only that makes a fencing certain");
  if (!mode.empty() && mode != "always" && mode != "clean")
    return wrong("SBD_STARTMODE is neither always nor clean");
  return settings;
}

}  // namespace systole::lrmd
