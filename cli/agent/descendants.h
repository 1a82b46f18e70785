// One run of a program, and the processes that it leaves behind, also those that detach or change their
// environment.
//
// Each run has a process of its own, the keeper, which adopts the run's orphans in place of init and ends
// with the last of them. So a process is below the keeper if, and only if, this run has created it.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

#include "base/os/run_program.h"

namespace systole::cli::agent {

struct Process {
  pid_t id = 0;
  std::string executable;          // Empty if it cannot be read.
  std::vector<std::string> words;  // Its command line.
};

// "PID (COMMAND LINE), …"
std::string processes_text(const std::vector<Process>& processes);

class Descendants {
 public:
  Descendants() = default;
  Descendants(const Descendants&) = delete;
  Descendants& operator=(const Descendants&) = delete;
  ~Descendants();  // What still runs is left to init.

  // As run_program(), and at most once. `prepare` is called first, in a process from which only the program
  // inherits. If that fails, nothing is run.
  Result<ProgramEnd> run(const ProgramCall& call, const std::function<Result<void>()>& prepare);

  std::vector<Process> running();
  // Sends SIGKILL to all of them, and returns when they have ended.
  Result<void> kill();

 private:
  bool keeper_runs();

  pid_t keeper_ = 0;  // Zero once it has been waited for, because its id may then be another process's.
};

}  // namespace systole::cli::agent
