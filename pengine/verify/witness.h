// A witness is for test programs. While one is set, every plan gets both checks, whoever asks for it and with
// whatever options, and the witness is told each violation. The plans are the same with it and without.
#pragma once

#include "pengine/scheduler.h"

namespace systole::pengine::engine::verifier {

using Witness = void (*)(const Violation& violation);

// Set it before any thread plans.
inline Witness witness = nullptr;

}  // namespace systole::pengine::engine::verifier
