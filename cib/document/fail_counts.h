// The transient node attributes that record failures: fail-count-RESOURCE#OPERATION_INTERVAL and
// last-failure-RESOURCE#OPERATION_INTERVAL. Older ones end with the resource. Pure.
#pragma once

#include <optional>
#include <string_view>

namespace systole::cib {

inline constexpr const char* kFailCount = "fail-count-";
inline constexpr const char* kLastFailure = "last-failure-";

struct FailureAttribute {
  bool is_count = false;  // Otherwise it holds the time of the last failure.
  std::string_view resource;
  std::string_view operation;  // "monitor_10000"; may be empty.
};

inline std::optional<FailureAttribute> failure_attribute(std::string_view name) {
  const bool is_count = name.starts_with(kFailCount);
  if (!is_count && !name.starts_with(kLastFailure)) return std::nullopt;
  name.remove_prefix(std::string_view(is_count ? kFailCount : kLastFailure).size());
  const std::size_t mark = name.find('#');
  return FailureAttribute{is_count, name.substr(0, mark), mark == name.npos ? "" : name.substr(mark + 1)};
}

}  // namespace systole::cib
