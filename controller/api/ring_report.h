// What the local API says of the ring: its counters, links, peers and settings.
#pragma once

#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::ipc {
class Status;
}

namespace systole::controller {

const char* ring_state(membership::RingStatus::State state);  // "OPERATIONAL"…
void add_ring(ipc::Status& out, const membership::RingStatus& ring);
// The timers and limits that the ring uses: what corosync.conf says, or what stands where it says nothing.
void add_settings(ipc::Status& out, const membership::ClusterConfig& config);
// In their place where Corosync does the ring's work: its keys, what they say of links, timers and counters,
// and nothing of what they do not tell. Call it after add_ring().
void add_engine(ipc::Status& out, const membership::EngineKeys& keys);

}  // namespace systole::controller
