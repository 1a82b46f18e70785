// Arithmetic and spelling of scores.
#include "pengine/scheduler.h"

namespace systole::pengine {

std::string score_text(int score) {
  if (score >= kInfinity) return "INFINITY";
  if (score <= -kInfinity) return "-INFINITY";
  return std::to_string(score);
}

}  // namespace systole::pengine
