// DaemonWatch: while pages are open, follows the daemon's events on a thread of its own and tells the feed of
// changes, and of a daemon that has stopped or hangs. It reconnects by itself.
#pragma once

#include <thread>

#include "base/log.h"
#include "web/console/feed.h"

namespace systole::web {

class DaemonWatch {
 public:
  DaemonWatch(std::string socket_path, Feed& feed, Logger log);

 private:
  void run(const std::stop_token& stop);
  Result<void> follow(const std::stop_token& stop);  // Until the last page closes, or the daemon is lost.

  const std::string socket_path_;
  Feed& feed_;
  const Logger log_;
  bool lost_ = false;
  std::jthread thread_;
};

}  // namespace systole::web
