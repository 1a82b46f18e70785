// The addresses of this host's interfaces.
#pragma once

#include <string>
#include <vector>

#include "balancer/config/address.h"

namespace systole::cli {

struct HostNetwork {
  std::string interface;
  balancer::Network network;  // The host's own address, with its prefix.
};

std::vector<HostNetwork> host_networks();

}  // namespace systole::cli
