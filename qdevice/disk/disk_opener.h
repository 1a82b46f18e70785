// DiskOpener: opens the quorum disk in a process of its own. That one keeps the rights that the daemon gives
// up, and waits for a disk that is not there yet, or hangs, in the daemon's stead. It stays until the daemon
// ends, for a disk that was gone and comes back is another device: who has the old one open never reaches it.
#pragma once

#include <functional>

#include "base/os/fd.h"
#include "base/ports.h"
#include "base/result.h"

namespace systole::qdevice {

struct OpenDisk {
  Fd fd;
  bool uncached = false;  // O_DIRECT.
};

class DiskOpener {
 public:
  using Open = std::function<Result<OpenDisk>()>;

  DiskOpener() = default;
  // Before the caller has threads. `open` is called in the process, until it succeeds or this object is gone.
  // The process does not keep the disk open itself.
  explicit DiskOpener(const Open& open);
  // The disk, once; or why it is not open yet, as far as that was heard within `patience`.
  Result<OpenDisk> take(Milliseconds patience);
  // Has the disk, which was taken and failed, opened anew; until something is heard of that, take() says
  // `why`. False: nobody is there to do it.
  bool again(Error why);

 private:
  Fd socket_;
  Error last_{Errc::kTimeout, "it does not answer"};
};

}  // namespace systole::qdevice
