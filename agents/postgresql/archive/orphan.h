// The orphan: an archive_command that goes on after the agent has killed PostgreSQL's archiver, so that a
// shutdown need not wait for it.
#pragma once

#include <sys/types.h>

#include <string>

#include "agents/postgresql/settings.h"

namespace systole::agents::postgresql {

// `name` is the file in pg_wal that its command is archiving. It is empty if that is not known.
void kill_archiver(const Layout& layout, pid_t archiver, const std::string& name);
bool archive_command_goes_on();
bool is_archived_by_orphan(const Path& file);  // Under this name, or another link to it.

}  // namespace systole::agents::postgresql
