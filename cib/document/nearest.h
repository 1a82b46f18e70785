// The known name that a mistyped one was probably meant to be. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace systole::cib {

// The first of the names in `known` that the fewest slips turn into `name`. A slip is one character added,
// left out or replaced, or two swapped; case does not count. Names of 3 to 7 characters may have one slip, up
// to 14 two, longer ones three. Empty when none is that near.
std::string nearest_name(std::string_view name, const std::vector<std::string>& known);

// "; did you mean NAME?", to append to a message. Empty when no name is near.
std::string did_you_mean(std::string_view name, const std::vector<std::string>& known);

}  // namespace systole::cib
