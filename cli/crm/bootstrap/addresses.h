// Chooses a node's address for each link. `interfaces` are the values of -i: interface names or addresses.
#pragma once

#include <string>
#include <vector>

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

struct LinkChoice {
  std::vector<std::string> interfaces;
  bool ipv6 = false;
  bool two_links = false;
};

// Without -i: the address of the host name, else that of the default route's interface, else the first one.
Result<std::vector<std::string>> first_node_addresses(Machine& machine, const LinkChoice& choice);
// Without -i: for each link, the address from which the machine reaches `member` on that link.
Result<std::vector<std::string>> joining_addresses(Machine& machine,
                                                   const std::vector<std::string>& interfaces,
                                                   const ConfFile& conf, const ConfiguredNode& member);
// A ringX_addr as the daemon on `machine` resolves it.
Result<std::string> numeric_address(Machine& machine, const ConfFile& conf, const std::string& address);

}  // namespace systole::crm::bootstrap
