// Which part of the CIB an operation addresses.
#pragma once

#include "cib/ops/ops.h"

namespace systole::cib {

// Whether `op` names the status section or a part of it. One that does not may still change only the status.
inline bool is_for_status(const Op& op) {
  return op.section == "status" || op.section == "tickets" || op.xpath.starts_with("/cib/status") ||
         op.xpath.starts_with("//node_state");
}

}  // namespace systole::cib
