// Arithmetic and spelling of scores.
#include <algorithm>

#include "pengine/scheduler.h"

namespace systole::pengine {

int add_scores(int a, int b) {
  if (a <= -kInfinity || b <= -kInfinity) return -kInfinity;
  if (a >= kInfinity || b >= kInfinity) return kInfinity;
  return std::clamp(a + b, -kInfinity, kInfinity);
}

std::string score_text(int score) {
  if (score >= kInfinity) return "INFINITY";
  if (score <= -kInfinity) return "-INFINITY";
  return std::to_string(score);
}

}  // namespace systole::pengine
