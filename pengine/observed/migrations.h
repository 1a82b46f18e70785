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

// `sources` have a migrate_to in their histories.
//
// Histories keep the entries of migrations long past. So each departure is judged by what the nodes say about
// themselves, never by what another departure has concluded, and the order of `sources` does not matter.
void account_for_migrations(const Configuration& config, const Table<NodeId, NodeState>& nodes,
                            std::span<const NodeId> sources, const HistoryOn& history, ResourceState& state);

}  // namespace systole::pengine::engine
