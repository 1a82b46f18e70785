#include "pengine/observed/migrations.h"

#include "base/ocf.h"
#include "pengine/observed/presence.h"

namespace systole::pengine::engine {
namespace {

// Whether it says, once it has succeeded, that the resource is or is not on its node.
bool settles(const Entry& entry) {
  return entry.task == Task::kStart || entry.task == Task::kStop || entry.task == Task::kMigrateFrom ||
         entry.task == Task::kPromote || entry.task == Task::kDemote || entry.probe();
}

// What one departure adds to the histories of its two nodes.
struct Amendment {
  NodeId vacated;   // It is not active there, but a stop is due.
  NodeId presumed;  // It may be active there although that node's history does not say so.
  bool restart = false, failed = false;
  std::optional<PartialMigration> under_way;
};

// What each side did after the source's migrate_to.
struct Sequel {
  bool source_stopping = false, source_restarted = false;
  const Entry* arrival = nullptr;  // The target's migrate_from.
  bool target_settled = false;     // The target has a later word on the resource than the migration.
};

Sequel sequel_of(std::span<const Entry> after, const Entry& departure, const std::vector<Entry>& at_target) {
  Sequel sequel;
  for (const Entry& entry : after) {
    if (!settles(entry) || is_failure(entry, true) || (entry.probe() && entry.pending())) continue;
    const bool down = entry.task == Task::kStop || (entry.probe() && entry.exit_code == ocf::kNotRunning);
    sequel.source_stopping = down && entry.pending();
    sequel.source_restarted |= !down;
  }
  for (const Entry& entry : at_target) {
    const bool answers =
        entry.task == Task::kMigrateFrom && entry.text("migrate_source") == departure.text("migrate_source");
    if (answers && (in_one_transition(departure, entry) || !is_later(departure, entry)))
      sequel.arrival = &entry;
    else if (settles(entry) && !entry.pending() && (sequel.arrival || is_later(entry, departure)))
      sequel.target_settled = true;
  }
  return sequel;
}

Amendment correction_for(const Configuration& config, const Table<NodeId, NodeState>& nodes, NodeId source,
                         const HistoryOn& history, const ResourceState& state) {
  const std::vector<Entry> at_source = history(source);
  const auto last = std::find_if(at_source.rbegin(), at_source.rend(),
                                 [](const Entry& e) { return e.task == Task::kMigrateTo; });
  if (last == at_source.rend()) return {};
  const Entry& departure = *last;
  const NodeId target = config.find_node(departure.text("migrate_target"));
  if (!target || target == source) return {};
  const std::vector<Entry> at_target = history(target);
  const Sequel sequel = sequel_of({last.base(), at_source.end()}, departure, at_target);
  if (sequel.source_restarted) return {};
  const bool failed = is_failure(departure, true);
  const Activity* on_source = state.on(source);
  const bool on_target = state.on(target) != nullptr;
  if (sequel.arrival && !sequel.arrival->pending()) {
    // A failure on the source is that of its stop.
    if (failed || is_failure(*sequel.arrival, true) || !on_source || on_source->failure) return {};
    // A stop hides the start before it. But if the target is done with the resource, this one ends a later
    // stay.
    if (sequel.source_stopping && sequel.target_settled && !on_target) return {};
    return {.vacated = source};
  }
  // A target that has told nothing yet is probed before anything relies on it. One that is gone runs nothing.
  const bool silent = std::ranges::all_of(at_target, [](const Entry& e) { return e.probe() && e.pending(); });
  if (silent && (nodes[target].online || departure.pending())) return {};
  if (departure.pending()) {
    // Nobody will tell how it ended, and some agents bring it up on the target with this half already.
    return {.vacated = !nodes[source].online && !on_target && !sequel.target_settled ? target : NodeId()};
  }
  const bool remains = on_source != nullptr && !sequel.source_stopping;
  // It has left the source, and is not on the target either.
  if ((silent || sequel.target_settled) && !on_target) return {.restart = remains, .failed = remains};
  Amendment correction{.presumed = on_target ? NodeId() : target};
  if (!failed && remains)
    correction.under_way = PartialMigration{source, target};
  else
    correction.restart = !on_target;
  return correction;
}

}  // namespace

void account_for_migrations(const Configuration& config, const Table<NodeId, NodeState>& nodes,
                            std::span<const NodeId> sources, const HistoryOn& history, ResourceState& state) {
  std::vector<Amendment> corrections;
  corrections.reserve(sources.size());
  for (const NodeId source : sources)
    corrections.push_back(correction_for(config, nodes, source, history, state));
  for (const Amendment& correction : corrections) {
    if (!correction.vacated) continue;
    std::erase_if(state.active, [&](const Activity& at) { return at.node == correction.vacated; });
    state.left_behind.push_back(correction.vacated);
  }
  for (const Amendment& correction : corrections) {
    if (correction.presumed && !state.on(correction.presumed))
      state.active.insert(state.active.begin(), {.node = correction.presumed});
    if (correction.under_way) state.migration = correction.under_way;
    if (correction.restart) state.recovery = Recovery::kRestart;
    state.failed |= correction.failed;
  }
}

}  // namespace systole::pengine::engine
