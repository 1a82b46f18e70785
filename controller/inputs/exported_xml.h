// The CIB as text for files that Pacemaker's tools read too: without the attributes of <cib> that their
// schema lacks. Pure.
#pragma once

#include <string>

#include "base/time.h"
#include "cib/document.h"

namespace systole::controller {

// With the status, and with `at` as its execution-date.
std::string scheduler_input_xml(const cib::Document& document, WallTime at);
// With an empty status.
std::string configuration_xml(const cib::Document& document);

// `xml` with the attributes of a leading <cib> tag in one order. Their stored order depends on a node's
// history.
std::string with_ordered_root(std::string xml);

}  // namespace systole::controller
