// Journal's defaults, for the journals that tests and the simulator keep in memory.
#include <algorithm>
#include <limits>

#include "cib/journal/journal.h"

namespace systole::cib {
namespace {

class MemoryReader : public JournalReader {
 public:
  explicit MemoryReader(std::vector<JournalEntry> newest_first) : entries_(std::move(newest_first)) {
    auto sequence = static_cast<std::int64_t>(entries_.size());
    for (JournalEntry& entry : entries_) entry.sequence = sequence--;
  }

  Result<std::vector<JournalEntry>> history(std::size_t most) override {
    const auto count = static_cast<std::ptrdiff_t>(std::min(most, entries_.size()));
    return std::vector<JournalEntry>(entries_.begin(), entries_.begin() + count);
  }

  Result<std::vector<JournalEntry>> range(std::int64_t first, std::int64_t last) override {
    std::vector<JournalEntry> found;
    for (const JournalEntry& entry : entries_) {
      if (entry.sequence <= last) found.push_back(entry);
      if (entry.sequence < first && !entry.document.empty()) break;
    }
    // history() leaves out entries of kMajorityNote, and a new node's first whole document is one of them.
    if (!found.empty() && found.back().document.empty())
      found.push_back({{}, {}, {}, {}, {}, Document::empty().serialize(), kMajorityNote});
    std::ranges::reverse(found);
    return found;
  }

 private:
  std::vector<JournalEntry> entries_;
};

}  // namespace

// NOLINTBEGIN(performance-unnecessary-value-param): overrides keep their arguments.
void Journal::inspect(Inspection work, std::function<void(Result<void>)> done) {
  auto entries = history(std::numeric_limits<std::size_t>::max());
  if (!entries) return done(fail(std::move(entries.error())));
  MemoryReader reader(std::move(*entries));
  done(work(reader));
}

void Journal::store(Records /*records*/, std::function<void(Result<void>)> done) { done({}); }
// NOLINTEND(performance-unnecessary-value-param)

}  // namespace systole::cib
