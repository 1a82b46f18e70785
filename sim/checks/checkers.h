// Checkers: the invariants of docs/design.md §5, each with a name, evaluated on the simulated world when
// something happens that could break them; and liveness, once faults have stopped. What daemons believe
// counts nowhere: a checker sees services, power, disks, what the ring delivered, and the documents.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/workload.h"

namespace systole::sim {

struct CheckerName {
  const char* name;
  const char* says;
};
std::span<const CheckerName> checker_names();

// What every checker has: the world, and where to report.
struct Bench {
  Cluster& cluster;
  const Workload& workload;
  std::string violation;  // The first: "S1 single activation: web is active on n1 and n3".
  // By node and resource: when a DC last told the node to stop or demote it, since it came up there.
  std::map<std::pair<std::string, std::string>, Time> told_to_stop;
  std::set<NodeId> await_fencing;  // They have asked for one, and have not heard how it ended.
  // Profile::kSick: since when each node's view and quorum have stood, with all members in a whole network.
  std::map<NodeId, Time> steady_since = {};
  void violated(const char* checker, const std::string& what);
  World& world() { return cluster.world(); }
  ClusterWorld& real() { return cluster.real(); }
  // Whether the votes of its view, with the quorum device's where that counts there, are a majority; of two
  // nodes: whether it has seen the other in this life.
  bool quorate(const Cluster::Machine& m) const;
  bool majority(const Cluster::Machine& m) const;  // Of nodes; where they elect who decides: it is quorate.
};

// There is one ticket at most. Its state is gone once all nodes have ended: then it is not granted.
bool ticket_granted(const cib::Document& document);
// What a document says was last done with a resource on a node, recurring monitors aside.
struct LastAction {
  std::string task;  // Empty: nothing.
  int rc = 0;
};
LastAction last_action(pugi::xml_node lrm_resource);

class Checker : public Cluster::Observer {
 public:
  explicit Checker(Bench& bench) : bench_(bench) {}
  virtual void happened(const ClusterWorld::Event&) {}
  virtual void idle() {}     // Faults have stopped, and the DC has had nothing to do for a while.
  virtual void at_rest() {}  // The cluster has come to rest: a last look.

 protected:
  Bench& bench_;
};

// What the DC would do if it planned once more.
struct LeftToDo {
  std::string action;  // Its first one; empty: nothing.
  bool moves = false;  // Services come, go or move, not only restart.
  std::string input;   // If they do: the scheduler's input, as crm_simulate reads it.
};

// Whether a log line shows a key: it is longer than any digest, however it is written.
bool shows_a_key(std::string_view line);

class Checkers {
 public:
  Checkers(Cluster& cluster, const Workload& workload);
  ~Checkers();
  Checkers(const Checkers&) = delete;
  Checkers& operator=(const Checkers&) = delete;

  void add(std::unique_ptr<Checker> checker);
  const std::string& violation() const { return bench_.violation; }
  Bench& bench() { return bench_; }
  // An administrator was told that a mark is there, or that it is not; nothing: it is being deleted.
  void acknowledged(const std::string& mark, std::optional<bool> there);
  void asked(const std::string& what);
  void answered(const std::string& what);
  // Faults have stopped: what is not yet as it should be; empty: all is well.
  std::string not_yet_stable();
  LeftToDo left_to_do();
  void calm();     // From now on nothing fails.
  void idle();     // It is stable, and nobody has asked the DC to plan anew yet.
  void at_rest();  // It has been stable for a while.

 private:
  void story(const ClusterWorld::Event& event);
  void check_invariants(const Host* host);  // Null: on all hosts.

