// The defaults that `crm cluster init` gives a new cluster.
#pragma once

#include <string_view>

namespace systole::crm {

// The id of its nvpair in rsc_defaults, by which the shell tells it from a stickiness that a person has set.
inline constexpr std::string_view kInitialStickiness = "initial-resource-stickiness";

}  // namespace systole::crm
