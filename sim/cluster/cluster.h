// Cluster: whole nodes (controller::Node with the real ring, replica, engine, executor and fencer) on
// simulated ports. Hosts crash and boot; daemons die and come back; the world of services and power goes on
// regardless. While the rings are idle and nobody sends, their time rests (world.h).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/os/loop_watch.h"
#include "controller/node.h"
#include "qdevice/device_ring.h"
#include "sim/cluster/cluster_world.h"
#include "sim/cluster/quorum_device.h"
#include "sim/cluster/remote_hosts.h"
#include "sim/cluster/ring_files.h"
#include "sim/cluster/sbd_world.h"
#include "sim/cluster/sim_helper.h"
#include "sim/cluster/sim_journal.h"
#include "sim/cluster/watched_ring.h"
#include "sim/world/world.h"

namespace systole::sim {

struct ClusterShape {
  unsigned nodes = 3, links = 1;
  double drift = 0;            // Each host's clocks run up to so much faster or slower.
  std::string cib;             // The initial document, on all disks.
  std::uint64_t older = 0;     // Bit i: node i + 1 begins with an older version,
  membership::Levels before;   // which speaks this.
  bool double_checks = false;  // Every plan is made twice and compared.
  unsigned device_votes = 0;   // Of a quorum device; 0: there is none.
  membership::DeviceOptions device;
  bool device_changes = false;       // There is a second arbitrator, and nodes remember which one counts.
  membership::QuorumOptions quorum;  // Where there is none: how votes are counted.
  bool newcomer = false;             // The last node is not listed at first, and does not run.
  bool default_token = false;        // That of a corosync.conf without `token`, instead of 1 s.
  bool wait_for_consensus = true;
  RemoteShape remotes;
  std::string name = "sim", uuid;  // cluster_name and cluster_uuid.
  Bytes key;                       // Empty: one is drawn.
  unsigned subnet = 0;             // The third number of each address.
  unsigned unlisted = 0;  // So many hosts follow the last node. They run no daemon, but can be fenced.
  bool boots = true;      // False: the caller prepares the disks, and starts the daemons.
  bool labels_quorum_state = false;  // As systoled does. It matters only where disks or names change.
  bool has_helpers = false;          // Programs run through a process helper, which can get stuck.
  SbdShape sbd;
};

// By the document.
bool is_connected(const cib::Document& document, const std::string& remote_node);

class Cluster {
 public:
  // One machine: its host, its disk, and the daemon's present life, if any.
  struct Machine {
    Host* host = nullptr;
    Disk disk;
    std::unique_ptr<RingFiles> ring_files;  // On the same host.
    NodeId id{};
    std::string name;
    std::vector<std::string> addresses;
    membership::Levels levels;  // Of the program on its disk: its next life's.
    std::unique_ptr<Processes> processes;
    std::unique_ptr<SimHelper> helper;  // Null without ClusterShape::has_helpers.
    std::unique_ptr<cib::Journal> journal;
    std::unique_ptr<controller::SchedulerPort> scheduler;
    std::unique_ptr<WatchedRing> ring;
    std::unique_ptr<LoopWatch> watch;                  // Of the main loop, by the ring's.
    std::unique_ptr<Processes> device_processes;       // On ring time, as the device; null: there is none.
    std::unique_ptr<qdevice::DeviceRing> device_ring;  // The ring with it.
    std::unique_ptr<controller::Dialer> dialer;
    SbdWorld::Attachment sbd;
    std::unique_ptr<stonith::sbd::Guard> guard;  // With SBD disks, a daemon has one before it has its node.
    bool guarded = false;                        // The guard has armed the watchdog.
    std::unique_ptr<controller::Node> node;
    NodeLife life;          // Of the daemon: the present one, or the last.
    Time born{};            // When it began.
    membership::View view;  // Last installed in this life.
    bool awaited = false;   // Not yet in the cluster, or kept down: boot() does nothing.
    bool seen_all = false;  // In this life it has been in a view of all nodes.
    membership::Quorum quorum;
    Time condition_since{};  // When a sickness last began or ended.
    bool executor_stuck() const { return helper && helper->is_stuck(); }
    bool sick() const { return disk.faults.takes_no_write() || executor_stuck(); }
    bool in_ring() const {
      return alive() && ring->status().state == membership::RingStatus::State::kOperational;
    }
    bool alive() const { return node != nullptr; }
    bool member() const { return alive() && !view.members.empty(); }
    // Out of the ring for good, while its daemon still gives power back to others: it hears of nobody any
    // more, and comes again only in its next life.
    bool left() const { return alive() && ring->status().state == membership::RingStatus::State::kStopped; }
  };
  // What the checkers may see; every function is called before the node itself learns of it.
  class Observer {
   public:
    virtual ~Observer() = default;
    virtual void on_boot(Machine&) {}
    virtual void on_end(Machine&) {}  // The daemon's life is over.
    virtual void on_reset(Machine&) {}     // By its watchdog or by a message in its SBD slot.
    virtual void on_new_disk(Machine&) {}  // Between two lives: what the node had stored is gone.
    virtual void on_transitional(Machine&, const membership::View&) {}
    virtual void on_view(Machine&, const membership::View&) {}
    virtual void on_quorum(Machine&) {}  // Of the same view, another one.
    virtual void on_message(Machine&, NodeId /*sender*/, ByteView) {}
    virtual void on_send(Machine&, ByteView) {}              // To all.
    virtual void on_remote_message(const std::string& /*node*/, const std::string& /*from_holder*/) {}
    virtual void on_change(Machine&, const cib::Change&) {}  // After the change.
    virtual void on_fencing(Machine&, const stonith::Outcome&) {}
    virtual void on_plan(Machine&, WallTime /*now*/, bool /*same_again*/) {}
    virtual void on_harm(Machine&, const pengine::Violation&) {}  // The verifier found it in that plan.
  };

