// RemoteProcesses: the production Processes. Asks the process helper over its socket; runs on one Asio loop.
#pragma once

#include <functional>
#include <memory>

#include "base/os/asio_runtime.h"
#include "lrmd/adopted_processes.h"
#include "lrmd/process_helper.h"

namespace systole::lrmd {

class RemoteProcesses : public Processes, public AdoptedProcesses {
 public:
  // Takes the socket over. `lost` is called once when the helper is gone: everything that ran has been
  // reported as kFailedToStart by then, and whatever is started later is so too. The node cannot keep its
  // promises any more: the program should end.
  RemoteProcesses(AsioRuntime& runtime, HelperHandle helper, std::function<void()> lost);
  ~RemoteProcesses() override;

  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override;
  void kill(Id id, int signal) override;
  Id watch(std::vector<Period> periods, std::function<void(const ProcessResult&)> crashed) override;
  void unwatch(Id id) override;
  // Calls `answered` when the helper has answered, or is found to be gone.
  void ping(std::function<void()> answered);

  struct State;

 private:
  std::shared_ptr<State> state_;
};

}  // namespace systole::lrmd
