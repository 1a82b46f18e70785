// The set of properties that records which parts of the configuration agents have written. The name of an
// entry is the part's key, such as "node/n2/attribute/NAME", and its value is the agent, as in Author. Pure.
#pragma once

#include <string>

#include "cib/document.h"

namespace systole::cib {

inline constexpr const char* kAgentRecord = "systole-agent-state";  // The id of the set.

// It depends only on the key, so two agents that add the same entry at once give it the same id.
std::string record_entry_id(const std::string& key);
// Null if there is none.
pugi::xml_node record_entry(const Document& document, const std::string& key);

}  // namespace systole::cib
