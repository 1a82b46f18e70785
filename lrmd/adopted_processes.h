// AdoptedProcesses: a port to the services that agents have left running. When an agent ends, its daemons
// become children of the process helper, which therefore learns at once how they end.
#pragma once

#include "base/ports.h"

namespace systole::lrmd {

class AdoptedProcesses {
 public:
  struct Period {
    Time from, to;
  };
  virtual ~AdoptedProcesses() = default;

  // Watches the helper's present children that began in one of the periods. Calls `crashed` at most once,
  // with the `end` and the `code` of the first that crashes (execd/adoptions.h says what counts).
  virtual Processes::Id watch(std::vector<Period> periods,
                              std::function<void(const ProcessResult&)> crashed) = 0;
  virtual void unwatch(Processes::Id id) = 0;  // Unknown or fired: nothing happens.
};

}  // namespace systole::lrmd
