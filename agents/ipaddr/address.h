// The addresses in the parameters of agents, and a link's hardware address. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/net/address.h"
#include "base/result.h"

namespace systole::agents {

using Mac = std::array<std::uint8_t, 6>;

Result<Address> parse_address(std::string_view text);  // kInvalidArgument.
std::string to_string(const Mac& mac);
std::optional<Mac> parse_mac_digits(std::string_view text);  // Colons and hyphens are passed over.

// A prefix length ("24") or, for IPv4, a dotted mask ("255.255.255.0"). kInvalidArgument.
Result<unsigned> parse_prefix(std::string_view text, bool v6);

}  // namespace systole::agents
