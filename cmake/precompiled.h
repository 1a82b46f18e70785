// The libraries' headers that most sources read. They are compiled once (cmake/component.cmake).
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <expected>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

namespace systole::precompiled {

// Never called. What it uses is instantiated once with the header, and not again for each source.
inline std::string instantiate(std::vector<std::string> list, std::map<std::string, std::string> map,
                               std::set<std::string> set, std::optional<std::string> text,
                               std::vector<std::string_view> views, std::vector<std::size_t> numbers,
                               std::map<std::string, std::string, std::less<>> lookup,
                               std::function<void()> call) {
  auto copies = std::tuple(list, map, set, text, views, numbers, lookup, call);
  copies = {list, map, set, text, views, numbers, lookup, call};
  list.push_back(*text);
  list.push_back("(" + *text + map[*text] + lookup[*text] + ")");
  views.emplace_back(*text);
  numbers.push_back(set.insert(*text).first->size() + set.count(*text) + map.count(*text));
  std::ranges::sort(list);
  return fmt::format("{}{}{}{}{}{}{}{}{}", *text, views[0], 0, 0U, 0L, numbers[0],
                     std::ranges::find(list, *text) == list.end(), fmt::join(list, ""), fmt::join(set, ""));
}

}  // namespace systole::precompiled
