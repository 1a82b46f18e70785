// Faults: everything that may go wrong in a simulated cluster, by name, and the Injector that brings it
// about. A fault's draw decides its details, so that leaving out one fault changes nothing about the others.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/workload.h"

namespace systole::sim {

class Injector;
struct FaultKind {
  const char* name;
  unsigned weight;  // How often it is drawn, among the others; 0: in scenarios only.
  const char* says;
  void (Injector::*bring)(Cluster::Machine&, SeededRandom&);
  bool of_device = false;  // Only where there is a quorum device.
};
std::span<const FaultKind> fault_kinds();
const FaultKind& fault_kind(const std::string& name);
void draw_faults(SeededRandom& random, Workload& workload, Profile profile);
void draw_service_faults(SeededRandom& random, Workload& workload);         // service_faults.cc
void draw_deployments(SeededRandom& random, Workload& workload);            // restart_faults.cc
Workload draw_sick_workload(std::uint64_t seed, const Drop& drop);          // sick_stories.cc
void draw_quorum(SeededRandom& random, membership::QuorumOptions& quorum);  // Options with which nodes elect.

class Injector : public Cluster::Observer {
 public:
  // What an administrator asked and was told.
  struct Administration {
    std::function<void(const std::string& mark, std::optional<bool> there)> acknowledged;
    std::function<void(const std::string& what)> asked;     // One more answer is owed.
    std::function<void(const std::string& what)> answered;  // Or its node ended.
    std::function<void(const std::string& what)> outsider;  // An outsider's datagram was not refused.
    std::function<bool(const Fault&, const Cluster::Machine&)> allows = {};  // Unset: every fault.
  };
  Injector(Cluster& cluster, const Workload& workload, Administration administration);

  void schedule();   // All of the workload's faults.
  void calm();       // Everything works again, and whatever is down is started.
  void switch_on();  // Again and again while the cluster comes to rest: hosts without power get it.

