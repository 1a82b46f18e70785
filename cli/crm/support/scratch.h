// Temporary files, and the other programs that the shell runs on them.
#pragma once

#include <string>
#include <string_view>

#include "admin/language/words.h"
#include "admin/session/context.h"
#include "admin/session/host.h"
#include "cli/tool/scratch_directory.h"

namespace systole::crm {

using cli::ScratchDirectory;

// Runs a program of $PATH with the caller's environment. Its output may have up to 64 MiB.
Result<ProgramEnd> run_with_input(const cli::Context& context, const Words& argv,
                                  std::string_view input = {});
// The same; kIo unless it ends with 0.
Result<std::string> output_of(const cli::Context& context, const Words& argv, std::string_view input = {});
// `command` is a line for /bin/sh, which the user has written as such.
Result<std::string> filter_through(const cli::Context& context, const std::string& command,
                                   std::string_view text);
// As `diff -u`; empty when they are equal.
Result<std::string> text_difference(const cli::Context& context, const std::string& old_name,
                                    std::string_view old_text, const std::string& new_name,
                                    std::string_view new_text);

}  // namespace systole::crm
