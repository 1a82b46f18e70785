// The requests that a restart consists of. The daemon stores them, and the tools predict with them. Pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "base/result.h"
#include "cib/reading/restarts.h"

namespace systole::pengine {

// One for each active instance in the resources, or only for those on `node`. Of a bundle, the containers are
// restarted. kInvalidConfig says why a resource cannot be restarted.
Result<std::vector<cib::restarts::Request>> restart_requests(const cib::Document& document, LocalTime now,
                                                             std::span<const std::string> resources,
                                                             const std::string& node, bool rolling);

}  // namespace systole::pengine
