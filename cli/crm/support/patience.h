// How long a corosync.conf lets a node be paused or cut off, under Systole's ring and under Corosync. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/time.h"
#include "membership/config/config.h"

namespace systole::crm {

inline constexpr Milliseconds kCorosyncToken{3000}, kCorosyncTokenCoefficient{650};  // Its defaults in 3.1.

Milliseconds ring_patience(const membership::ClusterConfig& config);
// `config` is the parsed form of `text`.
Milliseconds corosync_patience(std::string_view text, const membership::ClusterConfig& config);
// By then the others have a view without a node that is silent: what RingStatus::patience will say, under the
// file's provider.
Milliseconds longest_exclusion(std::string_view text, const membership::ClusterConfig& config);

// Such as "8.0 s", rounded down.
std::string patience_text(Milliseconds patience);

}  // namespace systole::crm
