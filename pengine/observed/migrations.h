// A live migration leaves entries on two nodes. Each node's history is read by itself first; this corrects
// the result by what the other side tells.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "pengine/observed/history.h"
#include "pengine/observed/observed.h"

namespace systole::pengine::engine {

// The history of the resource on a node; empty if there is none.
using HistoryOn = std::function<std::vector<Entry>(NodeId)>;

// `source` has a migrate_to in its history.
void account_for_migration(const Configuration& config, NodeId source, bool source_online,
                           const HistoryOn& history, ResourceState& state);

}  // namespace systole::pengine::engine
