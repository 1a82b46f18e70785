// JSON for the output of tools.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace systole::cli {

using OrderedJson = nlohmann::ordered_json;

// Bytes that are not UTF-8 are replaced.
inline std::string json_line(const OrderedJson& json) {
  return json.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + '\n';
}

template <typename Items, typename Convert>
OrderedJson json_array(const Items& items, Convert convert) {
  OrderedJson array = OrderedJson::array();
  for (const auto& item : items) array.push_back(convert(item));
  return array;
}

}  // namespace systole::cli
