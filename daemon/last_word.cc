#include "daemon/last_word.h"

#include <unistd.h>

#include <cstdlib>
#include <fstream>

namespace systole::daemon {

// proc(5): /proc/PID/task/TID/stat has the state after the name in brackets, which may hold anything.
std::string main_thread_state() {
  std::ifstream file(fmt::format("/proc/self/task/{}/stat", ::getpid()));
  std::string text;
  std::getline(file, text);
  const std::size_t name_end = text.rfind(") ");
  switch (name_end == std::string::npos ? '?' : text[name_end + 2]) {
    case 'R':
      return "runs";
    case 'S':
      return "sleeps";
    case 'D':
      return "waits for a disk or a network file system";
    case 't':
    case 'T':
      return "is stopped, by a debugger perhaps";
    default:
      return "is in an unknown state";
  }
}

void give_up(const Logger& log, const std::string& why) {
  log.critical(
      "{}. The main thread {}. Aborting, so that the other nodes recover this node's resources; restart the "
      "daemon, and keep its core dump (coredumpctl) for a bug report",
      why, main_thread_state());
  std::abort();
}

}  // namespace systole::daemon
