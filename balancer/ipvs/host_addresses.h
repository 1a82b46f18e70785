// This host's addresses, and which of them it has only as a real server.
#pragma once

#include <set>

#include "balancer/config/address.h"
#include "balancer/ipvs/ledger.h"

namespace systole::balancer {

struct HostAddresses {
  std::set<Address> held;      // On some interface where LVSRealServer has not put them.
  std::set<Address> accepted;  // Put on an interface by LVSRealServer. They may be held as well.

  bool operator==(const HostAddresses&) const = default;
};

// The setting that LVSRealServer claims in the ledger.
std::string address_key(const std::string& address, const std::string& device);

Result<HostAddresses> read_host_addresses();

}  // namespace systole::balancer
