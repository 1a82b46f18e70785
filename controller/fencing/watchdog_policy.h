// How long watchdog fencing waits, and on which nodes the configuration allows it. Pure.
// Source: "Pacemaker Explained", cluster options stonith-watchdog-timeout and have-watchdog.
#pragma once

#include <optional>
#include <string>

#include "base/local_time.h"
#include "base/result.h"
#include "cib/document.h"
#include "cib/fencing/registry.h"
#include "membership/config/config.h"

namespace systole::controller {

// stonith-watchdog-timeout; for a negative value, twice `local_timeout` (SBD_WATCHDOG_TIMEOUT).
// Errors: kUnsupported if it is zero; kInvalidConfig, with the reason, if other settings rule watchdogs out.
Result<Milliseconds> watchdog_timeout(const cib::Document& document, LocalTime now,
                                      const membership::ClusterConfig& config,
                                      std::optional<Seconds> local_timeout);

// Whether no fence_watchdog resource is configured, or one that is not stopped has the node or no host list.
bool may_use_watchdog(const cib::fencing::Registry& registry, const std::string& node);

}  // namespace systole::controller
