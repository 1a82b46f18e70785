// How an operation becomes a process, and how the process's end becomes the operation's result, for each
// class of agents. Pure.
//
// Sources: OCF Resource Agent API 1.1, "Parameters", "Return codes"; LSB core 5.0, "Init script actions";
// Heartbeat's resource.d scripts; the variables that resource-agents' ocf-shellfuncs reads.
#pragma once

#include "lrmd/executor.h"

namespace systole::lrmd {

// An agent's word on its standard error that says why it failed.
inline constexpr std::string_view kReasonPrefix = "ocf-exit-reason:";

// Exit statuses by which a shell, env(1) or systole-unit says that it could not run what it was asked to.
inline constexpr int kExitCannotRun = 126, kExitNotFound = 127;
// The one by which Process and systole-unit say that what they run has ended without an error, to a monitor
// of notices_only_crashes().
inline constexpr int kEndedInOrder = 100;

// The process for an operation of the agent at `program`. Errors: kInvalidArgument (a parameter whose name or
// value cannot stand in an environment), kUnsupported (the class has no such action).
Result<ProcessSpec> invocation(const Operation& operation, const std::string& program, const Paths& paths,
                               const std::string& node_name, const Environment& inherited = {});
// For "meta-data" of an ocf agent.
ProcessSpec metadata_invocation(const AgentId& agent, const std::string& program, const Paths& paths,
                                const std::string& node_name);

// Whether it is the monitor of a program or unit that has none of its own.
bool notices_only_crashes(const Operation& op);

// The result of an operation for which find_agent() or invocation() failed.
OpResult not_executed(const Error& error);

// Fills rc, status, exit_reason, output and times of `result` from how the process ended. `timed_out`: it was
// killed by us because the operation's timeout had passed.
void judge(const Operation& operation, const ProcessResult& process, bool timed_out, OpResult& result);

// At most `most` bytes of `text` from its end, with everything that XML and terminals dislike replaced.
std::string printable(std::string_view text, std::size_t most);

}  // namespace systole::lrmd
