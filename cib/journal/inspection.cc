#include "cib/journal/inspection.h"

#include <algorithm>
#include <utility>

#include "cib/document/author.h"
#include "cib/journal/delta.h"
#include "cib/journal/notes.h"
#include "cib/ops/ops.h"

namespace systole::cib {
namespace {

using EntryVisitor = std::function<void(const JournalEntry&, const Document& before, const Document& after)>;

Result<void> advance_to(Document& document, const JournalEntry& entry) {
  if (entry.document.empty()) return replay(document, entry.patch);
  auto parsed = Document::parse(entry.document, kMaxWritten);
  if (!parsed) return fail(std::move(parsed.error()));
  document = std::move(*parsed);
  return {};
}

using Entries = Result<std::vector<JournalEntry>>;

// As JournalReader::range(), but empty if the CIB before entry `first` has been dropped. That entry would
// seem to have created the whole configuration.
Entries range_with_past(JournalReader& journal, std::int64_t first, std::int64_t last) {
  Entries entries = journal.range(first, last);
  if (entries && first > 1 && !entries->empty() &&
      (entries->front().sequence >= first || entries->front().document.empty()))
    entries->clear();
  return entries;
}

// Visits the entries from `first` on. Before the journal's oldest whole document the CIB counts as empty.
Result<void> visit_entries(const Entries& entries, std::int64_t first, const EntryVisitor& visit) {
  if (!entries) return fail(entries.error());
  Document document = Document::empty();
  const auto whole =
      std::ranges::find_if(*entries, [](const JournalEntry& e) { return !e.document.empty(); });
  for (auto entry = whole; entry != entries->end(); ++entry) {
    const bool wanted = entry->sequence >= first && entry->note != kMajorityNote;
    const Document before = wanted ? document.clone() : Document::empty();
    if (auto replayed = advance_to(document, *entry); !replayed)
      return fail(Errc::kCorrupt, "Could not rebuild CIB {} from the journal: {}", to_string(entry->version),
                  replayed.error().message);
    if (wanted) visit(*entry, before, document);
  }
  return {};
}

std::string configuration_patch(const Document& before, const Document& after) {
  return before.configuration_digest() == after.configuration_digest() ? "" : diff(before, after, true);
}

// The entries that led from the fork to a superseded CIB.
struct Branch {
  std::int64_t base = 0;           // The newest entry at or before the fork; 0: the journal has none.
  std::set<std::int64_t> entries;  // After it, including the superseded CIB.
};

// Entries that were dropped at an earlier merge are not part of the branch.
Branch branch_of(const std::vector<JournalEntry>& history, std::size_t loser) {
  const Version fork = fork_in_note(history[loser].note).value_or(history[loser].version);
  Branch branch{0, {history[loser].sequence}};
  Version ceiling = history[loser].version;
  for (std::size_t i = loser + 1; i < history.size() && branch.base == 0; ++i) {
    const Version version{history[i].version.admin_epoch, history[i].version.epoch, 0};
    if (was_superseded(history, i))
      ceiling = std::min(ceiling, fork_in_note(history[i].note).value_or(ceiling));
    if (version > ceiling) continue;
    if (version <= fork)
      branch.base = history[i].sequence;
    else
      branch.entries.insert(history[i].sequence);
  }
  return branch;
}

struct DivergedChange {
  JournalEntry entry;
  Delta delta;
};

bool is_made_by_cluster(const JournalEntry& entry) { return Author::parse(entry.author).is_cluster(); }

// The paths that the changes, taken together, leave different from the winner.
std::set<std::string> lost_paths(const std::vector<DivergedChange>& changes,
                                 const FlatConfiguration& winner) {
  std::set<std::string> lost;
  for (const DivergedChange& change : changes) {
    for (const auto& [path, value] : change.delta.values) {
      const auto theirs = winner.find(path);
      if (theirs == winner.end() ? value.has_value() : value != theirs->second)
        lost.insert(path);
      else
        lost.erase(path);
    }
  }
  return lost;
}

// A change that revises a listed one is listed too, so that applying the list gives the final values.
std::vector<DroppedChange> list_lost(std::vector<DivergedChange> changes, const FlatConfiguration& winner) {
  std::set<std::string> paths = lost_paths(changes, winner);
  std::vector<DroppedChange> dropped;
  for (auto& [entry, delta] : changes) {
    if (std::ranges::none_of(delta.values, [&](const auto& value) { return paths.contains(value.first); }))
      continue;
    for (const auto& value : delta.values) paths.insert(value.first);
    dropped.push_back({change_id(entry.version, entry.when), entry.version,
                       entry.author.empty() ? "an unknown author" : entry.author, entry.when,
                       std::move(delta.summary), std::move(delta.before), std::move(delta.after)});
  }
  return dropped;
}

}  // namespace

bool was_superseded(const std::vector<JournalEntry>& history, std::size_t index) {
  return index > 0 && fork_in_note(history[index].note) && history[index - 1].patch.empty() &&
         history[index - 1].digest != history[index].digest;
}

std::vector<bool> lost_entries(const std::vector<JournalEntry>& history) {
  constexpr Version kNoFork{UINT64_MAX, UINT64_MAX, 0};
  std::vector<bool> lost;
  Version fork = kNoFork;
  for (const JournalEntry& entry : history) {
    if (was_superseded(history, lost.size()) || (!lost.empty() && is_set_aside_note(entry.note)))
      fork = std::min(fork, fork_in_note(entry.note).value_or(Version{}));
    lost.push_back(Version{entry.version.admin_epoch, entry.version.epoch, 0} > fork);
    if (!lost.back()) fork = kNoFork;
  }
  return lost;
}

Result<std::string> entry_difference(JournalReader& journal, std::int64_t sequence) {
  std::optional<std::string> patch;
  bool superseded = false;
  const auto visited = visit_entries(
      range_with_past(journal, sequence, sequence + 1), sequence,
      [&](const JournalEntry& entry, const Document& before, const Document& after) {
        if (entry.sequence == sequence) {
          patch = configuration_patch(before, after);
          superseded = is_superseded_note(entry.note);
        } else if (superseded) {
          patch = configuration_patch(after, before);  // NOLINT(readability-suspicious-call-argument)
        }
      });
  if (!visited) return fail(visited.error());
  if (!patch) return fail(Errc::kNotFound, "The journal of this node has no entry {}", sequence);
  return *patch;
}

Result<std::pair<std::string, std::string>> entry_sides(JournalReader& journal, std::int64_t sequence) {
  const auto without_status = [](const Document& document) {
    const Document copy = document.clone();
    copy.root().remove_child("status");
    return copy.serialize();
  };
  std::optional<std::pair<std::string, std::string>> sides;
  const auto visited = visit_entries(range_with_past(journal, sequence, sequence), sequence,
                                     [&](const JournalEntry&, const Document& before, const Document& after) {
                                       sides.emplace(without_status(before), without_status(after));
                                     });
  if (!visited) return fail(visited.error());
  if (!sides) return fail(Errc::kNotFound, "The journal of this node has no entry {}", sequence);
  return std::move(*sides);
}

Result<std::vector<DroppedChange>> find_dropped_changes(JournalReader& journal,
                                                        const std::vector<JournalEntry>& history,
                                                        std::size_t loser,
                                                        const std::set<std::string>& ignored) {
  const Branch branch = branch_of(history, loser);
  const std::int64_t winner_sequence = history[loser - 1].sequence;
  std::vector<DivergedChange> changes;
  Document previous = Document::empty();  // On the branch.
  FlatConfiguration winner;
  const Entries entries = journal.range(branch.base, winner_sequence);
  // If the fork has been dropped, the oldest whole document takes its place. It would otherwise seem to have
  // created the whole configuration.
  bool lacks_base = branch.base == 0 && entries && !entries->empty() && entries->front().sequence > 1;
  const auto visit = [&](const JournalEntry& entry, const Document& /*before*/, const Document& after) {
    if (std::exchange(lacks_base, false)) previous = after.clone();
    if (entry.sequence == winner_sequence) winner = flatten_configuration(after.root());
    const bool on_branch = branch.entries.contains(entry.sequence);
    if (on_branch && !is_made_by_cluster(entry) && !ignored.contains(change_id(entry.version, entry.when)))
      changes.push_back(
          {{entry.version, {}, entry.author, entry.when, {}, {}, {}}, delta_between(previous, after)});
    if (on_branch || entry.sequence == branch.base) previous = after.clone();
  };
  const auto visited = visit_entries(entries, branch.base, visit);
  if (!visited) return fail(visited.error());
  return list_lost(std::move(changes), winner);
}

}  // namespace systole::cib
