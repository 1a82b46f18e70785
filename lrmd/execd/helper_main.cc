// systole-execd: the privileged process helper, started by systoled with one end of a socket pair as
// descriptor 3. Nobody else starts it.
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "base/os/process/child.h"
#include "base/version_option.h"
#include "lrmd/execd/spawn.h"
#include "lrmd/execd/supervisor.h"

int main(int argc, char** argv) {
  if (systole::answered_version(argc, argv)) return 0;
  int type = 0;
  socklen_t size = sizeof type;
  if (::getsockopt(3, SOL_SOCKET, SO_TYPE, &type, &size) != 0 || type != SOCK_STREAM) {
    std::fputs("systole-execd is started by systoled, with a socket as descriptor 3; not by hand\n", stderr);
    return 64;
  }
  const auto clean =
      systole::set_up_process({.restored = systole::every_signal(), .close_others = true, .kept = 3});
  if (!clean) {
    std::fprintf(stderr,
                 "systole-execd cannot close the descriptors that it has inherited (is /proc mounted?): %s\n",
                 clean.error().text());
    return 71;
  }
  // Our end is the socket's: a signal to the whole service must not come before systoled's orderly stop.
  for (const int signal : systole::lrmd::kIgnoredSignals) ::signal(signal, SIG_IGN);
  // A helper that had to read its own code from a stalled disk would be taken for hanging. Without the right
  // to lock memory it runs all the same. Its children do not inherit the lock.
  ::mlockall(MCL_CURRENT);
  return systole::lrmd::Supervisor(systole::Fd(3)).run();
}
