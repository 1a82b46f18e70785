// The text of corosync.conf as the daemon reads it, for the parser and for the tools that edit the file.
#pragma once

#include <string>
#include <string_view>

namespace systole::membership {

// Without a byte order mark, and with LF for the line ends of a file that has only CR.
std::string normalized_conf(std::string_view text);

// One line without its comment and outer blanks, and with ASCII spaces: `name {`, `}`, `key: value`, or
// empty.
std::string conf_statement(std::string_view line);

}  // namespace systole::membership
