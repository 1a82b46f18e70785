// The levels and commands of crmsh that this shell does not have, each with what to use instead.
#pragma once

#include <string>
#include <string_view>

#include "admin/language/words.h"

namespace systole::crm {

// The message for a command of `level` ("" is the top); empty when it is none of them.
std::string not_offered(std::string_view level, std::string_view name);
Words names_not_offered(std::string_view level);

}  // namespace systole::crm
