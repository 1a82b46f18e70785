// Asks the scheduler what it would do if a node's failed start of a resource were forgotten. Pure and costly.
#pragma once

#include "base/local_time.h"
#include "cib/document.h"
#include "lrmd/watch/retry_pauses.h"

namespace systole::daemon {

// `resource` as the history names it.
lrmd::Retry forecast_retry(const cib::Document& document, LocalTime now, const std::string& resource,
                           const std::string& node);

}  // namespace systole::daemon
