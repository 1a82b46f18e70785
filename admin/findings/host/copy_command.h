// The remedy for a secret or a key that the daemons cannot hand to a member.
#pragma once

#include <fmt/format.h>

#include <string>

#include "base/shell_quoted.h"

namespace systole::cli {

// Copies `path` to `node` with its owner and mode, and ends the failures that its lack has caused there.
inline std::string copy_command(const std::string& path, const std::string& node) {
  return fmt::format("tar -cP {0} | ssh {1} tar -xP && crm_resource --cleanup -N {1}", shell_quoted(path),
                     shell_quoted(node));
}

}  // namespace systole::cli
