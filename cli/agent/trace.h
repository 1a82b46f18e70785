// The commands that an agent runs in one action, for showing them at once. Agents record them if they use
// ocf-shellfuncs or come from `systole agent new`.
#pragma once

#include <map>
#include <string>

#include "cli/tool/scratch_directory.h"

namespace systole::cli::agent {

// The trace goes to a file, and not to standard error, so that it is not lost when the action times out.
class Trace {
 public:
  explicit Trace(const Context& context) : directory_(context) {}

  // Adds what switches the trace on to the agent's environment and to its parameters.
  template <typename Parameters>
  Result<void> request(std::map<std::string, std::string>& environment, Parameters& parameters) const {
    return directory_.write(kFile, "").transform([&](const std::string& file) {
      environment["HA_debug"] = environment["OCF_TRACE_RA"] = parameters["trace_ra"] = "1";
      environment["OCF_TRACE_FILE"] = parameters["trace_file"] = file;
    });
  }
  std::string text() const;

 private:
  static constexpr const char* kFile = "trace";

  ScratchDirectory directory_;
};

}  // namespace systole::cli::agent
