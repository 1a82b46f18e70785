// Which release of Systole a member runs. Each daemon says that in its own node_state when it joins. Pure.
#pragma once

#include <optional>
#include <pugixml.hpp>
#include <string>

namespace systole::cib {

inline constexpr const char* kReleaseAttribute = "release";
inline constexpr const char* kLevelAttribute = "protocol-level";

struct MemberRelease {
  std::string name;    // "0.3.0"
  unsigned level = 0;  // The highest protocol level that it speaks.
};

// Nothing unless this is the node_state of a daemon that has joined, names its release, and is still a
// member.
std::optional<MemberRelease> member_release(pugi::xml_node node_state);

inline constexpr unsigned kLevelOfRelease05 = 6;
// False if no member names its release, as in a CIB of Pacemaker.
bool all_members_speak(pugi::xml_node status, unsigned level);

}  // namespace systole::cib
