// Streaks: failures of a resource that follow each other on one node. The node counts them in the entry of
// its last failure, so whatever erases that entry ends the streak. docs/design/scheduler.md has the rule.
#pragma once

#include "pengine/observed/presence.h"

namespace systole::pengine::engine {

// The operation under which a fail count holds the starts that have failed by their health checks.
inline constexpr std::string_view kCheckCounter = "health-check";
// The attribute of the entry of such a start.
inline constexpr const char* kFailedByCheck = "failed-by-check";

// Adds the streak to `entry`, a new last failure. `before` is the entry that it replaces, and may be null.
// `history` is the resource's history on that node, within the whole CIB.
void continue_streak(pugi::xml_node entry, pugi::xml_node before, pugi::xml_node history);

// Whether the entry is a counted failure of a primary, or of a start that follows one.
bool counts_for_primary(const Entry& entry);

// The streak that a history ends with, without its node and failure. `incident` is one of `presence`.
std::optional<Streak> read_streak(const Incident& incident, const Presence& presence,
                                  std::span<const Entry> entries, std::int64_t now);

}  // namespace systole::pengine::engine
