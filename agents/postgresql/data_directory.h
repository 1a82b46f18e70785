// What is in a data directory, and the files that the agent keeps there.
#pragma once

#include <map>
#include <string>

#include "agents/postgresql/settings.h"

namespace systole::agents::postgresql {

// From pg_controldata.
struct Control {
  std::string system;
  bool clean = false, unfinished = false, was_primary = false;
  Position needed;  // A history that does not include this is not the copy's. A replica's shutdown sets it to
                    // the end of its replay.
  std::uint64_t checkpoint = 0, redo = 0, segment_size = 16 << 20, page_size = 8192;
  std::map<std::string, unsigned> least;  // A replica runs only if these settings are at least the primary's.
};
Result<Control> read_control(const Layout& layout, const Path& directory);

struct Inspection {
  DataFacts facts;
  Control control;
};
// An error means that it is not known what the directory holds.
Result<Inspection> inspect(const Layout& layout);
DataFacts::Wal read_wal(const Layout& layout, const Control& control);
std::optional<Record> stored_record(const Layout& layout);
Result<void> store_record(const Layout& layout, const Record& record);
Result<void> void_record(const Layout& layout);
bool has_void_record(const Layout& layout);
Mark stored_mark(const Layout& layout);  // An empty one if there is none.
Result<void> store_mark(const Layout& layout, const Mark& mark);
unsigned kept_directories(const Layout& layout);

// While this mark is set, the directory counts as damaged. It does not pass to a directory that takes its
// place. `kept` has the node's own configuration files, which the rewind overwrites.
Result<void> mark_rewinding(const Layout& layout, const Path& kept);
Result<void> unmark_rewinding(const Layout& layout);
std::optional<Path> unfinished_rewind(const Layout& layout);  // Its `kept`, if the mark is set.

inline bool is_replica(const Layout& layout) { return is_there(layout.data / "standby.signal"); }

inline Path history_file(const Layout& layout, std::uint32_t timeline) {
  return layout.data / "pg_wal" / history_name(timeline);
}
Forks forks_of(const Layout& layout, std::uint32_t timeline);
std::uint32_t newest_timeline(const Layout& layout);
// Makes the next promotion take this number, or a higher one. `earlier` may be outdated.
Result<void> skip_to_timeline(const Layout& layout, const Control& earlier, std::uint32_t timeline);
// A replica does not start if the newest history file is not of its own history.
Result<void> drop_foreign_histories(const Layout& layout, const Control& control);

}  // namespace systole::agents::postgresql
