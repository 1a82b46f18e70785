// What can be worked out by replaying a journal. These take time in proportion to the CIB's size: call them
// through Journal::inspect().
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cib/journal/dropped_change.h"
#include "cib/journal/journal.h"

namespace systole::cib {

// Entry `sequence` as a patch: from the entry before it or, for a CIB that lost a merge, from the winner.
// Empty if the configuration is the same. Error: kNotFound.
Result<std::string> entry_difference(JournalReader& journal, std::int64_t sequence);

// The CIB before and after entry `sequence`, as XML without status. Error: kNotFound.
Result<std::pair<std::string, std::string>> entry_sides(JournalReader& journal, std::int64_t sequence);

// Whether `history[index]` lost a merge and was replaced by `history[index - 1]`; `history` is newest first.
// A node that crashes between the two entries keeps its CIB.
bool was_superseded(const std::vector<JournalEntry>& history, std::size_t index);

// For each entry of `history`, whether it is of the side that lost a merge, or of another cluster.
std::vector<bool> lost_entries(const std::vector<JournalEntry>& history);

// The changes that were lost with the superseded CIB `history[loser]`, oldest first. Left out are the
// cluster's own changes, which it repeats by itself, those whose result the winner has anyway, and the ids in
// `ignored`.
Result<std::vector<DroppedChange>> find_dropped_changes(JournalReader& journal,
                                                        const std::vector<JournalEntry>& history,
                                                        std::size_t loser,
                                                        const std::set<std::string>& ignored);

}  // namespace systole::cib
