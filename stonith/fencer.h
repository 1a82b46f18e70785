// Fencer: makes sure that a node is off, through devices configured as stonith resources and fencing-topology
// in the CIB. One Fencer on every node; requests are totally ordered messages, executed by the member that
// has the device (a target never executes its own fencing while another can), answered by a totally ordered
// result.
//
// A request names the target's life: (node id, incarnation). One that has come back in a newer life, healthy
// and a member of this view, is not shot for the old one, and who was missed and is a member again, in
// whichever life, is not shot for having been missed: a device that is at it already is stopped. A device
// that lies, hangs or answers late never yields a false success: after "off" the state is read back with
// "status" where the agent has it.
//
// Devices: any program that speaks the fence-agents protocol (options name=value on standard input, metadata
// XML by action=metadata), from Paths::fence_agents; built-in `fence_test` that runs a configured command
// (parameter `command`, with %a action and %n node replaced in argv, split on white space, no shell).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/fence_cause.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/ports.h"
#include "cib/document.h"
#include "membership/membership.h"
#include "stonith/requests/plan.h"

namespace systole::stonith {

class Fallback;
namespace sbd {
class Sender;
}

// Time that a lost node gets to come back before it is fenced. It ends early if the node reads as off.
struct Grace {
  enum class Kind { kNone, kBoot, kRestart } kind = Kind::kNone;
  Milliseconds time{0};  // From the request.
  bool operator==(const Grace&) const = default;
};

struct Request {
  std::string target;  // Node name.
  // Of the target, as last known. Incarnation 0: the one it has now or was last seen in; node id 0: by its
  // name.
  NodeLife life;
  std::string action;  // "off", "reboot", "on"
  Milliseconds timeout{60000};
  Milliseconds delay{0};  // Static, priority delay; on top of the device's own delays.
  std::string origin;     // Node or person who asks: "controller on node1", "stonith_admin by root"
  // The rest is known only on the node that was asked.
  Milliseconds rival_delay{0};  // The priority delay that the target applies before it fences this node.
  Grace grace{};
  // A person asks: only configured delays apply, and a waiting request for the same node stops waiting. Never
  // set for a program that may run on both sides of a split, such as an agent or DRBD's handler.
  bool by_administrator = false;
  // Every member learns these. They decide nothing.
  FenceCause cause{};
  FenceRequester requester{};
  // For a test: the devices of the level to begin with, as Outcome::device names them. Empty: the first
  // level. An executor with release 0.3.0 does not learn it.
  std::string first_level{};
  bool operator==(const Request&) const = default;
};

// A device that failed, or a node that left while it ran the devices.
struct Attempt {
  int level = 0;       // Of the topology; 0: none.
  std::string device;  // Empty: no single device is at fault.
  std::string node;    // That ran it.
  std::string step;    // "off", "reboot", "on", "status" (reading the state), or "setup" (nothing was run).
  std::string reason;
  bool operator==(const Attempt&) const = default;
};

// Attempt::step of a watchdog that was seen not to reset its node.
inline constexpr std::string_view kExpiryStep = "expiry";

struct Outcome {
  Request request;
  bool succeeded = false;
  // Names; empty if none could. A failed "on" that has them is no request, but the end of a reboot: that
  // device has not switched the node on again.
  std::string device, executed_by;
  std::string reason;               // Why it failed, per device tried.
  WallTime completed{};
  std::vector<Attempt> attempts;  // Every failure, in order, also if a later level succeeded.
  bool called_off = false;        // The target rejoined: no device is at fault.
  // The member that asked has given it up, because the target rejoined or quorum changed. Only with a cause.
  bool withdrawn = false;
};

struct DeviceReply {
  enum class Power { kUnknown, kOn, kOff };
  Power power = Power::kUnknown;  // Of "status".
  bool succeeded = false;         // For "status": the power state is known.
  std::string reason;             // Why not.
  std::string output;             // The agent's standard output.
};

// Why no device has the order yet.
enum class Wait : std::uint8_t {
  kNone,
  kBoot,             // Grace::Kind::kBoot
  kRestart,          // Grace::Kind::kRestart
  kHeadStart,        // The other of two nodes may be fencing this one: stonith-head-start.
  kTurn,             // The same with stonith-head-start=turns.
  kConfiguredDelay,  // pcmk_delay_base, pcmk_delay_max, priority-fencing-delay, or the request's own.
  kEarlierOrder,     // An order to fence this node may still take effect.
  kRateLimit,        // A minority has lost more nodes than it has members.
  kWatchdog,         // No device has fenced the node, and its watchdog has yet to reset it.
};

// A request of any member that has not ended.
struct OpenRequest {
  Request request;
  std::string executor;  // Empty: none is named yet.
  Wait wait = Wait::kNone;
  Milliseconds time_left{0};  // Of the wait, at most.
  WallTime since{};
};

// What would happen if a node were lost with its power on.
struct Forecast {
  std::string executor;  // A member if possible. Empty: no other node has a device for it.
  Wait wait = Wait::kNone;
  // From the request until the first device is told to switch, an agent's own `delay` included. They differ
  // where the wait is drawn at random or depends on the resources' priorities.
  Milliseconds least{0}, most{0};
  std::optional<Milliseconds> device_time;  // What the devices took when they last fenced this node.
  // Only in a race of two nodes: the time that the executor's order has before the target may give its own.
  std::optional<Milliseconds> lead;
  // Both nodes may end up off: `device_time` does not fit into `lead`, or is unknown and `lead` is short.
  bool too_slow = false;
};

class Fencer {
 public:
  struct Effects {
    std::function<Result<void>(Bytes)> multicast;  // To this fencer's channel.
    // Every outcome, on every node, in total order; requested here or not.
    std::function<void(const Outcome&)> outcome;
    // For devices that depend on rules, which are evaluated again before each use. May be empty.
    std::function<const cib::Document&()> document;
    std::function<LocalTime()> local_now;
    // Whether none of this node's cluster links has a carrier. May be empty.
    std::function<bool()> lacks_carrier{};
    // Keeps a record for restore() of a later start. May be empty.
    std::function<void(std::string)> store{};
    // Every order to switch a node off or reboot it, on every node, before a device has it. May be empty.
    std::function<void(const Request&)> ordered{};
    // This node has switched the target off or rebooted it. The outcome must still pass the ring, which waits
    // for the target if that was a member. May be empty.
    std::function<void(const Request&)> switched_off{};
    std::function<void(std::string)> store_owed{};  // As `store`, for restore_owed().
  };
  Fencer(Ports ports, Logger log, Paths paths, NodeLife self, std::string node_name, Effects effects);
  ~Fencer();

