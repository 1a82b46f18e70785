// IP addresses, endpoints and networks as comparable values.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace systole::balancer {

enum class Family { kIpv4, kIpv6 };

struct Address {
  Family family = Family::kIpv4;
  std::array<std::uint8_t, 16> bytes{};  // Network order. IPv4 uses the first four; the others are zero.

  std::size_t size() const { return family == Family::kIpv4 ? 4 : 16; }
  auto operator<=>(const Address&) const = default;
};

struct Endpoint {
  Address address;
  std::uint16_t port = 0;

  auto operator<=>(const Endpoint&) const = default;
};

struct Network {
  Address address;
  int prefix = 0;

  auto operator<=>(const Network&) const = default;
};

// The prefix length of a single host: 32 or 128.
inline int host_prefix(Family family) { return family == Family::kIpv4 ? 32 : 128; }

// Numeric forms only. An IPv6 address may be in brackets.
std::optional<Address> parse_address(std::string_view text);
// "10.0.0.1:80", "[2001:db8::1]:80", or an address alone, which has port 0.
std::optional<Endpoint> parse_endpoint(std::string_view text);
// "10.0.0.0/24", or an address alone, which is a host.
std::optional<Network> parse_network(std::string_view text);

std::string to_string(const Address& address);    // 10.0.0.1, 2001:db8::1
std::string to_string(const Endpoint& endpoint);  // 10.0.0.1:80, [2001:db8::1]:80
std::string to_string(const Network& network);    // 10.0.0.0/24

// The netmask with `prefix` leading ones.
Address netmask_of(Family family, int prefix);
// The number of leading ones, or nothing if other bits are set.
std::optional<int> prefix_of(const Address& netmask);
bool contains(const Network& network, const Address& address);
// Whether `pattern` names `server`. Its port 0 stands for every port.
inline bool covers(const Endpoint& pattern, const Endpoint& server) {
  return pattern.address == server.address && (pattern.port == 0 || pattern.port == server.port);
}
inline std::string pattern_text(const Endpoint& pattern) {
  return pattern.port == 0 ? to_string(pattern.address) : to_string(pattern);
}
bool is_among(const Endpoint& server, std::span<const Endpoint> patterns);
// The numerically next address. The highest wraps to zero.
Address successor(Address address);

}  // namespace systole::balancer
