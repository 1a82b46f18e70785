// ClusterWorld: what is true, whatever the daemons believe: which host has power, which resource's service is
// really active or promoted where, what the fencing devices really did. The checkers look only at this.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/fencing/wiring.h"
#include "sim/world/world.h"

namespace systole::sim {

// How badly agents behave; probabilities in 0..1 for each operation.
struct AgentFaults {
  double start_fails = 0, stop_fails = 0, promote_fails = 0, monitor_fails = 0, hangs = 0;
  double start_lies = 0;    // Says that it started what it did not.
  double monitor_lies = 0;  // Says that all is well with what has died.
  double service_dies = 0;  // A running service has died by itself when it is next monitored.
  Duration least{Milliseconds(2)}, most{Milliseconds(60)};
};
// What is wrong with one resource on one node.
enum class LocalFault {
  kCannotRun,   // It does not start there, and the monitor of what runs fails.
  kCannotStop,  // Its stop fails, until the host boots.
  kStuck,       // Its monitor and its stop fail, until the host boots.
  kHoldsRole,   // Its demotion and its stop fail, until the host boots.
  kBroken,      // All that its agent is asked fails, probes too, also after a boot.
};
// What is wrong with a service whose agent works. A boot does not help.
enum class ServiceFault : std::uint8_t {
  kCrashes,  // Soon after each start.
  kFailsCheck,
  kFailsPromotion,
};
// What the agent of a service does beyond the common model.
struct AgentHabits {
  // The promotion score that it sets for its node, by the state of the service there. Empty: it has none.
  struct Scores {
    std::string stopped, unpromoted, promoted;
  };
  std::optional<Scores> scores;
  Duration slow{};  // A promotion or a migrate_to takes so much longer.
};
// How badly a fencing device behaves.
struct FenceFaults {
  double fails = 0;       // Does nothing, says so; cannot be read.
  double hangs = 0;       // Does nothing, says nothing.
  double lies = 0;        // Does nothing, claims success.
  double late = 0;        // Does it 90 s later, and answers then.
  double mute = 0;        // Does it, and says that it failed.
  bool off_only = false;  // Its `on` fails.
  std::string spared;     // A node that it can do nothing to: its outlet is broken.
  Duration lingers{};     // From having read that a node is off until it says so: it logs out, slowly.
  Duration acts_after{};  // At most, from an order until it cuts power; at least half of it. The agent waits.
  double misreads = 0;    // Reads a host with power as off, unless it has another fault that this would hide.
  Duration least{Milliseconds(5)}, most{Milliseconds(300)};
  bool works() const {
    return fails + hangs + lies + late + mute == 0 && !off_only && spared.empty() && acts_after == Duration{};
  }
};

// Probability for each run.
struct HeuristicsFaults {
  double fails = 0, hangs = 0;  // Until it is killed.
  bool never_pass() const { return fails + hangs >= 1; }
};

class ClusterWorld {
 public:
  struct Event {
    enum class Kind {
      kStarted,  // A service, by its agent.
      kDoubled,  // Started where it runs already, with another address: the old one stays.
      kStopped,  // By its agent.
      kDied,     // By itself.
      kPromoted,
      kDemoted,
      kPowerOff,  // `by` cut it.
      kPowerOn,
      kHostLost,  // Crashed: whatever ran there is gone.
      kAgentRuns,
      kAgentEnds,
      kForgotten,  // An administrator has erased what is known of services: they are looked for anew.
      kFenceRuns,  // `by` runs a device's program: `action` on `node`.
      kFenceEnds,
      kRemoteStarts,  // The daemon of a remote or guest node.
    } kind;
    std::string node, resource, action, by;
    std::uint64_t token = 0;  // kAgentRuns: the activation's.
    int code = 0;             // kAgentEnds, kFenceEnds: exit code, -1: killed.
    bool ran = false;         // kStopped: until now.
    std::string notice{};     // Of the action notify: "post-promote".
    std::string device{};     // kFenceRuns, kFenceEnds: kFirstSwitch, kSecondSwitch or kBmc.
  };
  using Listener = std::function<void(const Event&)>;

  // `power` is called when a device really cuts (or gives) a host's power: as an event of its own, never from
  // inside a node's callback.
  ClusterWorld(World& world,
               std::function<void(const std::string& node, bool on, const std::string& by)> power)
      : world_(world), power_(std::move(power)) {}

