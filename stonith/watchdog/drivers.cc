#include "stonith/watchdog/drivers.h"

#include <filesystem>

namespace systole::stonith {

// Source: the kernel's Documentation/ABI/testing/sysfs-class-watchdog. softdog has no hardware device.
std::string watchdog_of_driver(const std::string& driver) {
  namespace fs = std::filesystem;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator("/sys/class/watchdog", error)) {
    const bool has_hardware = fs::exists(entry.path() / "device", error);
    const bool matches =
        has_hardware ? fs::read_symlink(entry.path() / "device/driver/module", error).filename() == driver
                     : driver == "softdog";
    if (matches) return "/dev/" + entry.path().filename().string();
  }
  // This driver does not register in that class.
  return driver == "ipmi_watchdog" ? "/dev/watchdog" : "";
}

std::string watchdog_path(const std::string& setting) {
  if (setting.starts_with('/')) return setting;
  const std::string device = watchdog_of_driver(setting);
  return device.empty() ? "/dev/watchdog-of-" + setting : device;
}

}  // namespace systole::stonith
