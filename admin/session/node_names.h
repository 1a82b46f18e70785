// Node names as people type them: host names compare without letter case.
#pragma once

#include <string>
#include <string_view>

#include "admin/session/session.h"

namespace systole::cli {

// The child of `nodes`, a <nodes> section, with this name; one with the same spelling first. Null: none.
pugi::xml_node find_node_entry(pugi::xml_node nodes, std::string_view name);

// The CIB's spelling of `given`; `given` itself if it is empty or unknown, or the CIB cannot be read.
std::string node_name(Session& session, const std::string& given);

}  // namespace systole::cli
