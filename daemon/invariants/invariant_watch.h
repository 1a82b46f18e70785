// InvariantWatch: in tests, checks the node's invariants once a second and records each violation in a file
// that outlasts the daemon (docs/design/testing.md). The daemon goes on after a violation.
#pragma once

#include <functional>
#include <string>

#include "base/log.h"
#include "base/os/fd.h"
#include "base/ports.h"
#include "base/result.h"
#include "lrmd/environment.h"

namespace systole::daemon {

// Opens the file that SYSTOLE_TEST_INVARIANTS names, which must exist. Without that variable, as in
// production, the result is not open. Error: kIo.
Result<Fd> open_violations(const lrmd::Environment& environment);

class InvariantWatch {
 public:
  struct Parts {
    Timers& timers;
    Logger log;
    std::string node;
    Fd violations;
    std::function<Result<void>()> check;  // Is called between two events of the loop.
  };

  explicit InvariantWatch(Parts parts);
  ~InvariantWatch() { parts_.timers.cancel(timer_); }
  InvariantWatch(const InvariantWatch&) = delete;
  InvariantWatch& operator=(const InvariantWatch&) = delete;

 private:
  void check_later();
  void record(const std::string& violation);

  Parts parts_;
  Timers::Id timer_ = 0;
  std::string last_;  // A violation that lasts is recorded once.
};

}  // namespace systole::daemon
