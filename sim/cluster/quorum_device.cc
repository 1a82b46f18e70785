#include "sim/cluster/quorum_device.h"

namespace systole::sim {
namespace {
constexpr Duration kWellLook = Milliseconds(100);
}

SimDevice::SimDevice(World& world, const membership::ClusterConfig& config) : world_(world), config_(config) {
  look();
}

// Who sleeps, or has woken, finds out by its own time.
void SimDevice::look() {
  world_.after_ring(kWellLook, [this] {
    if (world_.pausing()) touch();
    look();
  });
}

// Its longest waits are for leases to end: one after the other where the network is in trouble that lasts.
bool SimDevice::settled() const {
  const Duration lease = config_.quorum.device.timeout;
  return world_.ring_now() > touched_ + (world_.whole() ? lease + lease / 2 : 3 * lease);
}

}  // namespace systole::sim
