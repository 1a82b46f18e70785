// Why the kernel cannot run a script, which its own error does not say.
#pragma once

#include <string>

namespace systole::cli::agent {

// What is wrong with the file's #! line, with the remedy. Empty: nothing, or it is a compiled program.
std::string first_line_fault(const std::string& path);

}  // namespace systole::cli::agent
