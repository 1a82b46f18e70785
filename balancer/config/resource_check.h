// The health check of a cluster resource, read from its meta attributes (base/monitor_options.h). Pure.
#pragma once

#include "balancer/config/check.h"
#include "base/monitor_options.h"
#include "base/result.h"

namespace systole::balancer {

// Check::address is the URL's host, which may be a name. Error: kInvalidArgument, which quotes no password.
Result<Check> read_resource_check(const HealthCheckOptions& options);

}  // namespace systole::balancer
