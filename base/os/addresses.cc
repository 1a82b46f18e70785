#include "base/os/addresses.h"

#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netdb.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>

#include "base/check.h"

namespace systole {
namespace {

auto refused_by_system() { return fail(Errc::kIo, "{}", std::strerror(errno)); }

Result<std::vector<SocketAddress>> ask_resolver(const std::string& name, std::uint16_t port, int family,
                                                int flags) {
  // Without a type of socket, each address would come once for every type.
  const addrinfo hints{.ai_flags = flags, .ai_family = family, .ai_socktype = SOCK_DGRAM};
  addrinfo* first = nullptr;
  if (const int error = ::getaddrinfo(name.c_str(), nullptr, &hints, &first); error != 0)
    return fail(error == EAI_AGAIN ? Errc::kUnavailable : Errc::kNotFound, "{}", ::gai_strerror(error));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, ::freeaddrinfo);
  std::vector<SocketAddress> found;
  for (const addrinfo* each = first; each != nullptr; each = each->ai_next)
    if (const auto socket = SocketAddress::from(each->ai_addr))
      found.emplace_back(socket->address(), port, socket->scope());
  check(!found.empty(), "the resolver succeeds only with an address");
  return found;
}

}  // namespace

std::string scoped_text(const SocketAddress& socket) {
  std::array<char, NI_MAXHOST> text{};
  ::getnameinfo(socket.get(), socket.size(), text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return text.data();
}

Result<SocketAddress> bound_address(int socket) {
  sockaddr_storage storage{};
  socklen_t size = sizeof storage;
  auto* own = reinterpret_cast<sockaddr*>(&storage);
  if (::getsockname(socket, own, &size) != 0) return refused_by_system();
  if (const auto address = SocketAddress::from(own)) return *address;
  return fail(Errc::kInvalidArgument, "not an IP socket");
}

Result<std::vector<HostAddress>> host_addresses() {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return refused_by_system();
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, ::freeifaddrs);
  std::vector<HostAddress> found;
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    const auto own = SocketAddress::from(each->ifa_addr), mask = SocketAddress::from(each->ifa_netmask);
    if (!own) continue;
    found.push_back({.label = each->ifa_name,
                     .address = own->address(),
                     .scope = own->scope(),
                     .prefix = mask ? prefix_of(mask->address()).value_or(0) : 0,
                     .up = (each->ifa_flags & IFF_UP) != 0,
                     .running = (each->ifa_flags & IFF_RUNNING) != 0,
                     .on_loopback = (each->ifa_flags & IFF_LOOPBACK) != 0});
  }
  return found;
}

Result<std::vector<SocketAddress>> resolve(const std::string& name, std::uint16_t port,
                                           std::optional<Family> only) {
  return ask_resolver(name, port, !only ? AF_UNSPEC : *only == Family::kIpv4 ? AF_INET : AF_INET6, 0);
}

Result<SocketAddress> resolve_numeric(const std::string& address, std::uint16_t port) {
  const auto found = ask_resolver(address, port, AF_UNSPEC, AI_NUMERICHOST);
  if (!found) return fail(found.error());
  return found->front();
}

const SocketAddress& preferring(Family family, const std::vector<SocketAddress>& resolved) {
  check(!resolved.empty(), "a name has an address");
  const auto wanted =
      std::ranges::find(resolved, family, [](const auto& each) { return each.address().family; });
  return wanted != resolved.end() ? *wanted : resolved.front();
}

Result<void> NetworkWatch::open(Topics topics) {
  sockaddr_nl groups{.nl_family = AF_NETLINK};
  if (topics.links) groups.nl_groups |= RTMGRP_LINK;
  if (topics.addresses) groups.nl_groups |= RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR;
  socket_.reset(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE));
  if (!socket_.open() ||
      ::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0)
    return refused_by_system();
  return {};
}

void NetworkWatch::clear() const {
  for (char ignored = 0; ::recv(socket_.get(), &ignored, 1, 0) >= 0 || errno == ENOBUFS;) continue;
}

void NetworkWatch::wait() const {
  pollfd waiting{.fd = socket_.get(), .events = POLLIN};
  TEMP_FAILURE_RETRY(::poll(&waiting, 1, -1));
  clear();
}

}  // namespace systole