  // Agents inherit what `source` returns when they start, as the executor's do. Default: nothing.
  void inherit(std::function<lrmd::Environment()> source);
  void restore(std::string_view record);  // What Effects::store was last given, before the first view.
  void restore_owed(std::string_view record);  // Likewise, of Effects::store_owed.
  // Devices and levels from the document; called after each configuration change.
  void configure(const cib::Document& document);
  // These are in corosync.conf. Until it is told, those of the CIB count, which may be more: nodes that
  // were removed, and remote ones.
  void set_nodes(std::set<NodeId> configured);
  // `names`: of view.members, in their order.
  // `slept`: this node's host, or its daemon, stood still before the view came about.
  void on_view(const membership::View& view, const std::vector<std::string>& names, bool slept = false);
  void name_member(const NodeLife& member, const std::string& name);  // Its name was not known at on_view().
  // Before on_view(), and when it changes in a view. What was asked for with quorum is not begun without it.
  // `sole`: no other partition can have quorum meanwhile, unlike with two_node.
  void on_quorum(bool quorate, bool sole = false);
  // While the membership does not answer, nothing is cut on the strength of its last quorum: the target may
  // be in the partition that has quorum by now.
  void on_stalled(bool stalled);
  // This node has no say any more, and hears of no further orders: others take over what it is at.
  void on_left();
  // What to turn to when no device has fenced a node; null: nothing. It must outlive its use.
  void set_fallback(Fallback* fallback);
  void set_sbd(sbd::Sender* sender);  // Likewise, for devices of the type sbd.
  // Every message of the fencer's channel, this node's own too, in the total order.
  void on_message(NodeId sender, ByteView message);

  // Asks. `done` is called once. Requests for the same life and an equal or stronger action are merged. Each
  // device has the whole of `request.timeout`, or its own; each member that can run the devices tries in
  // turn, for attempt_time() at most. One of two nodes first waits for its start (requests/race.h).
  void fence(Request request, std::function<void(const Outcome&)> done);
  // Takes back this node's request for `target` if it has a grace, still waits, and nobody else has asked for
  // the same. `done` is then never called, and there is no outcome. False: there is no such request.
  bool withdraw(const std::string& target);
  // An administrator's word that the node is off: recorded as success by "manual confirmation".
  void confirm(const std::string& target, const std::string& who);

  // Device operations for the controller: start = register and check, monitor, stop; run on this node.
  // rc is an OCF code.
  void device_operation(const std::string& resource, const std::string& task, Milliseconds timeout,
                        std::function<void(int rc, std::string reason)> done);

  // Runs "status" for `target`, "monitor" or "list" on a device from this node. It goes before the device's
  // monitor and yields to fencing; `timeout` includes the time it waits. `done` is called once, on a later
  // turn, unless the returned id is cancelled. A device that has refused the login is asked only `by_person`.
  std::uint64_t query(const std::string& device, const std::string& action, const std::string& target,
                      Milliseconds timeout, std::function<void(const DeviceReply&)> done,
                      bool by_person = false);
  // Checks a device as its start would, without starting it.
  void try_device(const std::string& device, std::function<void(int rc, std::string reason)> done);
  // Devices that are known to have failed on some member. By default, their failed check is not repeated.
  void set_failed_devices(std::set<std::string> devices);
  // The device may take the password now that it has refused: the next check logs in again.
  void allow_login(const std::string& device);
  // Pairs of a node and a device that is known to switch something else. It fails to fence that node.
  void set_miswired(std::set<std::pair<std::string, std::string>> pairs);
  bool is_miswired(const std::string& node, const std::string& device) const;
  // What `executor` (empty: this node) would run, with the configured stonith-timeout.
  Plan plan(const std::string& target, const std::string& action, const std::string& executor = "") const;
  const Registry& registry() const;                     // Valid until the next call that is not const.
  const AgentFacts& facts(const Device& device) const;  // As far as its metadata has been read.

  std::vector<OpenRequest> open_requests() const;      // Oldest first; one for each target and action.
  Forecast forecast(const std::string& target) const;  // The same on every member.
  Result<void> check_invariants() const;               // For the simulator.

  std::vector<Outcome> history() const;                                    // Newest first; replicated.
  std::vector<std::string> devices(const std::string& target = "") const;  // Only those that can fence it.
  bool can_fence(const std::string& target) const;
  // A device is at it, here: a node that was rebooted stays off if that is broken off.
  bool gives_power() const;
  // The agent's metadata XML; types available for class stonith.
  void metadata(const std::string& type, std::function<void(Result<std::string>)> done);
  std::vector<std::string> types() const;

  struct State;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace systole::stonith
