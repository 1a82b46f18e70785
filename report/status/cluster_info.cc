#include "report/status/cluster_info.h"

#include <fmt/ranges.h>

#include "base/text.h"
#include "cib/reading/nodes.h"
#include "report/status/fencing_words.h"

namespace systole::cli {

bool needs_attention(const FenceEvent& event) {
  return !event.succeeded || event.survived || !event.failed_attempts.empty();
}

std::string event_remark(const FenceEvent& event) {
  if (event.pending()) return progress_text(event);
  std::vector<std::string> parts;
  if (!event.reason.empty()) parts.push_back(event.reason);
  // The reason of a failure names its attempts already.
  if (event.succeeded || event.called_off)
    parts.insert(parts.end(), event.failed_attempts.begin(), event.failed_attempts.end());
  if (event.survived) parts.push_back(event.target + " was still running afterwards");
  // An agent's output may have several lines.
  return fmt::format("{}", fmt::join(split(fmt::format("{}", fmt::join(parts, "; ")), "\r\n"), " "));
}

std::vector<AttributeValue> transient_attributes(const cib::Document& document, std::string_view name,
                                                 std::string_view node, const char* sets) {
  std::vector<AttributeValue> found;
  for (const pugi::xml_node state : cib::all_node_states(document)) {
    const std::string uname = state.attribute("uname").value();
    if (node != "*" && uname != node) continue;
    for (const pugi::xml_node set : state.child("transient_attributes").children(sets)) {
      const bool is_private = std::string_view(set.attribute("id").value()).starts_with(cib::kPrivateSet);
      for (const pugi::xml_node pair : set.children("nvpair")) {
        if (!name.empty() && name != pair.attribute("name").value()) continue;
        found.push_back({uname, pair.attribute("name").value(), pair.attribute("value").value(), is_private});
      }
    }
  }
  return found;
}

const ClusterInfo::Node* ClusterInfo::find(std::string_view wanted) const {
  const auto at = std::find_if(nodes.begin(), nodes.end(), [&](const Node& n) { return n.name == wanted; });
  return at == nodes.end() ? nullptr : &*at;
}

const ClusterInfo::Node* ClusterInfo::find(std::uint32_t wanted) const {
  const auto at = std::find_if(nodes.begin(), nodes.end(), [&](const Node& n) { return n.id == wanted; });
  return at == nodes.end() ? nullptr : &*at;
}

bool ClusterInfo::shares_no_level(const Peer& peer) const {
  return peer.levels.newest != 0 && levels.newest != 0 &&
         std::max(peer.levels.oldest, levels.oldest) > std::min(peer.levels.newest, levels.newest);
}

}  // namespace systole::cli
