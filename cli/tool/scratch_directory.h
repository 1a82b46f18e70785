// Temporary files.
#pragma once

#include <string>
#include <string_view>

#include "admin/session/context.h"

namespace systole::cli {

// A private directory below $TMPDIR, deleted with all that is in it.
class ScratchDirectory {
 public:
  explicit ScratchDirectory(const Context& context);
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;
  ~ScratchDirectory();

  // Makes the file, and the directories in its name; the result is its path.
  Result<std::string> write(const std::string& name, std::string_view content) const;
  const std::string& path() const { return path_; }

 private:
  std::string path_;  // Empty: it could not be made.
};

}  // namespace systole::cli