  World& world() { return world_; }
  AgentFaults agents;
  // By resource: the exit code of every monitor of an agent whose start and stop always fail.
  std::map<std::string, int> broken_agents;
  std::map<std::pair<std::string, std::string>, LocalFault> local_faults;  // By node and resource.
  std::map<std::string, AgentHabits> habits;                               // By resource.
  using Place = std::pair<std::string, std::string>;                       // A node and a resource.
  std::set<std::pair<Place, ServiceFault>> service_faults;                 // Without a node: on all.
  bool has(ServiceFault fault, const std::string& node, const std::string& resource) const {
    return service_faults.contains({{node, resource}, fault}) ||
           service_faults.contains({{"", resource}, fault});
  }
  std::map<std::string, Duration> warm_up;  // By resource: from its start until it passes its health check.
  // By resource and action, or "probe": the percentage of its timeout that it takes.
  std::map<std::pair<std::string, std::string>, int> slow;
  std::function<void(Duration takes)> on_slow;  // Such an action begins.
  Time slow_until{};                            // When the last of them ends.
  // What crm_attribute does for an agent: a transient attribute of its node. An empty value deletes it.
  std::function<void(const std::string& node, const std::string& name, const std::string& value)>
      set_attribute;
  std::map<std::string, int> exec_errors;      // By resource: errno with which its agent cannot be executed.
  std::set<std::string> executable_on;         // The nodes to which that does not apply.
  std::map<std::string, FenceFaults> devices;  // By program: fence_sim, fence_sim2. BMCs count as the first.
  Outlets outlets;
  bool two_feeds = false;                              // A host has power while one of two devices gives it.
  std::map<std::string, HeuristicsFaults> heuristics;  // Of a quorum device, by node where they are not good.
  Duration heuristics_take = Milliseconds(20);         // At the longest, where they are.

  void listen(Listener listener) { listeners_.push_back(std::move(listener)); }
  void forget_listeners() { listeners_.clear(); }
  void tell(const Event& event);

  bool powered(const std::string& node) const { return !off_.contains(node); }
  void set_power(const std::string& node, bool on, const std::string& by);
  void host_lost(const std::string& node);  // Crashed or fresh: nothing runs there.
  // By one device; without two feeds that is all the power there is.
  void cut_power(const std::string& node, const std::string& device, const std::string& by);
  void give_power(const std::string& node, const std::string& device, const std::string& by);
  bool gives_power(const std::string& node, const std::string& device) const;
  void mend_feeds(const std::string& node) { cut_.erase(node); }

  // By its agent, which knows what runs only by the address that it was started with: it finds nothing to
  // stop, promote or demote under another. `action` is stop or migrate_to.
  void activate(const std::string& node, const std::string& resource, const std::string& address);
  void deactivate(const std::string& node, const std::string& resource, const std::string& address,
                  const std::string& action);
  void die(const std::string& node, const std::string& resource);  // By itself.
  void promote(const std::string& node, const std::string& resource, bool on);
  bool active(const std::string& node, const std::string& resource) const;
  bool active(const std::string& node, const std::string& resource, const std::string& address) const;
  bool promoted(const std::string& node, const std::string& resource) const;
  // Where it is active (promoted) on hosts with power.
  std::vector<std::string> where(const std::string& resource) const;
  std::vector<std::string> where_promoted(const std::string& resource) const;
  // An agent has been killed with its daemon, and the service goes on with the action, as a database does.
  // For some seconds a monitor does not see that it still, or already, runs or is promoted.
  void outlive(const std::string& node, const std::string& resource, const std::string& address,
               const std::string& action);
  void reveal(const std::string& node, const std::string& resource);  // An agent acts on it: that is over.
  enum class Unseen : std::uint8_t { kNothing, kPromotion, kAll };
  Unseen unseen(const std::string& node, const std::string& resource) const;
  struct Activity {
    std::string address;
    bool promoted = false;
    Unseen unseen = Unseen::kNothing;
    Time unseen_until{};
  };
  const std::map<std::pair<std::string, std::string>, Activity>& activities() const { return active_; }

 private:
  void go_on(const std::string& node, const std::string& resource, const std::string& address,
             const std::string& action);

  World& world_;
  std::function<void(const std::string&, bool, const std::string&)> power_;
  std::vector<Listener> listeners_;
  std::set<std::string> off_;
  std::map<std::string, unsigned> losses_;            // How often each host has been lost.
  std::map<std::string, std::set<std::string>> cut_;  // By node: with two feeds, the devices that give none.
  std::map<std::pair<std::string, std::string>, Activity> active_;  // By node and resource.
};

}  // namespace systole::sim
