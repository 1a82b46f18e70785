// Administrator: does one thing after the other to a cluster, and lets the world run until each is done.
// A step that is not done within five minutes is a violation. After a violation, no step waits any more.
#pragma once

#include <functional>
#include <string>

#include "sim/checks/checkers.h"

namespace systole::sim {

class Administrator {
 public:
  explicit Administrator(Bench& bench) : bench_(bench), cluster_(bench.cluster) {}

  bool wait_for(const std::string& what, const std::function<bool()>& is_done);
  void pause(Duration time);
  // Until all nodes that are not kept down are in one view, their disks have its configuration, and the DC
  // is idle.
  bool wait_until_settled();

  // Each submits a change at the DC of the settled cluster, and waits until that is settled again.
  void load(const std::string& cib);
  void set_property(const std::string& name, unsigned times = 1);  // Each time to another value.
  void delete_node(const std::string& name);

  // The host is then off, and is kept down.
  void take_down(Cluster::Machine& m, bool in_order);
  void take_all_down(bool in_order);
  void bring_up(Cluster::Machine& m, Duration after);
  void remove_last_node();  // From the corosync.conf of the running nodes.

 private:
  bool is_settled();
  void submit(cib::Op::Kind kind, const std::string& section, const std::string& xml);
  void wait_for_answers();

  Bench& bench_;
  Cluster& cluster_;
  std::shared_ptr<unsigned> unanswered_ = std::make_shared<unsigned>(0);  // An answer may outlive this.
};

}  // namespace systole::sim
