// The options of a corosync.conf by their paths, such as totem.token or nodelist.node.ring0_addr. Pure.
#pragma once

#include <string>
#include <string_view>

#include "admin/language/words.h"

namespace systole::crm {

// The values of all options with this path, in the order of the file.
Words conf_values(std::string_view text, std::string_view path);
// The text with the option set; all other lines stay as normalized_conf() has them. kNotFound: its section is
// missing. kInvalidArgument: several sections have this path, or the value is not one line.
Result<std::string> with_conf_value(std::string_view stored, std::string_view path, std::string_view value);

}  // namespace systole::crm
