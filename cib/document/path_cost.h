// What an XPath may cost. It is evaluated on the main loop, a change's on that of every member, and what one
// can write in a line may take longer than any of them may hang.
#pragma once

#include <string_view>

namespace systole::cib {

// Whether it takes about as long as reading the document some times: paths and unions of them, whose
// predicates look at attributes, positions and what is below the element, and compare with values.
bool is_cheap_path(std::string_view path);

}  // namespace systole::cib
