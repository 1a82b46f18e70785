// Which settings PostgreSQL's configuration files name. Only PostgreSQL itself is asked for their values.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agents/postgresql/disk.h"

namespace systole::agents::postgresql {

// In lower case, with those of the files that it includes, and each with the last file that names it.
// Nothing if an inclusion is not written plainly.
using NamedSettings = std::map<std::string, Path>;
std::optional<NamedSettings> settings_named_in(const std::vector<Path>& files);

}  // namespace systole::agents::postgresql
