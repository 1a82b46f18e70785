// Whether the promoted instance of a replicated database serves its clients, by its agent's report. Pure.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>

namespace systole::controller::availability {

struct DatabaseWrites {
  enum class State : std::uint8_t {
    kTaken,  // Or there is no report yet, as when the cluster takes a running primary over.
    kRefused,
    kNoServer,  // An operation stops, promotes or examines the server, and its result tells more.
    kUnknown,   // The report is outdated.
  };
  State state = State::kTaken;
  std::string reason = {};  // Of kRefused: the name of the obstacle, or else of the state.
};
DatabaseWrites database_writes(pugi::xml_node node_state, const std::string& resource);

// Whether the text of a change names an attribute on which that depends.
bool concerns_writes(std::string_view change, const std::string& resource);

}  // namespace systole::controller::availability
