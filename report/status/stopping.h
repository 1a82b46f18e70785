// What a node that was asked to stop is still waiting for, as a person reads it.
#pragma once

#include <string>

#include "report/status/cluster_view.h"

namespace systole::cli {

// "n1 still stops: db (Stopping) and web run there". What is not managed runs on, and nobody waits for it.
std::string still_stopping(const ClusterView& view, const std::string& node);

}  // namespace systole::cli
