// Whether an agent's metadata is XML, and has the structure that OCF's schema prescribes. Pure.
//
// Source: OCF Resource Agent API 1.1, "Resource Agent Meta-Data".
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace systole::cli::agent {

// As strict as other tools' parsers, which refuse what the daemon's overlooks. kParse, with the line.
Result<pugi::xml_document> parse_strictly(std::string_view xml);

// A sentence for each element or attribute that is missing, unknown or out of place.
std::vector<std::string> schema_faults(pugi::xml_node resource_agent);

}  // namespace systole::cli::agent
