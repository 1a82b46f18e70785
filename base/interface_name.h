// The names that Systole may give to a network interface that it creates.
#pragma once

#include <string_view>

namespace systole {

inline constexpr std::size_t kLongestInterfaceName = 15;  // IFNAMSIZ - 1

// The kernel takes '%' for a pattern, and has sysctl directories named "all" and "default".
constexpr bool can_name_new_interface(std::string_view name) {
  return !name.empty() && name.size() <= kLongestInterfaceName && !name.starts_with('.') && name != "all" &&
         name != "default" && name.find_first_of("/:% \t\r\n") == std::string_view::npos;
}

}  // namespace systole
