// How long the ring takes to notice that a node is lost.
#pragma once

#include "membership/config/config.h"

namespace systole::controller {

// `token` plus `consensus`. RingStatus has the exact times of the running ring.
inline Milliseconds longest_detection(const membership::TotemOptions& totem) {
  return totem.token + totem.consensus.value_or(totem.token * 6 / 5);
}

}  // namespace systole::controller
