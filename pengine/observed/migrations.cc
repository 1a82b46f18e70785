#include "pengine/observed/migrations.h"

#include "pengine/observed/presence.h"

namespace systole::pengine::engine {
namespace {

// Whether it says, once it has succeeded, that the resource is or is not on its node.
bool settles(const Entry& entry) {
  return entry.task == Task::kStart || entry.task == Task::kStop || entry.task == Task::kMigrateFrom ||
         entry.probe();
}

// The target may have it although its own history does not say so.
void presume_active(ResourceState& state, NodeId target) {
  if (!state.on(target)) state.active.insert(state.active.begin(), {.node = target});
}

void demand_restart(ResourceState& state) { state.recovery = Recovery::kRestart; }

// What each side did after the source's migrate_to.
struct Sequel {
  bool source_stopped = false, source_stopping = false, source_restarted = false;
  const Entry* arrival = nullptr;  // The target's migrate_from.
  bool target_settled = false;     // The target has a later word on the resource than the migration.
};

Sequel sequel_of(std::span<const Entry> after, const Entry& departure, const std::vector<Entry>& at_target) {
  Sequel sequel;
  for (const Entry& entry : after) {
    if (!settles(entry) || is_failure(entry, true) || (entry.probe() && entry.pending())) continue;
    const bool down = entry.task == Task::kStop || (entry.probe() && entry.exit_code == ocf::kNotRunning);
    sequel.source_stopping = down && entry.pending();
    sequel.source_stopped = down && !entry.pending();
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

}  // namespace

void account_for_migration(const Configuration& config, NodeId source, bool source_online,
                           const HistoryOn& history, ResourceState& state) {
  const std::vector<Entry> at_source = history(source);
  const auto last = std::find_if(at_source.rbegin(), at_source.rend(),
                                 [](const Entry& e) { return e.task == Task::kMigrateTo; });
  if (last == at_source.rend()) return;
  const Entry& departure = *last;
  const NodeId target = config.find_node(departure.text("migrate_target"));
  if (!target || target == source) return;
  const std::vector<Entry> at_target = history(target);
  const Sequel sequel = sequel_of({last.base(), at_source.end()}, departure, at_target);
  if (sequel.source_restarted) return;
  const bool failed = is_failure(departure, true);
  if (sequel.arrival && !sequel.arrival->pending()) {
    if (failed || is_failure(*sequel.arrival, true) || !state.on(source)) return;
    if (state.on(source)->failure) return;  // Its stop has failed.
    std::erase_if(state.active, [&](const Activity& a) { return a.node == source; });
    state.left_behind.push_back(source);
    return;
  }
  // A target without any history is probed before anything relies on it.
  if (at_target.empty()) return;
  if (departure.pending()) {
    // Nobody will tell how it ended, and some agents bring it up on the target with this half already.
    if (!source_online && !state.on(target) && !sequel.target_settled) state.left_behind.push_back(target);
    return;
  }
  if (sequel.target_settled && !state.on(target)) {
    // It has left the source, and is not on the target either.
    if (state.on(source)) {
      state.failed = true;
      demand_restart(state);
    }
    return;
  }
  const bool runs_there = state.on(target) != nullptr;
  presume_active(state, target);
  if (!failed && state.on(source) && !sequel.source_stopping)
    state.migration = {source, target};
  else if (!runs_there)
    demand_restart(state);
}

}  // namespace systole::pengine::engine
