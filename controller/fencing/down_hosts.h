// DownHosts: which hosts are confirmed down since Corosync last had them as members. DLM asks this before it
// gives away their locks.
//
// The CIB cannot say it. A host may stay in Corosync, with its file systems mounted, after its daemon has
// left in good order, and a fenced one may have come back to Corosync without a daemon. So a fencing counts
// for one of Corosync's joins of the host, and only once Corosync has lost it. No two clocks are compared.
#pragma once

#include <map>

#include "base/lifetime.h"
#include "base/ports.h"
#include "membership/membership.h"

namespace systole::controller {

class DownHosts {
 public:
  using ReadKeys = std::function<void(std::function<void(std::shared_ptr<const membership::EngineKeys>)>)>;

  DownHosts(Clock& clock, Timers& timers, ReadKeys read_keys)
      : clock_(clock), timers_(timers), read_keys_(std::move(read_keys)) {}

  // A device or a person has said that the host is off. That is forgotten unless Corosync loses the host
  // within `patience`: the device may have switched another one.
  void on_fenced(NodeId host, Duration patience);
  void on_view(const membership::View& view, bool quorate);
  void ask(NodeId host, std::function<void(bool down)> done);
  bool awaits_loss(NodeId host) const { return fencings_.contains(host) && !fencings_.at(host).has_left; }

 private:
  struct Fencing {
    std::uint64_t number = 0;  // Tells it from a later one.
    Time deadline;
    std::optional<std::string> joins = {};  // Corosync's count when it was first read.
    bool has_left = false;
  };

  void look(NodeId host, std::uint64_t number);
  bool judge(NodeId host, const membership::EngineKeys* keys);

  Clock& clock_;
  Timers& timers_;
  ReadKeys read_keys_;
  std::map<NodeId, Fencing> fencings_;
  std::vector<NodeLife> members_;
  std::uint64_t count_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
