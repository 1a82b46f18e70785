// Fallback: what the fencer turns to when no device has fenced a node. The watchdog is the only one.
#pragma once

#include <functional>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "stonith/configuration.h"

namespace systole::stonith {

struct Request;

class Fallback {
 public:
  virtual ~Fallback() = default;
  // The longest that fence() takes for this "off" or "reboot". Errors: kUnsupported, when watchdog fencing is
  // not configured; any other says why the target's watchdog cannot be relied on.
  virtual Result<Milliseconds> time_needed(const Request& request) const = 0;
  // How long fence() waits for a node that is lost already, if the membership stays as it is.
  virtual Result<Milliseconds> usual_wait(const Request& request) const = 0;
  // Calls `done` once, on a later turn and within time_needed(). Success: the target has been reset. It fails
  // by itself when the target rejoins or quorum is lost.
  virtual void fence(const Request& request, std::function<void(Result<void>)> done) = 0;
};

}  // namespace systole::stonith
