// Files with logs, traces or the output of programs. They may hold passwords, so only their owner and their
// group read them, whatever the umask is. All is inline, because the process helper links no library.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <string>

#include "base/os/fd.h"

namespace systole {

// Takes the right to read a regular file from other users. A link is not followed, because others may be able
// to write in the directory.
inline void hide_from_others(const std::string& path) {
  const Fd file(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  struct stat status{};
  if (::fstat(file.get(), &status) != 0 || !S_ISREG(status.st_mode) || (status.st_mode & S_IROTH) == 0 ||
      status.st_nlink != 1)
    return;
  // fchmod() refuses such a descriptor.
  ::chmod(("/proc/self/fd/" + std::to_string(file.get())).c_str(),
          status.st_mode & ALLPERMS & ~mode_t{S_IROTH});
}

// For appending. If the file cannot be opened, errno says why.
inline Fd open_private_log(const std::string& path) {
  hide_from_others(path);
  return Fd(::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640));
}

}  // namespace systole
