// Record: what a keeper tells the agent's later actions, in a file that a boot removes.
//
// The file has "process 1 KEEPER PROGRAM STATUS" in its first line, where STATUS is "-" while the program
// runs, and KEEPER is "-" once the keeper has seen the end of all its descendants. The program's last output
// follows.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>

#include "base/result.h"

namespace systole::agents::process {

struct Record {
  pid_t keeper = 0, program = 0;
  std::optional<int> status;  // As waitpid() has it, once the program has ended.
  std::string last_output;

  bool is_final() const { return keeper == 0 && status; }  // No process is left.
  std::string last_lines() const;                          // Of the output, in one line.
  // "exited with status 3. Its last output: …", in one line.
  std::string describe_end() const;
};

Result<void> store(const Record& record, const std::string& path);
// A record without processes if the file is missing or damaged.
Record load_record(const std::string& path);

}  // namespace systole::agents::process
