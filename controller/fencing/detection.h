// How long the ring takes to notice that a node is lost.
#pragma once

#include "membership/config/config.h"

namespace systole::controller {

inline Milliseconds longest_detection(const membership::TotemOptions& totem) {
  return totem.token + totem.consensus.value_or(totem.token * 6 / 5);
}

// Systole's ring gives a silent node up when the token expires. Corosync also waits for the consensus
// timeout.
inline Milliseconds usual_detection(const membership::ClusterConfig& config) {
  return config.provider == membership::Provider::kRing ? config.totem.token
                                                        : longest_detection(config.totem);
}

}  // namespace systole::controller
