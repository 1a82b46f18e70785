// The backlog: WAL that PostgreSQL had not archived when it stopped as a primary. A replica would recycle it,
// and a rewind or a copy would remove it, so the files get second names in DATA.unarchived.
#pragma once

#include <functional>

#include "agents/postgresql/data_directory.h"
#include "agents/postgresql/decision/archive_rules.h"

namespace systole::agents::postgresql {

inline Path backlog_directory(const Layout& layout) { return beside(layout.data, ".unarchived"); }
std::vector<std::string> backlog_files(const Layout& layout);  // The oldest first.
Origin backlog_origin(const Layout& layout);
Backlog read_backlog(const Layout& layout);  // Without the error.

// PostgreSQL takes these files of its pg_wal for archived from now on.
Result<void> mark_done(const Layout& layout, const std::vector<std::string>& names);
bool has_ready_files(const Layout& layout);  // PostgreSQL has noted files that are yet to be archived.
// It must be on the file system of the WAL, or its files would have to be copied.
Result<void> make_backlog_directory(const Layout& layout);
// No server may be running. PostgreSQL takes the files for archived afterwards.
Result<void> collect_backlog(const Layout& layout, const Inspection& data, const Mark& mark);
// The backlog no longer has all of that timeline, because this node writes more of it, or a file is lost.
Result<void> reopen_timeline(const Layout& layout, std::uint32_t timeline);
// A server that recycles a segment overwrites it under its second name too.
bool is_overwritten(const Path& file, std::uint64_t segment_size);
// pgBackRest's asynchronous mode archives just the files that have this status beside them.
Result<void> mark_ready(const Path& file);
Result<void> drop_from_backlog(const Layout& layout, const std::string& name);
// A file for archive_command that is no part of the backlog. It replaces the last such file.
Result<Path> stage_file(const Layout& layout, const std::string& name, std::string_view text);

// A rewind overwrites in place the files that its source has too, which are those from `oldest` on.
Result<void> separate_backlog(const Layout& layout, std::uint64_t oldest, const std::function<void()>& tick);
// It also brings the source's notes of what is yet to be archived. This takes those files, and the `others`,
// for archived.
Result<void> leave_archiving_to_source(const Layout& layout, const std::vector<std::string>& others);

}  // namespace systole::agents::postgresql
