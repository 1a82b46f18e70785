// What a configuration needs of the host's sysctls and packet filter.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "balancer/config/model.h"

namespace systole::balancer {

// By path below /proc/sys. `interfaces` are the entries of net/ipv4/conf.
std::map<std::string, std::string> needed_sysctls(const Config& config,
                                                  const std::vector<std::string>& interfaces);

// The chains of an nftables table of the family inet. Empty if the configuration needs no rule.
std::string needed_chains(const Config& config);

}  // namespace systole::balancer