  // The kinds.
  void crash_host(Cluster::Machine&, SeededRandom&);
  void crash_daemon(Cluster::Machine&, SeededRandom&);
  void crash_restart(Cluster::Machine&, SeededRandom&);
  void crash_loop(Cluster::Machine&, SeededRandom&);
  void crash_in_action(Cluster::Machine&, SeededRandom&);
  void crash_at(Cluster::Machine&, SeededRandom&);
  void crash_in_sync(Cluster::Machine&, SeededRandom&);
  void die_young(Cluster::Machine&, SeededRandom&);
  void blackout(Cluster::Machine&, SeededRandom&);
  void dc_loss(Cluster::Machine&, SeededRandom&);
  void back_while_fenced(Cluster::Machine&, SeededRandom&);
  void shooter_sleeps(Cluster::Machine&, SeededRandom&);
  void back_before_told(Cluster::Machine&, SeededRandom&);
  void pause(Cluster::Machine&, SeededRandom&);
  void pause_briefly(Cluster::Machine&, SeededRandom&);
  void cut_briefly(Cluster::Machine&, SeededRandom&);
  void pause_long(Cluster::Machine&, SeededRandom&);
  void main_loop_hangs(Cluster::Machine&, SeededRandom&);
  void partition(Cluster::Machine&, SeededRandom&);
  void one_way(Cluster::Machine&, SeededRandom&);
  void partial(Cluster::Machine&, SeededRandom&);
  void isolate(Cluster::Machine&, SeededRandom&);
  void minority(Cluster::Machine&, SeededRandom&);
  void unplug(Cluster::Machine&, SeededRandom&);
  void flap(Cluster::Machine&, SeededRandom&);
  void heal(Cluster::Machine&, SeededRandom&);
  void loss(Cluster::Machine&, SeededRandom&);
  void spikes(Cluster::Machine&, SeededRandom&);
  void end_soon_for_many();
  void freeze(Cluster::Machine&, SeededRandom&);
  void network_good(Cluster::Machine&, SeededRandom&);
  void disk_fails(Cluster::Machine&, SeededRandom&);
  void disk_full(Cluster::Machine&, SeededRandom&);
  void disk_lies(Cluster::Machine&, SeededRandom&);
  void disk_good(Cluster::Machine&, SeededRandom&);
  void disk_hangs(Cluster::Machine&, SeededRandom&);  // These four: sick_faults.cc.
  void disk_read_only(Cluster::Machine&, SeededRandom&);
  void disk_dies(Cluster::Machine&, SeededRandom&);
  void executor_sticks(Cluster::Machine&, SeededRandom&);
  void agents_bad(Cluster::Machine&, SeededRandom&);
  void agents_hang(Cluster::Machine&, SeededRandom&);
  void agents_lie(Cluster::Machine&, SeededRandom&);
  void agents_good(Cluster::Machine&, SeededRandom&);
  void stops_fail(Cluster::Machine&, SeededRandom&);
  void broken_class(Cluster::Machine&, SeededRandom&);
  void broken_exec(Cluster::Machine&, SeededRandom&);
  void broken_stop(Cluster::Machine&, SeededRandom&);
  void member_fails(Cluster::Machine&, SeededRandom&);  // These eight: stack_faults.cc.
  void member_sticks(Cluster::Machine&, SeededRandom&);
  void primary_sticks(Cluster::Machine&, SeededRandom&);
  void stack_node_vanishes(Cluster::Machine&, SeededRandom&);
  void node_breaks(Cluster::Machine&, SeededRandom&);
  void retire_broken(Cluster::Machine&, SeededRandom&);
  void switchover(Cluster::Machine&, SeededRandom&);
  void churn_in_switchover(Cluster::Machine&, SeededRandom&);
  void migrate(Cluster::Machine&, SeededRandom&);
  void remote_dies(Cluster::Machine&, SeededRandom&);  // These ten: remote_faults.cc.
  void remote_vanishes(Cluster::Machine&, SeededRandom&);
  void remote_breaks(Cluster::Machine&, SeededRandom&);
  void remote_crashes(Cluster::Machine&, SeededRandom&);
  void remote_sleeps(Cluster::Machine&, SeededRandom&);
  void remote_leaves(Cluster::Machine&, SeededRandom&);
  void remote_cut(Cluster::Machine&, SeededRandom&);
  void remote_reset(Cluster::Machine&, SeededRandom&);
  void holder_fails(Cluster::Machine&, SeededRandom&);
  void admin_remote(Cluster::Machine&, SeededRandom&);
  void service_dies(Cluster::Machine&, SeededRandom&);
  void slow_actions(Cluster::Machine&, SeededRandom&);  // These five: service_faults.cc.
  void check_fails(Cluster::Machine&, SeededRandom&);
  void promotion_fails(Cluster::Machine&, SeededRandom&);
  void service_crashes(Cluster::Machine&, SeededRandom&);
  void services_good(Cluster::Machine&, SeededRandom&);
  void fencing_bad(Cluster::Machine&, SeededRandom&);
  void fencing_lies(Cluster::Machine&, SeededRandom&);
  void power_off(Cluster::Machine&, SeededRandom&);  // These three: fencing/power_faults.cc.
  void fencing_slow(Cluster::Machine&, SeededRandom&);
  void status_wrong(Cluster::Machine&, SeededRandom&);
  void fencing_good(Cluster::Machine&, SeededRandom&);
  void mended(Cluster::Machine&, SeededRandom&);
  void device_dies(Cluster::Machine&, SeededRandom&);
  void device_cut(Cluster::Machine&, SeededRandom&);
  void device_alone(Cluster::Machine&, SeededRandom&);
  void device_late(Cluster::Machine&, SeededRandom&);
  void device_breaks(Cluster::Machine&, SeededRandom&);
  void device_good(Cluster::Machine&, SeededRandom&);
  void heuristics_fail(Cluster::Machine&, SeededRandom&);
  void heuristics_hang(Cluster::Machine&, SeededRandom&);
  void clock_jumps(Cluster::Machine&, SeededRandom&);
  void shutdown(Cluster::Machine&, SeededRandom&);
  void rolling_restart(Cluster::Machine&, SeededRandom&);
  void foreign_features(Cluster::Machine&, SeededRandom&);
  void change_version(Cluster::Machine&, SeededRandom&);
  void upgrade_next(Cluster::Machine&, SeededRandom&);
  void attack(Cluster::Machine&, SeededRandom&);
  void admin_mark(Cluster::Machine&, SeededRandom&);
  void admin_unmark(Cluster::Machine&, SeededRandom&);
  void admin_standby(Cluster::Machine&, SeededRandom&);
  void admin_maintenance(Cluster::Machine&, SeededRandom&);
  void admin_move(Cluster::Machine&, SeededRandom&);
  void admin_role(Cluster::Machine&, SeededRandom&);
  void admin_resource(Cluster::Machine&, SeededRandom&);
  void admin_parameter(Cluster::Machine&, SeededRandom&);
  void admin_restart(Cluster::Machine&, SeededRandom&);  // These two: restart_faults.cc.
  void admin_rollout(Cluster::Machine&, SeededRandom&);
  void admin_cleanup(Cluster::Machine&, SeededRandom&);
  void admin_ticket(Cluster::Machine&, SeededRandom&);
  void grant_ticket(Cluster::Machine& m, bool granted);
  void admin_options(Cluster::Machine&, SeededRandom&);
  void rotate_key(Cluster::Machine&, SeededRandom&);
  void reload_timers(Cluster::Machine&, SeededRandom&);
  void change_arbitrator(Cluster::Machine&, SeededRandom&);
  void add_node(Cluster::Machine&, SeededRandom&);
  void start_with_old_file(Cluster::Machine&, SeededRandom&);
  void fencer_dies(Cluster::Machine&, SeededRandom&);

