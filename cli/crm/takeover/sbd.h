// What must change when Pacemaker's cluster fences with sbd, through a shared disk or the watchdog alone.
#pragma once

#include <string>

#include "cli/crm/takeover/conversion.h"
#include "membership/config/config.h"

namespace systole::crm::takeover {

struct SbdHost {
  std::string settings;  // The text of its environment file, and then of Systole's.
  bool running = false;
  bool apart = false;  // It runs, and systole.service does not require it.
};

SbdHost read_sbd_host();

enum class Moment { kBeforeSwitch, kAfterSwitch };
void check_sbd(const SbdHost& host, const membership::ClusterConfig& config, Moment moment,
               Conversion& conversion);

}  // namespace systole::crm::takeover
