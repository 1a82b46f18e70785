// The kinds of actions that a node tells apart. Pure.
#pragma once

#include "controller/actions.h"
#include "controller/messages.pb.h"
#include "pengine/config/basics.h"

namespace systole::controller {

using pengine::engine::Task;

inline Task task_of(const wire::Action& action) {
  return action.task() == "reload-agent" ? Task::kReload : pengine::engine::task_from(action.task());
}

inline bool activates(Task task) { return task == Task::kStart || task == Task::kMigrateFrom; }
inline bool lowers(Task task) { return task == Task::kStop || task == Task::kDemote; }
inline bool changes_role(Task task) { return task == Task::kPromote || task == Task::kDemote; }
inline bool migrates(Task task) { return task == Task::kMigrateTo || task == Task::kMigrateFrom; }
inline bool changes_state(Task task) {
  return task == Task::kStart || task == Task::kStop || changes_role(task) || migrates(task);
}

inline bool is_probe(const wire::Action& action) {
  return task_of(action) == Task::kMonitor && action.interval_ms() == 0;
}

inline bool is_of_device(const wire::Action& action) { return action.agent_class() == "stonith"; }
// The daemon performs it itself, without an agent.
inline bool is_built_in(const wire::Action& action) { return is_of_device(action) || is_connection(action); }

// A probe or a stop with the agent and the parameters of `action`.
inline wire::Action with_task(wire::Action action, Task task) {
  action.set_task(pengine::engine::task_name(task));
  action.set_interval_ms(0);
  action.set_start_delay_ms(0);
  action.set_expected_rc(task == Task::kMonitor ? ocf::kNotRunning : ocf::kOk);
  action.set_key(operation_key(action.resource(), action.task(), 0));
  return action;
}

}  // namespace systole::controller
