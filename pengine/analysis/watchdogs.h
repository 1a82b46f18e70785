// What nodes say about their watchdogs in the CIB's status section. Pure.
#pragma once

#include <pugixml.hpp>
#include <string_view>

namespace systole::pengine {

// A private transient attribute, set while stonith-watchdog-timeout is: "armed …"
// (stonith/watchdog/promise.h), or kUnarmed and the reason. Daemons without watchdog support set none.
constexpr const char* kWatchdogAttribute = "#watchdog";
constexpr std::string_view kUnarmed = "unarmed: ";

// Empty if the node has said nothing, or has shut down.
inline std::string_view watchdog_report(pugi::xml_node node_state) {
  if (std::string_view(node_state.attribute("expected").value()) == "down") return {};
  for (const pugi::xml_node set : node_state.child("transient_attributes").children("instance_attributes")) {
    if (const pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", kWatchdogAttribute))
      return pair.attribute("value").value();
  }
  return {};
}

inline bool has_armed_watchdog(pugi::xml_node node_state) {
  return watchdog_report(node_state).starts_with("armed ");
}

}  // namespace systole::pengine
