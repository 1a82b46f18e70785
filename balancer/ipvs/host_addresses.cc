#include "balancer/ipvs/host_addresses.h"

#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstring>
#include <memory>

namespace systole::balancer {
namespace {

std::optional<Address> address_of(const ifaddrs& entry) {
  const int family = entry.ifa_addr != nullptr ? entry.ifa_addr->sa_family : AF_UNSPEC;
  if (family != AF_INET && family != AF_INET6) return std::nullopt;
  Address address{family == AF_INET ? Family::kIpv4 : Family::kIpv6};
  const std::size_t offset =
      family == AF_INET ? offsetof(sockaddr_in, sin_addr) : offsetof(sockaddr_in6, sin6_addr);
  std::memcpy(address.bytes.data(), reinterpret_cast<const char*>(entry.ifa_addr) + offset, address.size());
  return address;
}

}  // namespace

std::string address_key(const std::string& address, const std::string& device) {
  return fmt::format("address {} on {}", address, device);
}

Result<HostAddresses> read_host_addresses() {
  // First, because it keeps LVSRealServer from changing an address meanwhile. A dry run may have no ledger.
  const std::string directory = ledger_directory();
  std::optional<Ledger> ledger;
  if (::access(directory.c_str(), W_OK) == 0) {
    auto opened = Ledger::open(directory);
    if (!opened) return fail(opened.error());
    ledger = std::move(*opened);
  }
  ifaddrs* list = nullptr;
  if (getifaddrs(&list) != 0)
    return fail(Errc::kIo, "cannot list this host's addresses: {}", std::strerror(errno));
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owned(list, freeifaddrs);
  HostAddresses addresses;
  for (const ifaddrs* entry = list; entry != nullptr; entry = entry->ifa_next) {
    const auto address = address_of(*entry);
    if (!address) continue;
    const std::string label = entry->ifa_name;
    const bool accepted =
        ledger &&
        !ledger->owners_of(address_key(to_string(*address), label.substr(0, label.find(':')))).empty();
    (accepted ? addresses.accepted : addresses.held).insert(*address);
  }
  return addresses;
}

Result<void> AddressWatch::open() {
  socket_.reset(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE));
  const sockaddr_nl groups{.nl_family = AF_NETLINK, .nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};
  if (::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&groups), sizeof groups) == 0) return {};
  return fail(Errc::kIo, "cannot watch this host's addresses: {}", std::strerror(errno));
}

void AddressWatch::clear() const {
  char ignored = 0;
  while (::recv(socket_.get(), &ignored, 1, 0) >= 0 || errno == ENOBUFS) {
  }
}

}  // namespace systole::balancer
