// A node's outlets on one PDU as a power device.
#pragma once

#include <memory>

#include "agents/fence/protocol/power.h"

namespace systole::fence::pdu {

Result<std::unique_ptr<PowerDevice>> create_outlets(const Options& options, Trace& trace);

}  // namespace systole::fence::pdu
