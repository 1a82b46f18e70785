// Reading JSON from outside. Nothing here throws or copies a tree, whatever the document's shape and depth.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <nlohmann/json.hpp>
#include <string>

namespace systole::fence::redfish {

using Json = nlohmann::json;

// Text that is not JSON gives a value without members.
inline Json parse_json(const std::string& text) { return Json::parse(text, nullptr, false); }
inline std::string json_text(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// The value at the end of a chain of member names, or null.
inline const Json& value_at(const Json& document, std::initializer_list<const char*> names) {
  static const Json missing;
  const Json* value = &document;
  for (const char* name : names) {
    const auto found = value->find(name);
    if (found == value->end()) return missing;
    value = &*found;
  }
  return *value;
}

// Empty unless that value is a string.
inline std::string text_at(const Json& document, std::initializer_list<const char*> names) {
  const Json& value = value_at(document, names);
  return value.is_string() ? value.get<std::string>() : std::string();
}

// 0 unless that value is a whole number, 0 or more.
inline std::uint64_t number_at(const Json& document, std::initializer_list<const char*> names) {
  const Json& value = value_at(document, names);
  return value.is_number_unsigned() ? value.get<std::uint64_t>() : 0;
}

// The size of a Redfish collection, which may list only the first of its members.
inline std::uint64_t member_count(const Json& collection) {
  const Json& members = value_at(collection, {"Members"});
  const std::uint64_t listed = members.is_array() ? members.size() : 0;
  const bool continues = !text_at(collection, {"Members@odata.nextLink"}).empty();
  return std::max(number_at(collection, {"Members@odata.count"}), listed + (continues ? 1 : 0));
}

}  // namespace systole::fence::redfish
