// What the fencer takes from the reader of fencing devices, which it shares with the tools.
#pragma once

#include "cib/fencing/levels.h"
#include "cib/fencing/sbd_report.h"

namespace systole::stonith {

using cib::fencing::Device, cib::fencing::HostCheck, cib::fencing::Level, cib::fencing::Lists,
    cib::fencing::Registry;
using cib::fencing::fixed_outlet, cib::fencing::parse_registry, cib::fencing::why_out_of_reach;
using cib::fencing::kSbdAgent, cib::fencing::kWatchdogAgent, cib::fencing::kWatchdogDevice;

}  // namespace systole::stonith
