// The local host's addresses, routes and UDP ports.
#pragma once

#include <string>
#include <vector>

#include "base/os/fd.h"
#include "cli/crm/bootstrap/host.h"

namespace systole::crm::bootstrap {

// These implement the parts of Host and HostFacts with similar names.
std::vector<InterfaceAddress> interface_addresses();
std::string default_route_interface();
std::vector<std::string> resolve_name(const std::string& name);
Result<std::string> source_address_for(const std::string& address);
Result<void> send_datagram(const Endpoint& to, const std::string& text);

class UdpListener {
 public:
  Result<void> listen(const std::vector<Endpoint>& endpoints);
  std::vector<std::string> received();

 private:
  std::vector<Fd> sockets_;
};

}  // namespace systole::crm::bootstrap
