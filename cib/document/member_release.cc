#include "cib/document/member_release.h"

#include <string_view>

namespace systole::cib {

std::optional<MemberRelease> member_release(pugi::xml_node node_state) {
  const pugi::xml_attribute release = node_state.attribute(kReleaseAttribute);
  if (!release || std::string_view(node_state.attribute("join").value()) != "member" ||
      node_state.attribute("incarnation").empty() || node_state.attribute("remote_node").as_bool())
    return std::nullopt;
  return MemberRelease{release.value(), node_state.attribute(kLevelAttribute).as_uint()};
}

bool all_members_speak(pugi::xml_node status, unsigned level) {
  bool any = false;
  for (const pugi::xml_node state : status.children("node_state")) {
    const auto release = member_release(state);
    if (release && release->level < level) return false;
    any = any || release.has_value();
  }
  return any;
}

}  // namespace systole::cib
