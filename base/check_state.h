// What a resource's monitor or health check has found out, other than that it passes or fails. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <utility>

namespace systole {

// Why a check does not pass, where that is no reason to recover the resource.
enum class Impairment : std::uint8_t {
  kNone,
  kBusy,  // These three are answers in the server's own protocol, so it lives.
  kRefused,
  kLoading,
  kUnproven,  // It has not been answered yet, so it may be waiting for something else.
};

// Health fails once a check has been impaired for this long.
inline constexpr std::chrono::minutes kLastingImpairment{5};

inline constexpr std::array<std::string_view, 5> kImpairmentNames{"", "busy", "refused", "loading",
                                                                  "unproven"};

inline std::string_view impairment_name(Impairment impairment) {
  return kImpairmentNames.at(std::to_underlying(impairment));
}

inline Impairment impairment_named(std::string_view name) {  // kNone if there is no such name.
  const auto found = std::ranges::find(kImpairmentNames, name);
  return static_cast<Impairment>(found == kImpairmentNames.end() ? 0 : found - kImpairmentNames.begin());
}

struct CheckState {
  Impairment impairment = Impairment::kNone;
  bool lasts = false;                    // No check has passed for kLastingImpairment.
  std::int64_t certificate_expires = 0;  // Unix seconds, if that is soon or past. Otherwise 0.
  bool ended = false;  // A program or unit without a monitor of its own has ended without an error.

  bool operator==(const CheckState&) const = default;
};

}  // namespace systole
