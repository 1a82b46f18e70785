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

// The first pair of this name in the owner's sets, whatever their rules say. That suits values that only a
// program writes. Null if there is none.
inline pugi::xml_node pair_in_sets(pugi::xml_node owner, const std::string& name) {
  for (const pugi::xml_node set : owner.children())
    if (const pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", name.c_str())) return pair;
  return {};
}
// Of a <node_state>. Private attributes count too.
inline std::string_view transient_value(pugi::xml_node state, const std::string& name) {
  return pair_in_sets(state.child("transient_attributes"), name).attribute("value").value();
}

}  // namespace systole::cib
