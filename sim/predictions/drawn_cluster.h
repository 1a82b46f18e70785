// A random configuration in the language of the shell, whose fencing is often incomplete.
#pragma once

#include <string>
#include <vector>
#include "sim/world/world.h"

namespace systole::sim {

struct DrawnCluster {
  std::vector<std::string> nodes;
  std::vector<std::string> services;  // The primitives, without fencing devices. "db" is promotable.
  std::string text;                   // Some service depends on the ticket "site".
  bool agent_sets_scores = false;     // Otherwise location constraints say where "db" is promoted.
};

DrawnCluster draw_for_predictions(SeededRandom& random);

inline std::string one_of(SeededRandom& random, const std::vector<std::string>& choices) {
  return choices[random.below(choices.size())];
}

}  // namespace systole::sim
