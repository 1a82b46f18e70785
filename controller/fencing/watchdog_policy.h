// How long watchdog fencing waits, and on which nodes the configuration allows it. Pure.
// Source: "Pacemaker Explained", cluster options stonith-watchdog-timeout and have-watchdog.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "base/local_time.h"
#include "base/result.h"
#include "cib/document.h"
#include "membership/config/config.h"

namespace systole::controller {

// stonith-watchdog-timeout; for a negative value, twice `local_timeout` (SBD_WATCHDOG_TIMEOUT).
// Errors: kUnsupported if it is zero; kInvalidConfig, with the reason, if other settings rule watchdogs out.
Result<Milliseconds> watchdog_timeout(const cib::Document& document, LocalTime now,
                                      const membership::ClusterConfig& config,
                                      std::optional<Seconds> local_timeout);

// The nodes to which fence_watchdog resources limit it. Nothing: there is no limit.
std::optional<std::set<std::string>> watchdog_nodes(const cib::Document& document);

}  // namespace systole::controller
