// The services of which a prediction promises nothing, because they go down again and again. Pure.
#pragma once

#include "pengine/analysis/whatif.h"

namespace systole::pengine {

// Those in a crash loop, and those that each recovery of them stops. Sorted.
std::vector<std::string> failing_services(const cib::Document& document, LocalTime now,
                                          const Present& present);

}  // namespace systole::pengine
