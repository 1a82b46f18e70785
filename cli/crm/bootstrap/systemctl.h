// The local host's systemd, through systemctl and journalctl.
#pragma once

#include <string>
#include <string_view>

#include "cli/crm/bootstrap/host.h"

namespace systole::crm::bootstrap {

Result<UnitState> query_unit(const std::string& name);    // Without systemd no unit is installed.
UnitState parse_unit_state(std::string_view properties);  // The output of `systemctl show`.
Result<void> control_service(const char* unit, ServiceAction action);
Result<void> control_corosync(CorosyncAction action);
Result<std::string> service_log_tail();

}  // namespace systole::crm::bootstrap
