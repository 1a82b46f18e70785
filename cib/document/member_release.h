// Which release of Systole a member runs. Each daemon says that in its own node_state when it joins. Pure.
#pragma once

#include <optional>
#include <pugixml.hpp>
#include <string>

namespace systole::cib {

inline constexpr const char* kReleaseAttribute = "release";
inline constexpr const char* kLevelAttribute = "protocol-level";
// The only earlier release that can be in a cluster with this one.
inline constexpr const char* kPreviousRelease = "0.2.0";
inline constexpr const char* kFirstRelease = "0.1.0";

struct MemberRelease {
  std::string name;    // "0.3.0"
  unsigned level = 0;  // The highest protocol level that it speaks.
  bool too_old() const { return name == kFirstRelease; }
};

// Nothing unless this is the node_state of a Systole daemon that has joined and is still a member.
std::optional<MemberRelease> member_release(pugi::xml_node node_state);

}  // namespace systole::cib
