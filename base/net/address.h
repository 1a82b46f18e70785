// IP addresses as values: their text, their prefixes, and the form that sockets take. Pure; what asks the
// host is in base/os/addresses.h.
#pragma once

#include <sys/socket.h>

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace systole {

enum class Family { kIpv4, kIpv6 };

// The prefix length of a single host.
constexpr unsigned host_prefix(Family family) { return family == Family::kIpv4 ? 32 : 128; }

// IPv4 sorts before IPv6. An IPv4 address that is mapped into IPv6, such as ::ffff:10.0.0.1, is an IPv6
// address.
struct Address {
  Family family = Family::kIpv4;
  std::array<std::uint8_t, 16> bytes{};  // Network order. IPv4 uses the first four; the others are zero.

  bool v6() const { return family == Family::kIpv6; }
  unsigned bits() const { return host_prefix(family); }
  std::size_t size() const { return bits() / 8; }
  bool loopback() const;
  bool link_local() const { return v6() && bytes[0] == 0xfe && (bytes[1] & 0xc0) == 0x80; }
  auto operator<=>(const Address&) const = default;
};

// Four decimal numbers without leading zeros, or an IPv6 address without brackets and without a scope.
std::optional<Address> parse_ip(std::string_view text);
// The same, but a scope such as "%eth0" may follow. It is not looked at.
inline std::optional<Address> parse_scoped_ip(std::string_view text) {
  return parse_ip(text.substr(0, text.find('%')));
}
Address address_from(Family family, const void* bytes);  // Reads 4 or 16 bytes.
std::string to_string(const Address& address);           // The shortest form: 10.0.0.1, 2001:db8::1

// For the texts in configuration files and status reports, which can be names. IPv6 addresses must be in
// their shortest form.
inline bool is_loopback(std::string_view address) {
  return address.starts_with("127.") || address == "::1" || address == "localhost";
}

Address netmask_of(Family family, unsigned prefix);
// The number of leading ones, or nothing if other bits are set.
std::optional<unsigned> prefix_of(const Address& netmask);
// Whether the two have the same family, and agree in their first `prefix` bits.
bool within(const Address& address, const Address& network, unsigned prefix);
// The last address of the network.
Address broadcast_of(Address address, unsigned prefix);
// The address `offset` places further on; nothing beyond the last address of its family.
std::optional<Address> offset_address(Address address, unsigned offset);

// An address with a port, for bind() and connect().
class SocketAddress {
 public:
  // `scope` is the number of the interface, for a link-local IPv6 address.
  SocketAddress(const Address& address, std::uint16_t port, std::uint32_t scope = 0);
  // Nothing for a null pointer, and for a family other than IPv4 and IPv6.
  static std::optional<SocketAddress> from(const sockaddr* socket);

  const Address& address() const { return address_; }
  std::uint16_t port() const { return port_; }
  std::uint32_t scope() const { return scope_; }

  int family() const { return storage_.ss_family; }  // AF_INET or AF_INET6.
  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&storage_); }
  socklen_t size() const;

 private:
  Address address_;
  std::uint16_t port_;
  std::uint32_t scope_;
  sockaddr_storage storage_{};
};

}  // namespace systole
