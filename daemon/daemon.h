// The running daemon: wires the modules to the real ports, and runs their event loop.
#pragma once

#include <memory>

#include "base/os/fd.h"
#include "daemon/service_notifier.h"
#include "daemon/startup.h"
#include "daemon/watchdog/sbd_host.h"
#include "lrmd/process_helper.h"
#include "stonith/watchdog/promise.h"

namespace systole::daemon {

// What the process has prepared before its first thread, and while it was root.
struct DaemonParts {
  Paths paths;
  Setup setup;
  Logger log;
  lrmd::HelperHandle helper;
  std::unique_ptr<Files> files;
  ServiceNotifier notifier;
  stonith::LocalWatchdog watchdog;
  std::unique_ptr<SbdHost> sbd;
  Fd violations;  // Open if a test wants the invariants checked.
};

// Returns the exit status when the daemon has ended.
int run_daemon(DaemonParts parts);

// Prints an error that ends the daemon, and returns its exit status.
int complain(const Error& error);
Level level_of(const membership::ClusterConfig& config);

}  // namespace systole::daemon