  Cluster(World& world, ClusterShape shape);
  ~Cluster();
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  World& world() { return world_; }
  ClusterWorld& real() { return real_; }
  membership::Levels levels_before() const { return shape_.before; }
  const ClusterShape& shape() const { return shape_; }
  // How much longer than `token` the ring waits for a silent member.
  Duration consensus_wait() const {
    const membership::RingParameters parameters = membership::ring_parameters(config_);
    return parameters.longest_wait() - parameters.token;
  }
  const membership::ClusterConfig& config() const { return config_; }
  std::vector<std::unique_ptr<Machine>>& machines() { return machines_; }
  // Of a remote or guest node: one that has its name and host, and never a daemon.
  Machine& machine(const std::string& name);
  Machine& through(
      const std::string& name);  // The member itself, or the one that last held the node's connection.
  Time taken_over(const std::string& name);  // When that member last became another.
  RemoteHosts& remotes() { return *remotes_; }
  Machine* machine(NodeId id);
  Machine* dc();  // Who is one and can act, as far as a machine says so itself.
  SimDevice* device() { return device_.get(); }  // Null: there is none.
  SbdWorld* sbd() { return sbd_.get(); }         // Likewise.

  void observe(Observer* observer) { observers_.push_back(observer); }
  void forget_observers();
  void end();  // Of all daemons; nobody observes any more.

  void boot(Machine& m);          // Starts the daemon, if the host has power.
  void crash_host(Machine& m);    // Power lost: services gone, no goodbye. Does not boot by itself.
  void crash_daemon(Machine& m);  // kill -9 of the daemon: services go on, its port refuses.
  void set_power(const std::string& name, bool on, const std::string& by);
  // The last node, whose daemon has ended, is left out of each corosync.conf that is written from now on.
  void unlist_last();
  void note_new_disk(Machine& m);
  // Something has changed that rings may have to answer: a fault, or its end.
  void disturb();
  // Starts the daemon a while later.
  void boot_after(Machine& m, Duration delay) {
    world_.after(delay, [this, &m] { boot(m); });
  }

 private:
  void add_stand_in(const std::string& name, Host* host);
  void stop_life(Machine& m);
  void make_guard(Machine& m, const Ports& ports);
  void reset_host(const std::string& name);
  void make_node(Machine& m, const Ports& ports, membership::RingState state);
  void make_device(Machine& m, const membership::ClusterConfig& config, const Logger& log);
  void make_watch(Machine& m, const Logger& log);
  void end_itself(Machine& m, const std::string& why);
  WatchedRing::Observer watch(Machine& m);
  void set_attribute(const std::string& node, const std::string& name, const std::string& value);
  void look_for_quiet();
  bool quiet() const;
  bool at_ease(const Machine& m) const;
  template <typename Call>
  void tell(Call call) {
    for (Observer* observer : observers_) call(*observer);
  }

  World& world_;
  ClusterShape shape_;
  ClusterWorld real_;
  membership::ClusterConfig config_;
  std::unique_ptr<SimDevice> device_;
  std::unique_ptr<SbdWorld> sbd_;
  std::vector<std::unique_ptr<Machine>> machines_;
  std::vector<std::unique_ptr<Machine>> stand_ins_;
  std::optional<RemoteHosts> remotes_;
  std::vector<Observer*> observers_;
  std::uint64_t sent_ = 0;  // By all, when last looked.
  Time disturbed_{};        // Ring time.
};

}  // namespace systole::sim
