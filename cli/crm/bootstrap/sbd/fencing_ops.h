// The changes of the CIB by which init switches fencing by SBD disks or by the watchdog on. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cib/document.h"
#include "cib/ops/ops.h"

namespace systole::crm::bootstrap {

// Adds the device stonith-sbd, with its own timeouts if stonith-timeout is shorter than `timeout`. If there
// is a device of the type sbd, it only raises that device's timeouts.
std::optional<cib::Op> sbd_device_op(const cib::Document& document, Seconds timeout);
// Sets stonith-watchdog-timeout. Nothing if it is set.
std::optional<cib::Op> watchdog_timeout_op(const cib::Document& document, Seconds timeout);
// The nodes whose daemons report that they read their slots.
std::vector<std::string> sbd_readers_in(const cib::Document& document);

}  // namespace systole::crm::bootstrap
