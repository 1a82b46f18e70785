#include "agents/ipaddr/address.h"

#include "base/text.h"

namespace systole::agents {

Result<Address> parse_address(std::string_view text) {
  if (const auto address = parse_ip(text)) return *address;
  return fail(Errc::kInvalidArgument, "'{}' is not an IPv4 or IPv6 address", text);
}

std::string to_string(const Mac& mac) {
  return fmt::format("{:02x}:{:02x}:{:02x}:{:02x}:{:02x}:{:02x}", mac[0], mac[1], mac[2], mac[3], mac[4],
                     mac[5]);
}

Result<unsigned> parse_prefix(std::string_view text, bool v6) {
  const unsigned most = v6 ? 128 : 32;
  if (const auto number = number_from<unsigned>(text); number && *number <= most) return *number;
  if (const auto mask = parse_ip(text); mask && !mask->v6() && !v6)
    if (const auto ones = prefix_of(*mask)) return *ones;
  return fail(Errc::kInvalidArgument, "'{}' is not a prefix length from 0 to {}{}", text, most,
              v6 ? "" : " or a netmask");
}

std::optional<Mac> parse_mac_digits(std::string_view text) {
  std::string digits(text);
  std::erase_if(digits, [](char c) { return c == ':' || c == '-'; });
  Mac mac{};
  if (digits.size() != 2 * mac.size()) return std::nullopt;
  for (std::size_t i = 0; i < mac.size(); ++i) {
    const auto byte = leading_hex_byte(std::string_view(digits).substr(2 * i));
    if (!byte) return std::nullopt;
    mac[i] = *byte;
  }
  return mac;
}

}  // namespace systole::agents
