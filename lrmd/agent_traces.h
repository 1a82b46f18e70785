// Keeps the traces and debug files of agents from other users. An agent runs with the umask that its service
// needs, and would create them readable for all. So their places are made private before it runs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace systole::lrmd {

// `variables` are the agent's, as NAME=VALUE. If the directory that trace_dir names cannot be made private,
// that parameter is changed to the usual directory, and the result is a line that says so. Otherwise the
// result is empty. It can hang on a file system.
std::string shield_traces(std::vector<std::string>& variables);
// The same for the file that a fence agent's option debug_file names. `input` has the agent's options.
void shield_fence_trace(std::string_view input);

// For a daemon's start, as root: hides the traces and the programs' output that are already in their usual
// places.
void shield_earlier_output();

}  // namespace systole::lrmd
