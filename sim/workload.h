// Workload: a random cluster configuration and what will happen to it, drawn from one seed. It is made of
// parts (nodes, resources, constraints, faults) that can be left out one by one, so that a failing story
// shrinks.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "membership/config/config.h"
#include "sim/cluster/cluster_world.h"
#include "sim/cluster/remote_hosts.h"
#include "sim/fencing/wiring.h"
#include "sim/world/world.h"

namespace systole::sim {

// What a seed is drawn for.
enum class Profile {
  kMixed,      // Faults in bursts, quiet times between: what --seeds runs.
  kDense,      // One fault after the other, for the hunt.
  kLong,       // Hours with a fault every few minutes.
  kDevice,     // As kMixed, and every cluster has a quorum device.
  kElections,  // As kMixed, and in every cluster of 3 to 8 nodes those that are there elect whose votes
               // decide.
  kStacks,     // As kMixed, and every cluster of 2 to 8 nodes has one of the shapes below.
  kRemote,     // As kMixed, with 2 to 5 members, and remote nodes, a guest node or a bundle with a primitive.
  kSbd,        // No power switch, but shared disks and watchdogs (sbd/run_sbd.h).
  kPast,       // Several chapters, in which disks, nodes and names change (past/story.h).
  kSick,       // 2 to 4 nodes whose disks hang or fail, or whose executors are stuck.
};

// Configurations that people run (stacks.cc).
enum class Shape { kNone, kPostgres, kNfs, kMachines };
struct Shaping {
  Shape shape = Shape::kNone;
  bool alone = false;  // Instead of the random resources, not beside them.
  bool remote = false;  // Profile::kRemote
};

struct Fault {
  std::string kind;  // A name of faults.h.
  Duration when{};
  std::uint64_t draw = 0;  // Decides the details: which node, how long.
  unsigned node = 0;       // The id of the node that it strikes, unless the draw decides that.
  Duration lasts{};        // Of a sickness, or of a fault of services.
};

// What to leave out: indexes into the parts as drawn.
struct Drop {
  std::set<std::size_t> faults, resources, constraints;
  unsigned nodes = 0;  // Greater than zero: only so many.
};

struct Workload {
  std::string scenario;  // Name of the scenario it is, or empty.
  unsigned nodes = 3, links = 1;
  double drift = 0;
  std::uint64_t older = 0;    // ClusterShape::older
  unsigned device_votes = 0;  // Of a quorum device; 0: there is none.
  membership::DeviceOptions device;
  Duration heuristics_take = Milliseconds(20);  // At the longest.
  // Of the quorum: last_man_standing and auto_tie_breaker. With either the nodes that are there may elect
  // others than all to decide.
  membership::QuorumOptions quorum;
  bool elects() const { return quorum.last_man_standing || quorum.auto_tie_breaker; }
  bool newcomer = false;  // An administrator adds the last node while the others run.
  bool votes_vary() const { return elects() || newcomer; }
  bool two_feeds = false;  // Each node has power by two devices, of one level.
  bool sick = false;       // Profile::kSick
  Outlets outlets;
  RemoteShape remotes;
  std::string cib;          // The initial document.
  unsigned node_parts = 0;  // As drawn, and so are these:
  std::size_t resource_parts = 0, constraint_parts = 0, fault_parts = 0;

