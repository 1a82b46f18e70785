// The director's process: its event loop, signals, sockets and reloads.
#pragma once

#include <functional>

#include "balancer/director/instance.h"

namespace systole::balancer {

// A request on the control socket is one of these words. After kReloadRequest come a resource's parameters:
// each name and each value follows a NUL byte. The answer to kPingRequest is why the last reload was refused,
// or empty.
inline constexpr std::string_view kPingRequest = "ping";
inline constexpr std::string_view kReloadRequest = "reload";

// Runs until SIGTERM, SIGINT or SIGQUIT. Calls `on_ready` once the table is written.
// `starter` is the parent that waits for that. The director does not begin if that parent has ended.
Result<void> run_director(Instance instance, Loaded loaded, std::optional<pid_t> starter,
                          const std::function<void()>& on_ready);

// Removes what a director that died has left in the kernel.
Result<void> clean_up_after(const Instance& instance);

}  // namespace systole::balancer
