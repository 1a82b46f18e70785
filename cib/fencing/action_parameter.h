// The parameter `action` of a fencing device, which older configurations use in place of pcmk_reboot_action
// and pcmk_off_action.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "base/text.h"

namespace systole::cib::fencing {

// Whether an agent succeeds at `action` without fencing anything, so that it must not replace a fencing.
inline bool fences_nothing(std::string_view action) {
  constexpr std::array<std::string_view, 9> kActions{
      "enable", "list", "list-status", "manpage", "metadata", "monitor", "on", "status", "validate-all"};
  return std::ranges::any_of(kActions, [&](auto each) { return equal_ignoring_case(each, trimmed(action)); });
}

}  // namespace systole::cib::fencing