  // What the checkers need to know of it.
  struct Service {
    std::string id;                       // As its agent sees it.
    std::string top;                      // Primitive, group or clone that it belongs to.
    unsigned most = 1, most_on_node = 1;  // Active instances.
    unsigned promoted = 0;                // Promoted instances.
    bool migrates = false;
    bool comes_and_goes =
        false;              // Not in the initial document: an administrator adds it, and deletes it again.
    bool notified = false;  // Its instances are told of each other's actions.
    bool blocks = false;    // A failed stop has on-fail=block.
    bool single() const { return most == 1; }
  };
  std::vector<Service> services;  // First those that are always there.
  std::size_t steady = 0;         // So many.
  bool has_bundle = false;
  // Of a resource that no constraint, ticket or capacity keeps from running: one of these services at least
  // is to be active while there is a node for it.
  struct Owed {
    std::string top;
    std::vector<std::string> services;
  };
  std::vector<Owed> owed;
  struct Pair {
    std::string first, then;
  };
  // A service that is active or, of a promotable clone, promoted somewhere.
  struct Up {
    std::string service;
    bool promoted = false;
    auto operator<=>(const Up&) const = default;
  };
  // `then` comes up only while one of `first` is up.
  struct Order {
    std::vector<Up> first;
    Up then;
    enum class Down {
      kBefore,  // Each of `first` goes down only after it.
      kAlone,   // It does not stay up alone, but need not restart with them (require-all=false).
      kFreely,  // Nothing is said of that (symmetrical=false).
    } down = Down::kBefore;
  };
  // Where a service must not run: on these nodes, or on all others.
  struct Ban {
    std::string service;
    std::set<std::string> nodes;
    bool others = false;
    bool unseen = false;  // Nor may anybody look for it there.
    bool holds_on(const std::string& node) const { return nodes.contains(node) != others; }
  };
  // Services that are of use only when all are up on one node, lowest first.
  using Stack = std::vector<Up>;
  // What constraints mean, as far as it is judged.
  struct Rules {
    std::vector<Order> orders;
    std::vector<Pair> apart;  // Colocation of -INFINITY.
    std::vector<Pair> with;   // Of INFINITY, of single services: `then` runs only where `first` does.
    std::vector<Pair> apart_in_racks, with_in_racks;  // The same by the nodes' racks (rack_of).
    std::vector<Ban> bans;
    std::vector<Stack> stacks;
    void add(const Rules& more);
  };
  Rules rules;
  Shape shape = Shape::kNone;                 // As drawn.
  std::map<std::string, AgentHabits> habits;  // By service.
  std::map<std::string, Duration> checks;     // The services with a health check: ClusterWorld::warm_up.
  bool only_migrates = false;                 // Nothing happens for which a virtual machine has to be booted.
  std::optional<Duration> harmless_from;      // From then on nothing happens that is worth an interruption.
  Seconds recheck{60};                        // cluster-recheck-interval
  std::string no_quorum_policy = "stop";
  bool takes_turns = false;          // stonith-head-start=turns
  std::string secret;                // A parameter's value that no log may show.
  std::string ticket;                // A ticket that something depends on: `ticketed`.
  std::string ticket_loss = "stop";  // The policy, for when it is revoked.
  bool ticket_promotes = false;      // Without it they may run, but not be promoted.
  std::vector<std::string> ticketed;
  bool ticket_freezes() const { return ticket_loss == "freeze"; }

  std::vector<Fault> faults;  // By time.
  Duration faults_end{};
  unsigned earlier_marks = 0;  // The administrator's marks have higher numbers.

  const Service* service(const std::string& id) const;
};

// The node attribute "rack", where a cluster has it.
std::string rack_of(const std::string& node);

Workload draw_workload(std::uint64_t seed, Profile profile, const Drop& drop = {});
// One of scenarios.h, with details drawn from the seed.
Workload draw_scenario(const std::string& name, std::uint64_t seed, const Drop& drop = {});
// Only the cluster of `seed`, with that many nodes (0: as drawn), without faults.
Workload draw_cluster(std::uint64_t seed, unsigned nodes, const Drop& drop, Shaping shaping = {});
// Puts a quorum device beside it, with details drawn.
void draw_device(SeededRandom& random, Workload& workload, Milliseconds timeout);
// Of such a device beside so many nodes. One node has none.
unsigned votes_of(const membership::DeviceOptions& device, unsigned nodes);
std::string describe(const Workload& workload);

}  // namespace systole::sim
