// The <node_state> elements of a document. What they mean is for pengine::ClusterStatus to say. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/ids.h"
#include "cib/document.h"

namespace systole::cib {

inline auto all_node_states(const Document& document) {
  return document.section("status").children("node_state");
}

// Both are null if the node has none.
inline pugi::xml_node node_state(const Document& document, std::string_view name) {
  for (const pugi::xml_node state : all_node_states(document))
    if (name == state.attribute("uname").value()) return state;
  return {};
}
inline pugi::xml_node node_state(const Document& document, NodeId id) {
  const std::string wanted = std::to_string(raw(id));
  return document.section("status").find_child_by_attribute("node_state", "id", wanted.c_str());
}

}  // namespace systole::cib
