// The table of options (cib/document/options.h) as the shell shows it: for completion and help.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cib/document/options.h"

namespace systole::crm {

// The names that are worth setting, those of the implemented options, each followed by `suffix`.
std::vector<std::string> option_names(cib::OptionScope scope, std::string_view suffix);
// The same, one a line, with their defaults.
std::string option_list(cib::OptionScope scope);
// All that the table says of the options called `name`; empty when there is none.
std::string option_help(std::string_view name);
std::string option_help(cib::OptionScope scope, std::string_view name);

}  // namespace systole::crm
