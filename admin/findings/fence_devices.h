// What the CIB says against fencing devices that the fencer would use. Health, `crm explain` and
// `crm fencing check` all report these. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/fencing_paths.h"

namespace systole::cli {

// One for each device whose start, probe or monitor has failed. It is wrong if a node's fencing depends on
// that, or if the device has failed on every node that may run it.
Findings device_failure_findings(const pengine::FencingPaths& paths, const cib::Document& document);
// Notes on the devices that the cluster cannot check regularly.
Findings unchecked_device_findings(const pengine::FencingPaths& paths);
// Notes on devices that keep the early power query from a node only because their agent is not known, and on
// those for which pcmk_early_query=true can have no effect.
Findings early_query_findings(const pengine::FencingPaths& paths);
// Devices for different nodes that would switch the same machine.
Findings shared_machine_findings(const pengine::FencingPaths& paths);
// Nodes with outlets on several PDUs and no topology. Any one of them then counts as a fencing.
Findings several_feed_findings(const pengine::FencingPaths& paths);

}  // namespace systole::cli
