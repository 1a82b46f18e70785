// The property stonith-watchdog-timeout, by which a configuration asks for watchdog fencing. Pure.
#pragma once

#include "cib/document.h"
#include "cib/document/values.h"
#include "cib/rules/properties.h"

namespace systole::cib::fencing {

// Zero if it is not set. A negative value stands for twice each node's own timeout.
inline Milliseconds signed_watchdog_timeout(const ClusterProperties& properties) {
  return parse_stored_duration(properties.text("stonith-watchdog-timeout")).value_or(Milliseconds::zero());
}

inline bool asks_for_watchdog(const Document& document, LocalTime now = {}) {
  return signed_watchdog_timeout(ClusterProperties(document.root(), now)) != Milliseconds::zero();
}

}  // namespace systole::cib::fencing
