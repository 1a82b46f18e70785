// The scheduler lists its decisions by resource. People expect them in the order in which they happen. Pure.
#pragma once

#include "pengine/scheduler.h"

namespace systole::crm {

// Puts each of the plan's decisions after those whose last action its own last action waits for. Independent
// ones keep their order, and blocked ones come last.
void sort_by_turn(pengine::Plan& plan);

}  // namespace systole::crm
