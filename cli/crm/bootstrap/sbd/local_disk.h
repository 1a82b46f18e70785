// This host's side of setting SBD up: its disks and its watchdog. host.h says what each function does.
#pragma once

#include "cli/crm/bootstrap/host.h"

namespace systole::crm::bootstrap {

Result<SbdDiskState> examine_sbd_disk(const std::string& path);
Result<void> write_sbd_header(const std::string& path, const SbdHeaderChange& change);
Result<std::string> find_watchdog(const std::string& device_or_driver);

}  // namespace systole::crm::bootstrap
