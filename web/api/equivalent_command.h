// The text for a Unix shell that does what an action of the console does. Pure.
#pragma once

#include "admin/language/words.h"
#include "cib/document.h"
#include "web/api/json.h"

namespace systole::web {

std::string command_line(const crm::Words& words, bool force = false);  // `crm WORDS`, quoted.

// Each makes `difference`, as masked_difference() has it, to `before` in one commit.
std::string edit_command(const cib::Document& before, const Json& difference, bool force);
std::string create_command(const cib::Document& before, const Json& difference, bool force);

}  // namespace systole::web
