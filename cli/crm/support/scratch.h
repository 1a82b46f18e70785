// Temporary files, and the other programs that the shell runs on them.
#pragma once

#include <string>
#include <string_view>

#include "admin/language/words.h"
#include "admin/session/context.h"
#include "admin/session/host.h"

namespace systole::crm {

// A private directory below $TMPDIR, deleted with all that is in it.
class ScratchDirectory {
 public:
  explicit ScratchDirectory(const cli::Context& context);
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;
  ~ScratchDirectory();

  // Makes the file, and the directories in its name; the result is its path.
  Result<std::string> write(const std::string& name, std::string_view content) const;
  const std::string& path() const { return path_; }

 private:
  std::string path_;  // Empty: it could not be made.
};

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
