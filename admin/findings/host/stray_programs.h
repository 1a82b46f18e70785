// Programs of ocf:systole:Process that run on this host although the cluster does not know their resource.
// That agent finds its program by the resource's name, so a rename and a refresh leave the program behind.
#pragma once

#include "admin/findings/finding.h"
#include "admin/session/context.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

// The resource's name in `systole agent test`, which itself reports what its stop has left.
inline constexpr const char* kTestedResource = "agent-test";

Findings stray_program_findings(const Context& context, Session& session,
                                const pengine::ClusterStatus& status);

}  // namespace systole::cli
