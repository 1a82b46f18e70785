// What a configuration needs of the host's sysctls and packet filter.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "balancer/config/model.h"

namespace systole::balancer {

// The needs that change while a configuration runs.
struct PresentNeeds {
  bool expires_templates = false;  // Persistent clients leave every server of weight 0 on this host.
  bool sends_connections = true;   // With connection sync, the master daemon runs.

  bool operator==(const PresentNeeds&) const = default;
};

// By path below /proc/sys. `interfaces` are the entries of net/ipv4/conf.
std::map<std::string, std::string> needed_sysctls(const Config& config, PresentNeeds present,
                                                  const std::vector<std::string>& interfaces);

// The IPv6 virtual addresses that real servers have too. A check or a tunnel packet from such an address
// would get no answer, so the host must not choose it as a source.
std::set<Address> shunned_sources(const Config& config);

// The chains of an nftables table of the family inet. Empty if the configuration needs no rule.
std::string needed_chains(const Config& config);

}  // namespace systole::balancer