 private:
  void on_message(Cluster::Machine&, NodeId sender, ByteView message) override;
  void on_end(Cluster::Machine&) override;
  void inject(const Fault& fault);
  Cluster::Machine& any(SeededRandom& random) {
    return *cluster_.machines()[random.below(cluster_.machines().size())];
  }
  // Null where there is only one.
  Cluster::Machine* another(const Cluster::Machine& than, SeededRandom& random) {
    const auto& all = cluster_.machines();
    if (all.size() < 2) return nullptr;
    const std::size_t at = random.below(all.size() - 1);
    return all[at < static_cast<std::size_t>(raw(than.id)) - 1 ? at : at + 1].get();
  }
  void submit(Cluster::Machine& m, const std::string& section, const std::string& xml, cib::Op::Kind kind,
              const std::string& what, std::function<void()> acknowledged = {});
  void install(Cluster::Machine& m, membership::Levels levels);
  // Who is to be told what becomes of it. Every question is answered once, or its node ends.
  template <typename Outcome>
  auto told(Cluster::Machine& m, const std::string& what) {
    administration_.asked(what);
    questions_.emplace(m.id, what);
    return [this, &m, what](const Outcome& outcome) {
      world_.trace(
          fmt::format("{} answers: {}: {}", m.name, what, outcome ? "done" : outcome.error().message));
      if (const auto asked = questions_.find({m.id, what}); asked != questions_.end())
        questions_.erase(asked);
      administration_.answered(what);
    };
  }
  std::string add_broken(Cluster::Machine& m, const std::string& agent);  // Returns the resource's id.
  void sicken_disk(Cluster::Machine& m, const DiskFaults& faults);
  void clean_up_blocked();
  void replace_old_file(Cluster::Machine& m);
  void readmit(Cluster::Machine& dc);
  std::vector<std::string> to_clean_up(const Cluster::Machine& dc) const;
  // One of the workload's stacks, and a node on which its top runs, or else `otherwise`. Null: there is none.
  std::pair<const Workload::Stack*, std::string> some_stack(const Cluster::Machine& otherwise,
                                                            SeededRandom& random);
  void spoil(const std::string& node, const std::string& service, LocalFault fault, Duration lasts);
  void move_away(const Workload::Stack& stack, const std::string& node, Duration lasts);
  void give_occasion(SeededRandom& random);  // For actions, or for another plan.
  std::optional<ClusterWorld::Place> keep_failing(ServiceFault fault, SeededRandom& random);
  RemoteHosts::Remote& some_remote(SeededRandom& random);
  void bring_back_remotes();
  void copy_keys();
  void copy_conf(const Cluster::Machine* forgotten);
  void finish_adding();
  void finish_arbitrator_change();
  void property(Cluster::Machine& m, const std::string& name, const std::string& value);
  std::string some_top(SeededRandom& random) const;

  Cluster& cluster_;
  World& world_;
  const Workload& workload_;
  Administration administration_;
  unsigned marks_ = workload_.earlier_marks, broken_ = 0;
  std::vector<std::string> standing_marks_;
  std::multiset<std::pair<NodeId, std::string>> questions_;  // Who was asked what.
  RingFiles::Conf conf_;                                     // The newest corosync.conf.
  Time adding_until_{};                                      // A node; then it is tried again.
  Time changing_until_{};                                    // The arbitrator; likewise.
  unsigned flapping_ = 0;                                    // A calm ends flapping and crash loops.
  unsigned lossy_ = 0;                                       // Likewise, of a network that loses datagrams.
  unsigned slowness_ = 0;  // Slow actions replace those that were drawn before.
  Time frozen_until_{};
  Duration lasts_{};                            // Of the fault that is being brought about.
  std::map<std::string, Time> next_reconnect_;  // By remote node: the earliest time for its next cleanup.
  bool put_right_ =
      false;  // Faults have stopped: the administrator still has to end maintenance and grant tickets.
  std::function<void()> next_actions_;  // Runs when a DC's next actions are delivered.
  // By action: runs when an agent of a stack next begins that.
  std::map<std::string, std::function<void(const std::string& node)>> next_agent_;
  // Is offered each agent that begins, until it returns true.
  std::function<bool(const ClusterWorld::Event&)> takes_agent_;
  std::function<void(const std::string& target)> next_fencing_;
  std::function<void(const std::string& target, const std::string& by)> next_reading_;  // That it is off.
  // Datagrams that arrived, for the attacker, with who received them in which life.
  struct Recorded {
    Endpoint from, to;
    Bytes bytes;
    std::string receiver;
    NodeLife life;
    Time when{}, sent{};  // The latter by the ring's time, which stands still where nothing happens.
  };
  void record();
  std::vector<Recorded> recorded_;
};

}  // namespace systole::sim
