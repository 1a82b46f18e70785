// Comments of the shell's language. As crmsh does, the lines before an object are stored as XML comments
// inside its element, so that they move with it. Pure.
#pragma once

#include <pugixml.hpp>

#include "admin/language/words.h"

namespace systole::crm {

// The comments directly in `element`, as lines that begin with '#'.
Words comments_of(pugi::xml_node element);
// Replaces them, unless they read the same already.
void set_comments(pugi::xml_node element, const Words& lines);

}  // namespace systole::crm
