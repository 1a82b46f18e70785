// Runs the health check of a cluster resource, for systole-check. It blocks.
#pragma once

#include <vector>

#include "balancer/config/resource_check.h"
#include "base/check_state.h"
#include "base/net/address.h"

namespace systole::balancer {

struct CheckEnd {
  CheckExit exit;
  std::string reason;
  CheckState state = {};

  std::string output() const;  // As base/monitor_options.h describes it.
};

// Those to which this host has a route, or else all; IPv4 first. None if the name is unknown.
std::vector<Address> addresses_of(const std::string& host);

// Asks one address after the other, until the server answers at one. A check that fails, or finds the server
// loading, is repeated for as long as `patience`.
CheckEnd run_resource_check(const ResourceCheck& check, const std::vector<Address>& addresses,
                            Milliseconds patience);

}  // namespace systole::balancer
