// The arguments of `crm COMMAND ...` as the shell's words. Pure.
#pragma once

#include "admin/language/words.h"

namespace systole::crm {

struct Arguments {
  Words words, warnings;
};

// Programs that call crm without a shell pass on the quotes of name="value" and the backslash of \#uname, and
// a command pasted from a web page has typographic quotes. Those are taken away; all other text stays as it
// is. kParse: an argument that is not UTF-8 or has a control character, or a quote that is not closed.
Result<Arguments> read_arguments(const Words& arguments);

}  // namespace systole::crm
