// Which actions of a plan have to wait for actions that an earlier plan has left running. A wrong answer
// could run a service twice, so all that is in doubt waits. docs/design/controller.md has the rule. Pure.
#pragma once

#include <span>
#include <vector>

#include "pengine/config/configuration.h"
#include "pengine/scheduler.h"

namespace systole::controller {

// By index into Graph::actions. `config` is the one from which the graph was planned.
std::vector<bool> held_actions(const pengine::Graph& graph, std::span<const pengine::Action> running,
                               const pengine::engine::Configuration& config);

}  // namespace systole::controller
