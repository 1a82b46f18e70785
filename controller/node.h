// Node: everything of one cluster node above the ports. systoled gives it real ones, sim/ gives it simulated
// ones; nothing else differs.
//
// It carries the membership's messages to the CIB replica, the fencer and itself (one byte of channel before
// each message), is the DC when the view says so, runs transitions, executes what the DC asks of this node,
// and records results in the document's status section.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/log.h"
#include "base/paths.h"
#include "base/ports.h"
#include "cib/journal/journal.h"
#include "cib/replica/replica.h"
#include "controller/remote/link.h"
#include "controller/ring_changes.h"
#include "lrmd/executor.h"
#include "lrmd/host_settings.h"
#include "membership/config/config.h"
#include "membership/membership.h"
#include "pengine/scheduler.h"
#include "stonith/fencer.h"
#include "stonith/sbd/ports.h"
#include "stonith/watchdog/device.h"

namespace systole::ipc {
class RemoteKeys;
}

namespace systole::controller {

class Dampener;
struct InputNote;
struct Recorded;

// Runs schedule() somewhere: on a worker thread in production, after a drawn delay in sim. `done` comes on
// the main loop. Only the newest request matters: an older one may be answered or dropped.
class SchedulerPort {
 public:
  virtual ~SchedulerPort() = default;
  virtual void schedule(cib::Document snapshot, WallTime now, std::function<void(pengine::Plan)> done) = 0;
  // The same of the last snapshot after these patches (cib::Change::patch) and all that were given here
  // before: most of a plan is then still known, and no document is copied. `refused` instead of `done`, also
  // on the main loop: they do not fit, a snapshot is needed. False: not to be had here at all.
  virtual bool schedule_after(const std::vector<std::string>&, WallTime,
                              const std::function<void(pengine::Plan)>&, const std::function<void()>&) {
    return false;
  }
  // The plan that has just come is carried out: its input is worth saving (inputs/input_note.h).
  virtual void save_input(const InputNote&) {}
};

struct NodeStatus {
  std::string dc;     // Name; empty: none yet.
  std::string state;  // S_IDLE, S_TRANSITION_ENGINE, S_POLICY_ENGINE, S_NOT_DC, S_STARTING, S_STOPPING
  bool synced = false;
  bool shutting_down = false;
  std::map<std::string, Duration> clocks_ahead;  // Clocks::ahead()
  bool has_services = false;                     // Also those that an earlier daemon has left running.
};

class Node {
 public:
  struct Parts {
    Ports ports;
    Logger log;
    Paths paths;
    membership::ClusterConfig config;
    NodeLife self;
    membership::Membership* membership = nullptr;
    cib::Journal* journal = nullptr;
    SchedulerPort* scheduler = nullptr;
    RingHost ring_host;  // Empty: corosync.conf and the key do not change while this node runs.
    unsigned cores = 2;  // Processors of this node: node-action-limit is twice that by default.
    LocalTime (*zone)(WallTime) = nullptr;  // Whose time rules speak of; none: UTC.
    LocalTime local_now() const { return zone != nullptr ? zone(ports.clock->wall()) : ports.clock->wall(); }
    // Whether none of these addresses of the host is on a link with a carrier. May be empty.
    std::function<bool(const std::vector<std::string>&)> lacks_carrier;
    std::function<void()> stopped;  // The orderly shutdown is complete: the program may exit.
    stonith::LocalWatchdog watchdog;
    stonith::sbd::Local sbd;  // A guard must have armed its watchdog, and outlive the node.
    lrmd::HostSettings settings;
    Dialer* dialer = nullptr;  // Null: connections to remote nodes fail.
  };
  explicit Node(Parts parts);
  ~Node();

  Result<void> start();
  // Asks the DC to stop everything here, then leaves and calls Parts::stopped.
  void shutdown();

