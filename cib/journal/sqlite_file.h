// The journal's files, accessed without SQLite: opening a database with SQLite may create, recover or
// checkpoint its write-ahead log.
#pragma once

#include <string>

#include "base/result.h"
#include "base/stored_format.h"

namespace systole::cib {

// Stored as SQLite's user_version. Journals from before the format had a number have 0.
inline constexpr StoredFormat kJournalFormat{"journal", 1};

// Error: kUnsupported if the journal, its write-ahead log or an unfinished repair has a newer format. Missing
// and damaged files pass. Only reads. Call it before SQLite opens the journal in this process: closing a
// descriptor releases the process's POSIX locks on the file.
Result<void> check_journal_format(const std::string& path);

// Creates an empty file with mode 0600 unless it exists. SQLite gives -wal and -shm the same mode.
void create_private_file(const std::string& path);

// Whether the journal has no write-ahead log, and its full file system does not let one be created. SQLite
// cannot open it in the usual way then.
bool has_no_room_for_log(const std::string& path);

// Removes group and other permissions from the journal and from every file beside it whose name starts with
// the journal's. Error: kIo, for the last file that failed.
Result<void> restrict_journal_files(const std::string& path);

}  // namespace systole::cib
