// fence-reaction=panic: a node that learns of its own fencing reboots at once.
#pragma once

#include "base/local_time.h"
#include "base/log.h"
#include "base/ports.h"
#include "cib/document.h"

namespace systole::controller {

// Reboots the machine without a shutdown if the property asks for it. The caller goes on to stop its
// resources, in case the reboot fails.
void panic_if_configured(const cib::Document& document, LocalTime now, Processes& processes,
                         const Logger& log);

}  // namespace systole::controller
