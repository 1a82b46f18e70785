#include "cib/document/member_release.h"

#include <string_view>

namespace systole::cib {

std::optional<MemberRelease> member_release(pugi::xml_node node_state) {
  if (std::string_view(node_state.attribute("join").value()) != "member" ||
      node_state.attribute("incarnation").empty() || node_state.attribute("remote_node").as_bool())
    return std::nullopt;
  if (const pugi::xml_attribute release = node_state.attribute(kReleaseAttribute))
    return MemberRelease{release.value(), node_state.attribute(kLevelAttribute).as_uint()};
  // The releases before 0.3.0 do not name themselves. Both speak level 3, and only 0.2.0 writes `connects`.
  return MemberRelease{node_state.attribute("connects").empty() ? kFirstRelease : kPreviousRelease, 3};
}

}  // namespace systole::cib
