// Endpoints and networks as comparable values, and the spelling of addresses in a director's configuration.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/net/address.h"

namespace systole::balancer {

struct Endpoint {
  Address address;
  std::uint16_t port = 0;

  auto operator<=>(const Endpoint&) const = default;
};

struct Network {
  Address address;
  unsigned prefix = 0;

  auto operator<=>(const Network&) const = default;
};

// Numeric forms only. An IPv6 address may be in brackets.
std::optional<Address> parse_address(std::string_view text);
// "10.0.0.1:80", "[2001:db8::1]:80", or an address alone, which has port 0.
std::optional<Endpoint> parse_endpoint(std::string_view text);
// "10.0.0.0/24", or an address alone, which is a host.
std::optional<Network> parse_network(std::string_view text);

std::string to_string(const Endpoint& endpoint);  // 10.0.0.1:80, [2001:db8::1]:80
std::string to_string(const Network& network);    // 10.0.0.0/24

inline bool contains(const Network& network, const Address& address) {
  return within(address, network.address, network.prefix);
}
// Whether `pattern` names `server`. Its port 0 stands for every port.
inline bool covers(const Endpoint& pattern, const Endpoint& server) {
  return pattern.address == server.address && (pattern.port == 0 || pattern.port == server.port);
}
inline std::string pattern_text(const Endpoint& pattern) {
  return pattern.port == 0 ? to_string(pattern.address) : to_string(pattern);
}
bool is_among(const Endpoint& server, std::span<const Endpoint> patterns);

}  // namespace systole::balancer
