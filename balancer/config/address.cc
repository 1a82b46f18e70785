#include "balancer/config/address.h"

#include <fmt/format.h>

#include <algorithm>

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
  if (!text.starts_with('[') || !text.ends_with(']')) return parse_ip(text);
  const auto address = parse_ip(text.substr(1, text.size() - 2));
  return address && address->v6() ? address : std::nullopt;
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
  const unsigned host = address->bits();
  if (slash == std::string_view::npos) return Network{*address, host};
  const auto prefix = decimal_up_to(text.substr(slash + 1), host);
  if (!prefix) return std::nullopt;
  return Network{*address, *prefix};
}

std::string to_string(const Endpoint& endpoint) {
  if (endpoint.address.family == Family::kIpv4)
    return fmt::format("{}:{}", to_string(endpoint.address), endpoint.port);
  return fmt::format("[{}]:{}", to_string(endpoint.address), endpoint.port);
}

std::string to_string(const Network& network) {
  return fmt::format("{}/{}", to_string(network.address), network.prefix);
}

bool is_among(const Endpoint& server, std::span<const Endpoint> patterns) {
  return std::ranges::any_of(patterns, [&](const Endpoint& pattern) { return covers(pattern, server); });
}

}  // namespace systole::balancer
