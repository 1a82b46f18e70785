// RemoteFailures: takes back a remote node's failures of a resource once their cause has passed.
//
// A remote node has no CIB and may not clean up, but it may set its own fail counts. They are dropped when
// its daemon restarts, so it knows them by counting. The failed action stays in the history.
#pragma once

#include "controller/remote/remote_node.h"
#include "lrmd/watch/passing_failures.h"

namespace systole::daemon {

class RemoteFailures {
 public:
  RemoteFailures(Ports ports, Logger log, const Paths& paths, controller::RemoteNode& node);

  void on_operation(const controller::Recorded& op);
  void on_cleanup(const std::string& resource);

 private:
  using Counter = lrmd::PassingFailures::Counter;

  void set_count(const Counter& counter, int count, lrmd::PassingFailures::Done done);

  controller::RemoteNode& node_;
  std::map<Counter, int> counts_;
  lrmd::PassingFailures passing_;
};

}  // namespace systole::daemon
