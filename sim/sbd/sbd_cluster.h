// SbdCluster: a simulated cluster with one service, "web", and the device stonith:sbd. It judges safety by
// what is true on the hosts:
//
//   B1  the service never runs on two nodes
//   B2  no fencing succeeds while its target runs the service
//   S23 the daemons' invariants hold
#pragma once

#include "sim/cluster/cluster.h"

namespace systole::sim {

class SbdCluster final : Cluster::Observer {
 public:
  // The CIB of `shape` is made here. `resources` is XML.
  SbdCluster(World& world, ClusterShape shape, const std::string& resources = {});
  ~SbdCluster() override { cluster_->end(); }
  SbdCluster(const SbdCluster&) = delete;
  SbdCluster& operator=(const SbdCluster&) = delete;

  Cluster& cluster() { return *cluster_; }
  SbdWorld& disks() { return *cluster_->sbd(); }
  Cluster::Machine& machine(const std::string& name) { return cluster_->machine(name); }
  std::vector<std::string> holders() { return cluster_->real().where("web"); }

  // Runs until `done`, a violation, or the end of `most`. Returns whether `done` came.
  bool run_until(const std::function<bool()>& done, Duration most);
  void run_for(Duration time) {
    run_until([] { return false; }, time);
  }
  bool is_whole();  // All nodes are in one view with quorum, and the service runs.

  // What an administrator does. A node that has no daemon does nothing.
  void stop(const std::string& node);  // In good order. It stays down until start().
  void start(const std::string& node);
  void fence(const std::string& on, const std::string& target);
  void set_maintenance(const std::string& on, bool maintenance);
  void isolate(const std::string& node);

  void violated(const std::string& what);
  const std::string& violation() const { return violation_; }  // The first, as "CHECKER: what".
  std::vector<std::string> resets;         // By watchdogs and by messages, in their order.
  std::vector<stonith::Outcome> outcomes;  // As each member has heard them.
  unsigned stops = 0;                      // Of the service, where it ran.

 private:
  void on_fencing(Cluster::Machine& m, const stonith::Outcome& outcome) override;
  void on_reset(Cluster::Machine& m) override { resets.push_back(m.name); }

  World& world_;
  std::unique_ptr<Cluster> cluster_;
  std::string violation_;
};

}  // namespace systole::sim
