// Whether the nodes can still fence each other once their quorum device is removed. Pure.
#pragma once

#include "base/local_time.h"
#include "base/result.h"
#include "cib/document.h"
#include "membership/config/config.h"

namespace systole::controller {

// `next` has no quorum device. Error: kInvalidConfig, with the remedy.
Result<void> can_fence_without_device(const cib::Document& document, LocalTime now,
                                      const membership::ClusterConfig& next);

}  // namespace systole::controller
