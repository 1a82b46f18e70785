// Which device a watchdog's driver has. The numbers follow the order in which the drivers were loaded, so
// they can differ after each boot.
#pragma once

#include <string>

namespace systole::stonith {

std::string watchdog_of_driver(const std::string& driver);  // Empty: it has none.
// SBD_WATCHDOG_DEV is a path or a driver. For a driver without a device, this is a path that does not exist.
std::string watchdog_path(const std::string& setting);

}  // namespace systole::stonith
