// Text on its way into the CIB. It is stored exactly as given, or refused.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace systole::cli {

// kInvalidArgument, naming `what` and the value, unless it is UTF-8 without control characters. Tabs and line
// ends are allowed, as in XML.
Result<void> check_text(std::string_view what, std::string_view value);

// An XML file in UTF-8. Expands bzip2. Converts UTF-16 with a byte order mark, and an encoding that the file
// declares, such as ISO-8859-1. kParse: an unknown encoding, text before the root element, or text that
// check_text() would refuse, with its line.
Result<std::string> decode_xml(std::string xml);

// A warning of text after the root element of well-formed XML; empty if there is none. Pacemaker's tools
// accept such a file, so ours do.
std::string ignored_text(std::string_view xml);

}  // namespace systole::cli
