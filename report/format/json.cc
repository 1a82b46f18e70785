// The JSON forms of output.h.
#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "base/text.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

using Json = nlohmann::ordered_json;

bool is_count(std::string_view name) {
  static constexpr std::array<std::string_view, 7> kNames = {
      "number", "disabled", "blocked", "resources_running", "fail-count", "rc", "exitcode"};
  static constexpr std::array<std::string_view, 6> kUnits = {"_count", "_seconds", "_us",
                                                             "_ms",    "_bytes",   "_packets"};
  return std::ranges::count(kNames, name) > 0 || name.starts_with("nodes_running") ||
         std::ranges::any_of(kUnits, [&](std::string_view unit) { return name.ends_with(unit); });
}

// What a user has named or set stays a string, whatever it spells.
bool is_free_text(std::string_view name) {
  static constexpr std::array<std::string_view, 11> kNames = {"id",       "name",    "value",    "node",
                                                              "resource", "target",  "reason",   "exitreason",
                                                              "origin",   "primary", "successor"};
  return std::ranges::count(kNames, name) > 0;
}

// Only what every JSON reader holds exactly.
bool is_plain_integer(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return all_digits(text) && text.size() <= 15 && (text.size() == 1 || text[0] != '0');
}

Json json_of(pugi::xml_attribute attribute) {
  const std::string_view name = attribute.name(), text = attribute.value();
  if (is_count(name) && is_plain_integer(text)) return attribute.as_llong();
  if (!is_free_text(name) && (text == "true" || text == "false")) return text == "true";
  return xml_safe(text);
}

Json json_of(pugi::xml_node element) {
  Json object = Json::object();
  for (const pugi::xml_attribute attribute : element.attributes())
    object[attribute.name()] = json_of(attribute);
  for (const pugi::xml_node child : element.children()) {
    if (child.type() != pugi::node_element) {
      object["text"] = xml_safe(child.value());
      continue;
    }
    Json& siblings = object[child.name()];
    if (!siblings.is_array()) siblings = Json::array();
    siblings.push_back(json_of(child));
  }
  return object;
}

}  // namespace

std::string json_string(std::string_view text) { return Json(xml_safe(text)).dump(); }

std::string json_text(pugi::xml_node node) {
  return json_of(node).dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace systole::cli
