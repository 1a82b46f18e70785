#include "report/status/releases.h"

#include <algorithm>
#include <cstring>

#include "base/version.h"
#include "cib/document/member_release.h"
#include "cib/reading/nodes.h"
#include "report/format/output.h"

namespace systole::cli {

std::string Releases::of(const std::string& node) const {
  for (const auto& [release, nodes] : members)
    if (std::ranges::count(nodes, node) > 0) return release;
  return {};
}

std::string Releases::members_text() const {
  std::vector<std::string> parts;
  parts.reserve(members.size());
  for (const auto& [release, nodes] : members)
    parts.push_back(fmt::format("{} on {}", release, fmt::join(nodes, ", ")));
  return printable(fmt::format("{}", fmt::join(parts, "; ")));
}

std::string Releases::outdated_text() const {
  return fmt::format("this node's daemon is still Systole {}, but {} is installed",
                     printable(outdated_daemon), SYSTOLE_VERSION);
}

Releases releases_of(const cib::Document& document, const ClusterInfo* info) {
  Releases releases;
  for (const pugi::xml_node state : cib::all_node_states(document)) {
    const std::string name = state.attribute("uname").value();
    const auto release = cib::member_release(state);
    const ClusterInfo::Node* node = info != nullptr ? info->find(name) : nullptr;
    if (release && (info == nullptr || (node != nullptr && node->member)))
      releases.members[release->name].push_back(name);
  }
  for (const pugi::xml_node state : cib::all_node_states(document)) {
    // A member of release 0.4.0 does not record it.
    const pugi::xml_attribute told = state.attribute(cib::kReleaseAttribute);
    const std::string release = *told.value() != '\0' ? told.value() : "0.4.0 or older";
    if (told && state.attribute("remote_node").as_bool() && state.attribute("in_ccm").as_bool() &&
        !releases.members.empty() && !releases.members.contains(release))
      releases.remotes[release].emplace_back(state.attribute("uname").value());
  }
  for (auto& [release, nodes] : releases.members) std::ranges::sort(nodes);
  if (info != nullptr && strverscmp(info->release.c_str(), SYSTOLE_VERSION) < 0)
    releases.outdated_daemon = info->release;
  return releases;
}

}  // namespace systole::cli
