// The health check of a cluster resource, read from its meta attributes (base/monitor_options.h). Pure.
#pragma once

#include "balancer/config/check.h"
#include "base/monitor_options.h"
#include "base/result.h"

namespace systole::balancer {

struct ResourceCheck {
  Check check;          // Its address is the URL's host, which may be a name.
  bool strict = false;  // It fails where it would be impaired.
};

// Error: kInvalidArgument, which quotes no password.
Result<ResourceCheck> read_resource_check(const HealthCheckOptions& options);

}  // namespace systole::balancer
