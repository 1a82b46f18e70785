// Labels of single IPv6 addresses in the kernel's policy table (ip-addrlabel(8)). The kernel prefers a source
// that has the label of the destination (RFC 6724), so it avoids an address with a label of its own.
#pragma once

#include <cstdint>
#include <optional>

#include "base/net/address.h"
#include "base/result.h"

namespace systole::balancer {

inline constexpr std::uint32_t kUnusedAddressLabel = 99;

// Of the entry for just this address and all interfaces. Errors: kDenied, kIo.
Result<std::optional<std::uint32_t>> read_address_label(const Address& address);
// Without a label, it removes the entry if there is one. `link` is an interface's number, or 0 for all.
Result<void> write_address_label(const Address& address, std::optional<std::uint32_t> label, int link = 0);

}  // namespace systole::balancer
