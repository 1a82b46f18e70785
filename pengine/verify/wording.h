// Violations as sentences.
#pragma once

#include <string>
#include <string_view>

#include "pengine/scheduler.h"

namespace systole::pengine::engine::verifier {

// "promotion" for "promote".
std::string_view noun(std::string_view task);

// Violation::text, from its other fields and a clause that names the harm.
std::string sentence(const Violation& violation, std::string_view harm);

}  // namespace systole::pengine::engine::verifier
