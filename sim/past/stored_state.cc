#include "sim/past/stored_state.h"

#include <algorithm>

#include "base/check.h"
#include "base/paths.h"

namespace systole::sim {
namespace {

std::vector<std::string> files_below(Files& files, const std::string& directory) {
  std::vector<std::string> paths;
  for (const std::string& name : files.list(directory).value_or(std::vector<std::string>{})) {
    const std::string path = fmt::format("{}/{}", directory, name);
    const std::vector<std::string> found =
        files.status(path)->directory ? files_below(files, path) : std::vector{path};
    paths.insert(paths.end(), found.begin(), found.end());
  }
  return paths;
}

}  // namespace

StoredState StoredState::of(const Cluster::Machine& m) {
  StoredState state{
      {.entries = m.disk.entries, .unsaved_majority = m.disk.unsaved_majority, .records = m.disk.records}};
  for (const std::string& path : files_below(m.host->files(), Paths().state))
    state.files[path] = *m.host->files().read(path);
  return state;
}

void StoredState::put_on(Cluster& cluster, Cluster::Machine& m) const {
  cluster.note_new_disk(m);
  m.disk = journal;
  Files& there = m.host->files();
  for (const std::string& path : files_below(there, Paths().state)) (void)there.remove(path);
  for (const auto& [path, content] : files)
    check(there.write_atomic(path, content, 0600).has_value(), "a new disk has room");
}

StoredState StoredState::without_identity() const {
  StoredState older = *this;
  for (cib::JournalEntry& entry : older.journal.entries)
    if (!entry.document.empty()) entry.document.erase(0, entry.document.find("<cib"));
  std::erase_if(older.files, [](const auto& file) { return file.first.ends_with(".cluster"); });
  return older;
}

StoredState StoredState::without_oldest_entries() const {
  StoredState shorter = *this;
  std::vector<cib::JournalEntry>& entries = shorter.journal.entries;
  const auto whole = std::find_if(entries.rbegin(), entries.rend(),
                                  [](const cib::JournalEntry& entry) { return !entry.document.empty(); });
  if (whole != entries.rend()) entries.erase(entries.begin(), std::prev(whole.base()));
  return shorter;
}

}  // namespace systole::sim