  cib::Replica& cib();
  LocalTime local_now() const;  // The time at which rules are evaluated.
  lrmd::Executor& executor();
  stonith::Fencer& fencer();
  Dampener& dampener();
  membership::Membership& membership();
  cib::Journal& journal();
  const membership::ClusterConfig& config() const;
  const membership::View& view() const;  // Installed last; no members before the first.
  const membership::Quorum& quorum() const;
  const std::string& name() const;  // This node's.
  NodeStatus status() const;
  Result<void> check_invariants() const;  // For tests, between two events of the main loop.
  bool ran_nothing() const;               // No resource has been probed or started here.
  // Sets the name of another node that corosync.conf does not name.
  void name_node(NodeId id, const std::string& name);

  // Transient (status) or permanent (nodes) attribute of a node; empty value deletes. `is_private`: as
  // attribute_op() has it.
  void set_attribute(const std::string& node, const std::string& name, const std::string& value,
                     bool permanent, std::function<void(Result<void>)> done, bool is_private = false);
  // Erases history and fail counts, so that what is erased is probed anew. `done` once every member has.
  struct Cleanup {
    std::string resource;        // Primitive, group or clone; empty: all.
    std::string node;            // Empty: all.
    bool failures_only = false;  // Only resources that failed there.
    std::string operation;       // Only this operation's failures, with `interval`.
    Milliseconds interval{0};
  };
  void cleanup(const Cleanup& what, std::function<void(Result<void>)> done);
  void cleanup(const std::string& resource, const std::string& node, std::function<void(Result<void>)> done) {
    cleanup(Cleanup{resource, node, false, {}, {}}, std::move(done));
  }
  // Runner::declare_failed().
  Result<void> declare_failed(const std::string& resource, const std::string& reason);
  // Runner::reload().
  void reload_resource(const std::string& resource, std::function<void(const Result<void>&)> done);
  // corosync.conf is read again on all members, or a new cluster key taken, while the ring runs:
  // ring_changes.h.
  void reload_ring(RingChanges::Done done);
  void rotate_key(RingChanges::Done done);
  void check_files(std::function<void(const FilesOnDisk&)> done);
  // Connections::check_keys().
  void check_remote_keys(bool renew, std::function<void(const ipc::RemoteKeys&)> done);
  Result<void> cancel_wait_for_all();  // As Membership's.
  // The DC plans anew.
  void recheck();
  // `done` once the cluster is stable: no transition runs and none is due.
  void when_idle(std::function<void()> done);
  // Observers, for ipc subscriptions and sim: called after each change; never removed, so set them at start.
  void on_change(std::function<void(const cib::Change&)> observer);
  void on_view(std::function<void(const membership::View&)> observer);
  void on_view_end(std::function<void()> observer);  // The next view may still wait for a quorum device.
  void on_synced(std::function<void()> observer);    // At the same place in the order on all members.
  void on_silence(std::function<void(const membership::Silence&)> observer);
  void on_fence_order(std::function<void(const stonith::Request&)> observer);  // Fencer::Effects::ordered
  void on_fencing(std::function<void(const stonith::Outcome&)> observer);
  // As on_fencing(), but when this node acts on the outcome: see screen_fencing().
  void on_believed_fencing(std::function<void(const stonith::Outcome&)> observer);
  // After the observers: if `holds` returns true, this node does not act on the outcome, as the DC or as its
  // target, unless it is passed to believe_fencing().
  void screen_fencing(std::function<bool(const stonith::Outcome&)> holds);
  void believe_fencing(const stonith::Outcome& outcome);
  void on_operation(std::function<void(const Recorded&)> observer);  // Finished on this node.
  // For the local API: a message to the receivers of every member, in total order. Old daemons ignore it.
  Result<void> share(const std::string& message);
  void on_shared(std::function<void(NodeId sender, ByteView message)> receiver);
  // While `holds` returns true, this node does not report its state when it joins, so the DC plans nothing.
  // Call report_if_asked() when it may have become false.
  void hold_report(std::function<bool()> holds);
  void report_if_asked();
  void on_remote_request(RemoteRequests handler);
  NodeLife self() const;
  const Paths& paths() const;
  const stonith::Fallback* fallback() const;  // Watchdog fencing; may be null.

  struct State;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace systole::controller
