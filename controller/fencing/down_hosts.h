// DownHosts: which of a host's stays in Corosync's membership are confirmed to be over. DLM must know that
// before it gives away the host's locks.
//
// The CIB cannot say it. A host may stay in Corosync, with its file systems mounted, after its daemon has
// left in good order, and a fenced one may have come back to Corosync without a daemon. Stays are numbered by
// Corosync's count of the host's joins, so no two clocks are compared.
#pragma once

#include <map>
#include <optional>

#include "base/lifetime.h"
#include "base/ports.h"
#include "membership/membership.h"

namespace systole::controller {

class DownHosts {
 public:
  using ReadKeys = std::function<void(std::function<void(std::shared_ptr<const membership::EngineKeys>)>)>;
  struct State {
    std::uint64_t stay = 0;  // The newest; 0: this Corosync has never seen the host.
    bool present = false;
    std::uint64_t confirmed_below = 0;  // The host was switched off since each stay of a lower number.
    bool awaits_loss = false;           // The present stay is confirmed too if it ends soon.
  };

  DownHosts(Clock& clock, Timers& timers, ReadKeys read_keys)
      : clock_(clock), timers_(timers), read_keys_(std::move(read_keys)) {}

  // A device is about to be told, or the wait for the watchdog begins. The outcome may come so late that the
  // host has booted and joined again, so one for this life of its daemon counts only for the stays up to now.
  void on_ordered(NodeLife life);
  // A device or a person has said that the host is off. For a stay that goes on, that counts only if Corosync
  // loses the host within `patience`: the device may have switched another one.
  void on_fenced(NodeLife life, Duration patience);
  // `done` gets nothing while Corosync does not answer.
  void ask(NodeId host, std::function<void(std::optional<State>)> done);

 private:
  struct FirstOrder {
    Incarnation target;
    std::uint64_t stay;
  };
  struct Host {
    State state;
    Time deadline = {};                    // Of `awaits_loss`.
    std::optional<FirstOrder> order = {};  // Since the last success.
  };

  // Brings the record up to date first. `then` gets null while Corosync does not answer.
  void read(NodeId host, std::function<void(Host*)> then);
  void watch(NodeId host);

  Clock& clock_;
  Timers& timers_;
  ReadKeys read_keys_;
  std::map<NodeId, Host> hosts_;
  std::uint64_t connection_ = 0;  // To the Corosync whose counts `hosts_` has.
  Lifetime alive_;
};

}  // namespace systole::controller
