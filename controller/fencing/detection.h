// How long the ring takes to notice that a node is lost.
#pragma once

#include "membership/node/ring_node.h"

namespace systole::controller {

// `token` plus `consensus`, by corosync.conf. RingStatus has the times of the running ring.
inline Duration longest_detection(const membership::ClusterConfig& config) {
  const membership::RingParameters parameters = membership::ring_parameters(config);
  return parameters.token + parameters.consensus;
}

}  // namespace systole::controller
