// Drift::object of a failed validate-all.
#pragma once

#include <string_view>

namespace systole::pengine {

inline constexpr std::string_view kFailedValidation = "validate-all";
// It has ended with "not configured". A start that does so stops the resource on all nodes.
inline constexpr std::string_view kRejectedParameters = "parameters";

}  // namespace systole::pengine
