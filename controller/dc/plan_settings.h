// What a plan and the cluster properties say about carrying the plan out and about planning again. Pure.
#pragma once

#include <optional>

#include "controller/dc/transition.h"

namespace systole::controller {

// `cores`: the DC's processors.
TransitionLimits transition_limits(const pengine::Graph& graph, const cib::Document& document, LocalTime now,
                                   unsigned cores);
// After how long the DC plans again although nothing has changed, which is `at_most` or sooner. None: never.
std::optional<Duration> recheck_after(const pengine::Graph& graph, const cib::Document& document,
                                      LocalTime now, std::optional<Duration> at_most);

}  // namespace systole::controller
