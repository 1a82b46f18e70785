// ServiceNotifier: tells systemd the daemon's state, for a Type=notify unit.
//
// Source: sd_notify(3). The protocol is one datagram; libsystemd would add five libraries to locked memory.
#pragma once

#include <string>

#include "base/os/fd.h"

namespace systole::daemon {

class ServiceNotifier {
 public:
  struct State {
    bool stopping = false;
    std::size_t members = 0;
    bool quorate = false;
    std::string dc;  // Empty: none.
    bool awaits_fencing = false;
    bool delayed = false;  // By SBD_DELAY_START.
    bool awaits_disks = false;
  };

  // Removes NOTIFY_SOCKET from the environment, so that no child inherits it. Call it before any thread
  // starts.
  static ServiceNotifier take_from_environment();
  // `address`: a path, or "@" and an abstract name. With anything else nothing is sent.
  explicit ServiceNotifier(std::string address);

  bool enabled() const { return socket_.open(); }
  // Sends READY=1, STOPPING=1 and STATUS= if they differ from what systemd has received. Never blocks: what
  // could not be sent goes with the next call.
  void update(const State& state);

 private:
  bool send(const std::string& message) const;

  std::string address_;
  Fd socket_;
  bool ready_ = false, stopping_ = false;
  std::string status_;
};

}  // namespace systole::daemon
