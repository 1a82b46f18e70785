// The processes that programs run from here leave behind, also those that detach or change their environment.
#pragma once

#include <sys/types.h>

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "base/time.h"

namespace systole::cli::agent {

// While it exists, this process adopts its orphaned descendants in place of init. Use it on the main thread.
class Descendants {
 public:
  Descendants();
  Descendants(const Descendants&) = delete;
  Descendants& operator=(const Descendants&) = delete;
  ~Descendants();

  // Runs `work`, which may start a program and wait for it. Adopted processes that end meanwhile are
  // collected as init would, because an agent may be waiting for their ids to disappear.
  static void while_collecting(const std::function<void()>& work);

  // Those that still run after at most `patience`, each as "PID (COMMAND LINE)".
  std::vector<std::string> survivors(Milliseconds patience) const;

 private:
  std::set<pid_t> earlier_;  // They were there before, and do not count; nor do their children.
};

}  // namespace systole::cli::agent
