// Guard: a small process that outlives the process helper for a moment. However that died (kill -9, a lack of
// memory), the guard kills the process groups of the operations that it ran, and only then systoled hears of
// its end: a start that went on unwatched could be done after a probe of this node's next life found nothing.
// If systoled ends and the helper hangs, the guard kills the operations too, and then the helper.
#pragma once

#include <sys/types.h>

#include <atomic>

namespace systole::lrmd {

class Guard {
 public:
  // Forks: the guard holds the helper's end of the socket too. Without memory for it there is none.
  explicit Guard(int socket);
  void add(pid_t group);
  void remove(pid_t group);

 private:
  std::atomic<pid_t>* groups_ = nullptr;  // Shared with the guard; 0: free.
};

}  // namespace systole::lrmd
