// Slow actions: those that have been running for some seconds. The history does not show all of them, so the
// DC lists them in the status section, and the tools can say what a service waits for. Pure.
#pragma once

#include <string>
#include <vector>

#include "cib/document.h"
#include "pengine/analysis/verdict/memory.h"

namespace systole::pengine {
namespace engine {
struct Configuration;
}

constexpr const char* kSlowActionList = "slow_actions";  // The element below <status>.

struct SlowAction {
  NamedAction action;      // Its `time` is when it was ordered.
  std::int64_t until = 0;  // The DC waits no longer. An entry that a former DC has left ends then too.
};
std::string slow_actions_xml(const std::vector<SlowAction>& actions);

// Those that are connected with the resource by constraints, a group or a clone, oldest first.
std::vector<NamedAction> slow_actions_around(const cib::Document& document,
                                             const engine::Configuration& config, std::string_view resource);

std::string action_words(const NamedAction& action);  // "the promotion of db on n1"

}  // namespace systole::pengine
