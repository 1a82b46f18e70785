#include "admin/findings/ports/host_networks.h"

#include <ifaddrs.h>
#include <netinet/in.h>

#include <cstring>
#include <memory>

namespace systole::cli {
namespace {

std::optional<balancer::Address> ip_address_in(const sockaddr* socket) {
  if (socket == nullptr || (socket->sa_family != AF_INET && socket->sa_family != AF_INET6))
    return std::nullopt;
  const bool ipv4 = socket->sa_family == AF_INET;
  balancer::Address address{ipv4 ? balancer::Family::kIpv4 : balancer::Family::kIpv6};
  const std::size_t offset = ipv4 ? offsetof(sockaddr_in, sin_addr) : offsetof(sockaddr_in6, sin6_addr);
  std::memcpy(address.bytes.data(), reinterpret_cast<const char*>(socket) + offset, address.size());
  return address;
}

}  // namespace

std::vector<HostNetwork> host_networks() {
  std::vector<HostNetwork> found;
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return found;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> list(first, &::freeifaddrs);
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    const auto address = ip_address_in(each->ifa_addr), netmask = ip_address_in(each->ifa_netmask);
    const auto prefix = netmask ? balancer::prefix_of(*netmask) : std::nullopt;
    if (address && prefix) found.push_back({each->ifa_name, {*address, *prefix}});
  }
  return found;
}

}  // namespace systole::cli
