#include "cib/reading/counting.h"

#include <algorithm>
#include <cstdint>

#include "base/text.h"
#include "cib/document/values.h"

namespace systole::cib {
namespace {

// Every member counts for itself when it applies an operation, so no result may change without a new protocol
// level. That is why this is not parse_score(), which also reads "infinity", "red" and numbers of any length.
int counting_operand(std::string_view text) {
  if (text == "INFINITY" || text == "+INFINITY") return kInfiniteScore;
  if (text == "-INFINITY") return -kInfiniteScore;
  if (text.starts_with('+')) text.remove_prefix(1);
  const auto value = leading_number<std::int64_t>(text);
  return static_cast<int>(std::clamp<std::int64_t>(value, -kInfiniteScore, kInfiniteScore));
}

}  // namespace

std::string counted(std::string_view present, std::string_view expression) {
  const bool by_one = expression == "++" || expression == "--";
  if (!by_one && !expression.starts_with("+=") && !expression.starts_with("-="))
    return std::string(expression);
  const int step = (expression[0] == '+' ? 1 : -1) * (by_one ? 1 : counting_operand(expression.substr(2)));
  const int before = counting_operand(present), sum = before + step;
  if (std::max({before, step, sum}) >= kInfiniteScore) return "INFINITY";
  return sum <= -kInfiniteScore ? "-INFINITY" : std::to_string(sum);
}

}  // namespace systole::cib