  Bench bench_;
  std::vector<std::unique_ptr<Checker>> checkers_;
  class Promises* promises_ = nullptr;  // One of checkers_.
  class Rest* rest_ = nullptr;          // One of checkers_.
};

// check_services.cc: S1, S2, S10, S11, S12, S18, no-quorum-policy. check_ring.cc: S6, S7, L9.
// check_device.cc: S6 of quorum devices, L10. check_elections.cc: S6 where nodes elect. check_cib.cc: S8, S9.
// check_fencing.cc: S3, S4, S15. check_requests.cc: L4, S18. check_orders.cc: S5, S10, S18. check_places.cc:
// S10 of locations. check_rest.cc: S16, S21 and liveness. check_keys.cc: L11. check_failover.cc: L12.
std::unique_ptr<Checker> check_services(Bench&);
std::unique_ptr<Checker> check_recovery(Bench&);
std::unique_ptr<Checker> check_agents(Bench&);
std::unique_ptr<Checker> check_views(Bench&);
std::unique_ptr<Checker> check_delivery(Bench&);
std::unique_ptr<Checker> check_departures(Bench&);
std::unique_ptr<Checker> check_device(Bench&);
std::unique_ptr<Checker> check_elections(Bench&);
std::unique_ptr<Checker> check_documents(Bench&);
std::unique_ptr<Checker> check_failover(Bench&);
std::unique_ptr<Checker> check_fencing(Bench&);
std::unique_ptr<Checker> check_fencing_loops(Bench&);  // checks/fencing_loops.cc: L13.
std::unique_ptr<Checker> check_power_cuts(Bench&);     // checks/power_cuts.cc: S19, S20.
std::unique_ptr<Checker> check_requests(Bench&);
std::unique_ptr<Checker> check_orders(Bench&);
std::unique_ptr<Checker> check_places(Bench&);
std::unique_ptr<Checker> check_plans(Bench&);
std::unique_ptr<Checker> check_keys(Bench&);
std::unique_ptr<Checker> check_harm(Bench&);           // check_harm.cc: S24.
std::unique_ptr<Checker> check_stacks(Bench&);         // check_stacks.cc: L14, S22.
std::unique_ptr<Checker> check_notifications(Bench&);  // check_notifications.cc: L15.

// S8: what was acknowledged is there in the end; L7: every question gets an answer.
class Promises : public Checker {
 public:
  using Checker::Checker;
  void on_end(Cluster::Machine& m) override;
  void acknowledged(const std::string& mark, std::optional<bool> there);
  void asked(const std::string& what) { ++owed_[what]; }
  void answered(const std::string& what);
  void at_rest() override;

 private:
  std::map<std::string, bool> marks_;  // Whether each is there.
  std::map<NodeId, std::uint64_t> lied_;
  std::map<std::string, int> owed_;
};

// How long what must happen may take once faults have stopped.
struct Bounds {
  // All daemons run, and no ring has another's node in quarantine: one view. Longer by the time that a view
  // may wait for its quorum device.
  static constexpr Seconds kOneView{5};
  // All is well, and has been for kQuiet: the longest that a device hangs, agents time out, failures expire
  // and hosts boot, and then some. A rolling restart may have begun just before: a node after the other.
  static constexpr Seconds kRest{300}, kEachNode{16};
  // So long that each recurring monitor (every 30 s at least) has run once: only then is known what died
  // before.
  static constexpr Seconds kQuiet{36};
  static constexpr Seconds kBundle{30};  // Longer: containers and their addresses are looked at every minute.
  // Planned anew there may be something left to do, so often at most, and each time for so long.
  static constexpr int kPlans = 4;
  static constexpr Seconds kEachPlan{120};
};

// Liveness L1 to L6 and L8.
class Rest : public Checker {
 public:
  using Checker::Checker;
  void happened(const ClusterWorld::Event& event) override;
  void on_view(Cluster::Machine&, const membership::View&) override;
  void on_plan(Cluster::Machine&, WallTime now, bool same_again) override;
  void calm();
  std::string not_yet_stable();
  LeftToDo left_to_do();
  void at_rest() override;

 private:
  std::string not_yet_one_view() const;
  void judge_rings(const std::string& trouble);
  std::string not_as_believed();
  void in_order();
  void colocated();
  std::optional<Time> calm_;
  Time held_apart_{};  // When something last kept nodes from being in one view.
  WallTime planned_{};
  std::map<std::pair<std::string, std::string>, unsigned> starts_;  // Since then, by service and node.
  unsigned views_ = 0;
};

}  // namespace systole::sim
