// Network addresses as configuration files and status reports write them.
#pragma once

#include <string_view>

namespace systole {

// IPv6 addresses must be in their shortest form.
inline bool is_loopback(std::string_view address) {
  return address.starts_with("127.") || address == "::1" || address == "localhost";
}

}  // namespace systole
