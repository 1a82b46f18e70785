#include "base/net/address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <bit>
#include <cstring>

namespace systole {

bool Address::loopback() const {
  return v6() ? *this == address_from(family, &in6addr_loopback) : bytes[0] == IN_LOOPBACKNET;
}

std::optional<Address> parse_ip(std::string_view text) {
  if (text.find('\0') != text.npos) return std::nullopt;
  Address address{text.find(':') == text.npos ? Family::kIpv4 : Family::kIpv6};
  if (::inet_pton(address.v6() ? AF_INET6 : AF_INET, std::string(text).c_str(), address.bytes.data()) != 1)
    return std::nullopt;
  return address;
}

Address address_from(Family family, const void* bytes) {
  Address address{family};
  std::memcpy(address.bytes.data(), bytes, address.size());
  return address;
}

std::string to_string(const Address& address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(address.v6() ? AF_INET6 : AF_INET, address.bytes.data(), text.data(), text.size());
  return text.data();
}

Address netmask_of(Family family, unsigned prefix) {
  Address mask{family};
  for (std::size_t i = 0; i < mask.size(); ++i) {
    const unsigned ones = std::min(prefix, 8U);
    mask.bytes[i] = static_cast<std::uint8_t>(0xff00U >> ones);
    prefix -= ones;
  }
  return mask;
}

std::optional<unsigned> prefix_of(const Address& netmask) {
  unsigned ones = 0;
  for (const std::uint8_t byte : netmask.bytes) ones += static_cast<unsigned>(std::popcount(byte));
  return netmask_of(netmask.family, ones) == netmask ? std::optional(ones) : std::nullopt;
}

bool within(const Address& address, const Address& network, unsigned prefix) {
  return broadcast_of(address, prefix) == broadcast_of(network, prefix);
}

Address broadcast_of(Address address, unsigned prefix) {
  const Address mask = netmask_of(address.family, prefix);
  for (std::size_t i = 0; i < address.size(); ++i)
    address.bytes[i] |= static_cast<std::uint8_t>(~mask.bytes[i]);
  return address;
}

std::optional<Address> offset_address(Address address, unsigned offset) {
  std::uint64_t carry = offset;
  for (std::size_t i = address.size(); i-- > 0; carry >>= 8U) {
    carry += address.bytes[i];
    address.bytes[i] = static_cast<std::uint8_t>(carry);
  }
  return carry == 0 ? std::optional(address) : std::nullopt;
}

SocketAddress::SocketAddress(const Address& address, std::uint16_t port, std::uint32_t scope)
    : address_(address), port_(port), scope_(scope) {
  if (address.v6()) {
    sockaddr_in6 v6{.sin6_family = AF_INET6, .sin6_port = htons(port), .sin6_scope_id = scope};
    std::memcpy(&v6.sin6_addr, address.bytes.data(), sizeof v6.sin6_addr);
    std::memcpy(&storage_, &v6, sizeof v6);
  } else {
    sockaddr_in v4{.sin_family = AF_INET, .sin_port = htons(port)};
    std::memcpy(&v4.sin_addr, address.bytes.data(), sizeof v4.sin_addr);
    std::memcpy(&storage_, &v4, sizeof v4);
  }
}

std::optional<SocketAddress> SocketAddress::from(const sockaddr* socket) {
  if (socket != nullptr && socket->sa_family == AF_INET6) {
    sockaddr_in6 v6{};
    std::memcpy(&v6, socket, sizeof v6);
    return SocketAddress(address_from(Family::kIpv6, &v6.sin6_addr), ntohs(v6.sin6_port), v6.sin6_scope_id);
  }
  if (socket == nullptr || socket->sa_family != AF_INET) return std::nullopt;
  sockaddr_in v4{};
  std::memcpy(&v4, socket, sizeof v4);
  return SocketAddress(address_from(Family::kIpv4, &v4.sin_addr), ntohs(v4.sin_port));
}

socklen_t SocketAddress::size() const { return address_.v6() ? sizeof(sockaddr_in6) : sizeof(sockaddr_in); }

}  // namespace systole
