// Values that count, such as "+=2". Pure.
#pragma once

#include <string>
#include <string_view>

namespace systole::cib {

// `present` after "++", "--", "+=N" or "-=N". Any other expression is the new value itself.
// What is not a number counts as 0. A count that has reached INFINITY (1,000,000) stays there.
std::string counted(std::string_view present, std::string_view expression);

}  // namespace systole::cib
