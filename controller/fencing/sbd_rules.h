// What a view means for shared-disk fencing (docs/design/sbd.md). Pure.
//
// The two functions belong together: while one partition's view is conclusive, no node outside it may live
// without its disks.
#pragma once

#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::controller {

// Which of the configured nodes a view lacks.
enum class Absentees : std::uint8_t { kNone, kShutDownCleanly, kOthers };

// Whether a probe that returns in this view renews the lease.
bool may_live_without_disks(const membership::ClusterConfig& config, const membership::Quorum& quorum,
                            Absentees absent);
// Whether no node outside this view can renew its lease through the ring.
bool is_conclusive(const membership::ClusterConfig& config, const membership::Quorum& quorum);

}  // namespace systole::controller
