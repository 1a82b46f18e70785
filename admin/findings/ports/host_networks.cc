#include "admin/findings/ports/host_networks.h"

#include "base/os/addresses.h"

namespace systole::cli {

std::vector<HostNetwork> host_networks() {
  std::vector<HostNetwork> found;
  for (const HostAddress& own : host_addresses().value_or(std::vector<HostAddress>()))
    found.push_back({own.label, {own.address, own.prefix}});
  return found;
}

}  // namespace systole::cli
