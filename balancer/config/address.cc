#include "balancer/config/address.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include "base/text.h"

namespace systole::balancer {
namespace {

std::optional<unsigned> decimal_up_to(std::string_view text, unsigned most) {
  const auto value = number_from<unsigned>(text);
  if (!value || *value > most) return std::nullopt;
  return value;
}

}  // namespace

std::optional<Address> parse_address(std::string_view text) {
  const bool bracketed = text.starts_with('[') && text.ends_with(']');
  const std::string bare(bracketed ? text.substr(1, text.size() - 2) : text);
  if (bare.find('\0') != std::string::npos) return std::nullopt;
  Address address;
  if (!bracketed && inet_pton(AF_INET, bare.c_str(), address.bytes.data()) == 1) return address;
  address.family = Family::kIpv6;
  if (inet_pton(AF_INET6, bare.c_str(), address.bytes.data()) == 1) return address;
  return std::nullopt;
}

std::optional<Endpoint> parse_endpoint(std::string_view text) {
  if (const auto alone = parse_address(text)) return Endpoint{*alone, 0};
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto address = parse_address(text.substr(0, colon));
  const auto port = decimal_up_to(text.substr(colon + 1), 65535);
  if (!address || !port || (address->family == Family::kIpv6 && !text.starts_with('['))) return std::nullopt;
  return Endpoint{*address, static_cast<std::uint16_t>(*port)};
}

std::optional<Network> parse_network(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto address = parse_address(text.substr(0, slash));
  if (!address) return std::nullopt;
  const int host = host_prefix(address->family);
  if (slash == std::string_view::npos) return Network{*address, host};
  const auto prefix = decimal_up_to(text.substr(slash + 1), static_cast<unsigned>(host));
  if (!prefix) return std::nullopt;
  return Network{*address, static_cast<int>(*prefix)};
}

std::string to_string(const Address& address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(address.family == Family::kIpv4 ? AF_INET : AF_INET6, address.bytes.data(), text.data(),
            INET6_ADDRSTRLEN);
  return text.data();
}

std::string to_string(const Endpoint& endpoint) {
  if (endpoint.address.family == Family::kIpv4)
    return fmt::format("{}:{}", to_string(endpoint.address), endpoint.port);
  return fmt::format("[{}]:{}", to_string(endpoint.address), endpoint.port);
}

std::string to_string(const Network& network) {
  return fmt::format("{}/{}", to_string(network.address), network.prefix);
}

Address netmask_of(Family family, int prefix) {
  Address mask{family, {}};
  for (std::size_t i = 0; i < mask.size(); ++i) {
    const int ones = std::clamp(prefix - static_cast<int>(i) * 8, 0, 8);
    mask.bytes[i] = static_cast<std::uint8_t>(0xff00 >> ones);
  }
  return mask;
}

std::optional<int> prefix_of(const Address& netmask) {
  int ones = 0;
  for (const std::uint8_t byte : netmask.bytes) ones += std::popcount(byte);
  if (netmask_of(netmask.family, ones) != netmask) return std::nullopt;
  return ones;
}

bool contains(const Network& network, const Address& address) {
  const Address mask = netmask_of(network.address.family, network.prefix);
  for (std::size_t i = 0; i < mask.size(); ++i) {
    if (((network.address.bytes[i] ^ address.bytes[i]) & mask.bytes[i]) != 0) return false;
  }
  return address.family == network.address.family;
}

bool is_among(const Endpoint& server, std::span<const Endpoint> patterns) {
  return std::ranges::any_of(patterns, [&](const Endpoint& pattern) { return covers(pattern, server); });
}

Address successor(Address address) {
  for (std::size_t i = address.size(); i-- > 0;) {
    if (++address.bytes[i] != 0) break;
  }
  return address;
}

}  // namespace systole::balancer
