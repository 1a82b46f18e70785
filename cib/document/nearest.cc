#include "cib/document/nearest.h"

#include <algorithm>
#include <cctype>
#include <numeric>

#include "base/text.h"

namespace systole::cib {
namespace {

constexpr std::size_t kLongestCompared = 256;  // The cost is quadratic.

// Optimal string alignment distance.
std::size_t count_slips(std::string_view a, std::string_view b) {
  const auto same = [&](std::size_t i, std::size_t j) {
    return ascii_lower(a[i - 1]) == ascii_lower(b[j - 1]);
  };
  std::vector<std::size_t> older(b.size() + 1), previous(b.size() + 1), row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    older.swap(previous);
    previous.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      row[j] = std::min({previous[j] + 1, row[j - 1] + 1, previous[j - 1] + (same(i, j) ? 0 : 1)});
      if (i > 1 && j > 1 && same(i, j - 1) && same(i - 1, j)) row[j] = std::min(row[j], older[j - 2] + 1);
    }
  }
  return row.back();
}

std::size_t slips_allowed(std::size_t length) {
  if (length < 3) return 0;
  if (length <= 7) return 1;
  return length <= 14 ? 2 : 3;
}

}  // namespace

std::string nearest_name(std::string_view name, const std::vector<std::string>& known) {
  if (name.size() > kLongestCompared) return {};
  std::string nearest;
  std::size_t too_many = slips_allowed(name.size()) + 1;
  for (const std::string& candidate : known) {
    const auto difference = std::max(name.size(), candidate.size()) - std::min(name.size(), candidate.size());
    if (difference >= too_many || candidate == name) continue;
    if (const std::size_t slips = count_slips(name, candidate); slips < too_many) {
      too_many = slips;
      nearest = candidate;
    }
  }
  return nearest;
}

std::string did_you_mean(std::string_view name, const std::vector<std::string>& known) {
  const std::string nearest = nearest_name(name, known);
  return nearest.empty() ? nearest : "; did you mean " + nearest + "?";
}

}  // namespace systole::cib
