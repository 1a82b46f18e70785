#include "base/pattern.h"

#include <array>

#include "base/text.h"

namespace systole {
namespace {

// An upper bound of the size that repetitions expand to. The C library copies what "+" repeats, too.
bool is_modest(std::string_view source) {
  constexpr std::int64_t kLargest = 100'000;
  auto size = static_cast<std::int64_t>(source.size());
  if (size > 4'000) return false;
  for (std::size_t i = 0; i + 1 < source.size() && size <= kLargest; ++i) {
    const char next = source[i + 1];
    if (source[i] == '\\' && next >= '1' && next <= '9') return false;
    if (next == '+' && std::string_view(")+*?}").find(source[i]) != std::string_view::npos) size *= 2;
    if (source[i] != '{') continue;
    const std::string_view bounds = source.substr(i + 1, source.find('}', i) - i - 1);
    const std::int64_t most = std::max(leading_number<std::int64_t>(bounds, 1),
                                       leading_number<std::int64_t>(bounds.substr(bounds.find(',') + 1), 1));
    size *= std::clamp<std::int64_t>(most, 1, kLargest);
  }
  return size <= kLargest;
}

}  // namespace

Pattern::Pattern(std::string_view source, bool ignore_case) {
  valid_ = is_modest(source) && regcomp(&compiled_, std::string(source).c_str(),
                                        REG_EXTENDED | (ignore_case ? REG_ICASE : 0)) == 0;
}

Pattern::~Pattern() {
  if (valid_) regfree(&compiled_);
}

std::vector<std::string> Pattern::match(const std::string& text) const {
  std::array<regmatch_t, 10> found{};
  if (!valid_ || regexec(&compiled_, text.c_str(), found.size(), found.data(), 0) != 0) return {};
  std::vector<std::string> matches;
  matches.reserve(found.size());
  for (const regmatch_t& each : found)
    matches.push_back(each.rm_so < 0 ? ""
                                     : text.substr(static_cast<std::size_t>(each.rm_so),
                                                   static_cast<std::size_t>(each.rm_eo - each.rm_so)));
  return matches;
}

}  // namespace systole
