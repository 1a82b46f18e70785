// What may go wrong, by name, and how often it is drawn. The Injector (faults.cc, admin.cc) brings it about.
#include <algorithm>
#include <utility>

#include "base/text.h"
#include "sim/faults/faults.h"

namespace systole::sim {
namespace {

constexpr FaultKind kKinds[] = {
    {"crash-host", 6, "a host loses its power for 2 to 40 s", &Injector::crash_host},
    {"crash-daemon", 5, "kill -9 of a daemon; it is back in 50 ms to 20 s", &Injector::crash_daemon},
    {"crash-restart", 0, "a daemon crashes, and systemd restarts it", &Injector::crash_restart},
    {"crash-loop", 0, "the same three to eight times in a row", &Injector::crash_loop},
    {"crash-in-action", 0,
     "a daemon crashes during an action, which its service carries on; perhaps no fencing device works",
     &Injector::crash_in_action},
    {"crash-at", 8, "a host or daemon dies after its next 1 to 400 events: at any point where code waits",
     &Injector::crash_at},
    {"crash-in-sync", 3, "a host or daemon dies while its disk writes: the write is torn",
     &Injector::crash_in_sync},
    {"die-young", 2, "a daemon starts and dies in the midst of joining, up to five times in a row",
     &Injector::die_young},
    {"blackout", 1, "all hosts lose their power at once", &Injector::blackout},
    {"dc-loss", 4, "the DC dies, or sleeps, within 300 ms of its next actions", &Injector::dc_loss},
    {"back-while-fenced", 2, "a node comes back in the moment when it is fenced",
     &Injector::back_while_fenced},
    {"shooter-sleeps", 1,
     "who shot a node sleeps while it reads back that it is off, and says so when that has long been back",
     &Injector::shooter_sleeps},
    {"back-before-told", 1,
     "somebody switches a node on again that was shot, before the device's program says that it was off",
     &Injector::back_before_told},
    {"pause", 3, "a host sleeps for less than the token", &Injector::pause},
    {"pause-briefly", 0, "a host sleeps for up to 70 % of the time for which the others wait",
     &Injector::pause_briefly},
    {"cut-briefly", 0, "a node is cut off for as long", &Injector::cut_briefly},
    {"pause-long", 4, "a host sleeps for 1 to 90 s, longer than the token", &Injector::pause_long},
    {"main-loop-hangs", 3, "a daemon's main loop hangs for 0.5 to 40 s, and its ring goes on",
     &Injector::main_loop_hangs},
    {"partition", 5, "the network falls into two or three parts", &Injector::partition},
    {"one-way", 3, "one node no longer hears another", &Injector::one_way},
    {"partial", 3, "two nodes do not hear each other, and all others do", &Injector::partial},
    {"isolate", 3, "a node is cut off from all others", &Injector::isolate},
    {"unplug", 3, "one link of a node fails", &Injector::unplug},
    {"flap", 2, "a node's links fail and return, again and again", &Injector::flap},
    {"heal", 9, "all cuts are mended", &Injector::heal},
    {"loss", 3, "datagrams are lost, doubled, reordered and corrupted", &Injector::loss},
    {"spikes", 2, "datagrams are late by up to 3 s", &Injector::spikes},
    {"freeze", 1, "the whole network stands still for 5 to 90 s", &Injector::freeze},
    {"network-good", 4, "no datagram is lost, late or corrupted", &Injector::network_good},
    {"disk-fails", 2, "a disk's syncs fail or take up to 2 s", &Injector::disk_fails},
    {"disk-full", 2, "a disk is full; one in four takes no write at all", &Injector::disk_full},
    {"disk-lies", 1, "a disk says that it has written what the next power loss will take",
     &Injector::disk_lies},
    {"disk-hangs", 0, "no write to a disk ends", &Injector::disk_hangs},
    {"disk-read-only", 0, "a disk refuses every write", &Injector::disk_read_only},
    {"disk-dies", 0, "a disk refuses every write, and its journal cannot be read", &Injector::disk_dies},
    {"executor-sticks", 0, "a process helper starts, kills and reports nothing", &Injector::executor_sticks},
    {"disk-good", 4, "all disks work", &Injector::disk_good},
    {"agents-bad", 3, "starts, stops, promotions and monitors fail, services die", &Injector::agents_bad},
    {"agents-hang", 1, "agents hang, before or after they did what they were asked", &Injector::agents_hang},
    {"agents-lie", 1, "agents say that a start succeeded, or that all is well, when it is not so",
     &Injector::agents_lie},
    {"agents-good", 5, "agents do what they say", &Injector::agents_good},
    {"service-dies", 3, "a service dies by itself", &Injector::service_dies},
    {"slow-actions", 0,
     "some actions of some services take up to 80 % of their timeouts, and other faults strike meanwhile",
     &Injector::slow_actions},
    {"service-crashes", 0, "a service dies soon after each start, on one node or on all",
     &Injector::service_crashes},
    {"check-fails", 0, "a service fails its health check, on one node or on all", &Injector::check_fails},
    {"promotion-fails", 0, "a primary dies, and promotions fail on one node or on all",
     &Injector::promotion_fails},
    {"services-good", 0, "services work, and no action is slow", &Injector::services_good},
    {"fencing-bad", 2, "fencing devices fail, hang, or answer 90 s late", &Injector::fencing_bad},
    {"fencing-lies", 2, "fencing devices claim a success that they did not bring about, or deny one",
     &Injector::fencing_lies},
    {"power-off", 0, "somebody switches a host off for 2 to 40 s, and its devices read it as off",
     &Injector::power_off},
    {"fencing-slow", 0, "fencing devices cut power up to 58 s after the order, within their timeout",
     &Injector::fencing_slow},
    {"status-wrong", 0, "fencing devices read running hosts as off, always or at times",
     &Injector::status_wrong},
    {"fencing-good", 4, "fencing devices work", &Injector::fencing_good},
    {"minority", 0,
     "two nodes are cut off from the others, who can fence only one of them: it comes back to the other, "
     "which is put into standby, and is fenced after all",
     &Injector::minority},
    {"mended", 0, "disks, agents, fencing devices and the network's datagrams are all right again; cuts stay",
     &Injector::mended},
    {"stops-fail", 0, "most stops fail, and some starts and monitors", &Injector::stops_fail},
    {"broken-class", 0, "a resource of a class that cannot be run is added", &Injector::broken_class},
    {"broken-exec", 0, "a resource is added whose agent cannot be executed", &Injector::broken_exec},
    {"broken-stop", 0,
     "a resource is added whose start and stop, and perhaps its probe, fail for 2 to 3 minutes",
     &Injector::broken_stop},
    {"member-fails", 0, "a service of a stack fails on its node, and does not start there for minutes",
     &Injector::member_fails},
    {"member-sticks", 0,
     "a service of a stack fails to stop, after its own failure or when the stack is moved",
     &Injector::member_sticks},
    {"primary-sticks", 0, "a primary is moved, and fails its demotion and its stop",
     &Injector::primary_sticks},
    {"stack-node-vanishes", 0, "the host of a stack dies, and does not boot by itself",
     &Injector::stack_node_vanishes},
    {"node-breaks", 0,
     "on the node of a stack, agents fail all that they are asked for minutes, also after a reboot",
     &Injector::node_breaks},
    {"retire-broken", 0, "a node on which agents fail is shut down by force, and stays down for 3 minutes",
     &Injector::retire_broken},
    {"switchover", 0, "a stack, or its promoted role, is banned from its node for a while",
     &Injector::switchover},
    {"churn-in-switchover", 0,
     "likewise, and during the promotion another node dies, leaves or joins, or the DC dies",
     &Injector::churn_in_switchover},
    {"migrate", 0, "a virtual machine is moved, and an attribute or option changes during its migration",
     &Injector::migrate},
    {"remote-dies", 0, "a remote node loses its power, or a guest's container dies", &Injector::remote_dies},
    {"remote-vanishes", 0, "a remote node dies, and does not boot by itself", &Injector::remote_vanishes},
    {"remote-breaks", 0,
     "on a remote or guest node, an agent fails all that it is asked for minutes, also after a reboot",
     &Injector::remote_breaks},
    {"remote-crashes", 0, "kill -9 of a remote or guest node's daemon", &Injector::remote_crashes},
    {"remote-sleeps", 0, "such a node sleeps for up to 60 s", &Injector::remote_sleeps},
    {"remote-leaves", 0, "its daemon is stopped in good order, and started again", &Injector::remote_leaves},
    {"remote-cut", 0, "a remote node is cut off from all members, or from the one that holds its connection",
     &Injector::remote_cut},
    {"remote-reset", 0, "its connection is reset", &Injector::remote_reset},
    {"holder-fails", 0, "the member that holds its connection dies, sleeps, leaves or is cut off",
     &Injector::holder_fails},
    {"admin-remote", 0, "its connection is moved, or it goes to standby or comes back",
     &Injector::admin_remote},
    {"clock-jump", 2, "a wall clock jumps by up to an hour", &Injector::clock_jumps},
    {"shutdown", 3, "a node is stopped in good order and started again", &Injector::shutdown},
    {"rolling-restart", 1, "all nodes are stopped and started in turn", &Injector::rolling_restart},
    {"foreign-features", 1, "the document comes from another crm_feature_set", &Injector::foreign_features},
    {"change-version", 2, "a node is stopped, gets the newer or the older version, and is started",
     &Injector::change_version},
    {"upgrade-next", 0, "the next node that has the older version is stopped, upgraded and started",
     &Injector::upgrade_next},
    {"attack", 3, "an outsider replays datagrams, alters them, and sends garbage", &Injector::attack},
    {"admin-mark", 12, "an administrator changes the configuration and waits for the acknowledgement",
     &Injector::admin_mark},
    {"admin-unmark", 3, "an administrator deletes what was acknowledged", &Injector::admin_unmark},
    {"admin-standby", 3, "a node goes to standby, or comes back", &Injector::admin_standby},
    {"admin-maintenance", 1, "maintenance mode, on for 20 to 60 s", &Injector::admin_maintenance},
    {"admin-move", 3, "a resource is moved, or the move is cleared", &Injector::admin_move},
    {"admin-role", 3, "a resource's target-role is Stopped for a while", &Injector::admin_role},
    {"admin-resource", 3, "a resource is added, or deleted, perhaps while it runs",
     &Injector::admin_resource},
    {"admin-parameter", 3, "a resource's address changes, perhaps while it runs", &Injector::admin_parameter},
    {"admin-restart", 0, "a resource or one instance is restarted, or a clone one instance at a time",
     &Injector::admin_restart},
    {"admin-rollout", 0, "a clone gets another address, one instance at a time", &Injector::admin_rollout},
    {"admin-cleanup", 3, "history and fail counts of a resource, or all, are erased",
     &Injector::admin_cleanup},
    {"admin-ticket", 2, "a ticket is revoked or granted", &Injector::admin_ticket},
    {"admin-options", 2, "stickiness, batch limits and other options change", &Injector::admin_options},
    {"rotate-key", 3, "an administrator has the cluster's key changed while the ring runs",
     &Injector::rotate_key},
    {"old-file", 0, "a node restarts with a corosync.conf that lists only itself",
     &Injector::start_with_old_file},
    {"fencer-dies", 0, "a host hangs, and the member that reboots it dies at some moment of that",
     &Injector::fencer_dies},
    {"add-node", 0, "an administrator adds a node to the running cluster", &Injector::add_node},
    {"reload-timers", 3, "corosync.conf with another token timeout is read by the running ring",
     &Injector::reload_timers},
    {"device-dies", 5,
     "the arbitrator dies and is back in 50 ms to 60 s, having forgotten everything; the quorum disk fails",
     &Injector::device_dies, true},
    {"device-cut", 5, "some nodes do not reach the quorum device", &Injector::device_cut, true},
    {"device-alone", 4, "a node is cut off from all others, and perhaps from the quorum device",
     &Injector::device_alone, true},
    {"device-late", 5, "the arbitrator sleeps, or the quorum disk is slow, for up to three timeouts",
     &Injector::device_late, true},
    {"device-breaks", 4, "connections to the arbitrator break; writes to the quorum disk fail and tear",
     &Injector::device_breaks, true},
    {"device-good", 8, "the quorum device works, and all reach it", &Injector::device_good, true},
    {"change-arbitrator", 0,
     "an administrator replaces the arbitrator, and a node may fail in the middle of that",
     &Injector::change_arbitrator, true},
    {"heuristics-fail", 3, "the quorum device's heuristics fail on a node, always or at times",
     &Injector::heuristics_fail, true},
    {"heuristics-hang", 3, "likewise they hang", &Injector::heuristics_hang, true},
};

}  // namespace

std::span<const FaultKind> fault_kinds() { return kKinds; }

const FaultKind& fault_kind(const std::string& name) {
  const auto found =
      std::find_if(std::begin(kKinds), std::end(kKinds), [&](const FaultKind& k) { return name == k.name; });
  check(found != std::end(kKinds), name.c_str());
  return *found;
}

void draw_faults(SeededRandom& random, Workload& w, Profile profile) {
  const auto weight = [&](const FaultKind& kind) {
    return kind.of_device && w.device_votes == 0 ? 0 : kind.weight;
  };
  unsigned total = 0;
  for (const FaultKind& kind : kKinds) total += weight(kind);
  const std::uint64_t count = 4 + random.below(24);
  Duration when = Seconds(random.chance(0.5) ? 3 : 10);
  for (std::uint64_t i = 0; i < count; ++i) {
    Duration gap = random.between(Milliseconds(5), Seconds(random.chance(0.5) ? 2 : 15));
    if (profile != Profile::kDense && profile != Profile::kLong && random.chance(0.1))
      gap = random.between(Seconds(20), Seconds(300));
    if (profile == Profile::kLong && random.chance(0.7)) {
      // A fault every few minutes, not one that makes others for hours.
      w.faults.push_back({"mended", when + Seconds(59), random.next()});
      gap = random.between(Seconds(60), Seconds(1200));
    }
    when += gap;
    std::uint64_t pick = random.below(total);
    for (const FaultKind& kind : kKinds) {
      if (pick < weight(kind)) {
        w.faults.push_back({kind.name, when, random.next()});
        break;
      }
      pick -= weight(kind);
    }
  }
  w.faults_end = when + Seconds(5);
}

// allow_downscale wants fewer expected votes than there are, and so that all have met before anything fails:
// rings alone draw it (ring_scenario.cc).
void draw_quorum(SeededRandom& random, membership::QuorumOptions& q) {
  q.last_man_standing = random.chance(0.6);
  q.last_man_standing_window = Milliseconds(500 + static_cast<std::int64_t>(random.below(10000)));
  q.wait_for_all = q.last_man_standing || random.chance(0.3);
  q.auto_tie_breaker = !q.last_man_standing || random.chance(0.5);
  if (random.chance(0.5)) q.tie_breaker = membership::QuorumOptions::TieBreaker::kHighest;
}

// What one node's file or memory alone would decide. Release 0.4.0 remembers no voters, nor does a disk that
// lies.
void draw_lost_memories(SeededRandom& random, Workload& w) {
  const auto forgets = [](const Fault& fault) {
    return is_one_of(fault.kind, "disk-lies change-version upgrade-next add-node");
  };
  const bool old_file = random.chance(0.15), fencer_dies = random.chance(0.15);
  if (w.nodes < 2 || w.nodes > 8) return;
  if (old_file && std::ranges::none_of(w.faults, forgets))
    w.faults.push_back({"old-file", random.between({}, w.faults_end), random.next()});
  if (fencer_dies) w.faults.push_back({"fencer-dies", random.between({}, w.faults_end), random.next()});
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

// `nodes`: of them the last one is new. One with attributes would have to be given them.
void draw_newcomer(SeededRandom& random, Workload& w, unsigned nodes) {
  const auto plain = [](unsigned id) { return fmt::format(R"(<node id="{0}" uname="n{0}"></node>)", id); };
  if (w.cib.find(plain(1)) == std::string::npos) return;
  for (int i = 0; i < 3; ++i)
    w.faults.push_back({"add-node", random.between({}, w.faults_end), random.next()});
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
  w.newcomer = nodes >= 4;
  if (w.newcomer) w.cib.erase(w.cib.find(plain(nodes)), plain(nodes).size());
}

// From a random stream of its own, so that it changes no other fault of the seed.
void draw_broken_resource(SeededRandom& random, Workload& w) {
  const char* kind = random.chance(0.5) ? "broken-stop" : random.chance(0.5) ? "broken-class" : "broken-exec";
  w.faults.push_back({kind, random.between({}, w.faults_end), random.next()});
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

// Likewise.
void draw_power_faults(SeededRandom& random, Workload& w) {
  const std::pair<const char*, double> kinds[] = {
      {"power-off", 0.3}, {"power-off", 0.3}, {"fencing-slow", 0.2}, {"status-wrong", 0.1}};
  for (const auto& [kind, often] : kinds) {
    if (random.chance(often)) w.faults.push_back({kind, random.between({}, w.faults_end), random.next()});
  }
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

// Likewise.
void draw_restarts(SeededRandom& random, Workload& w) {
  for (const auto& [kind, often] :
       {std::pair{"crash-restart", 0.4}, std::pair{"crash-loop", 0.1}, std::pair{"crash-in-action", 0.3}}) {
    if (random.chance(often)) w.faults.push_back({kind, random.between({}, w.faults_end), random.next()});
  }
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

// Likewise. After some, nothing else happens for so long that the stack has to be up again.
void draw_stack_faults(SeededRandom& random, Workload& w) {
  const char* const kinds[] = {"member-fails", "member-sticks", "node-breaks", "switchover",
                               w.shape == Shape::kMachines ? "migrate" : "churn-in-switchover"};
  const auto add = [&](const char* kind, Duration when) { w.faults.push_back({kind, when, random.next()}); };
  const Duration first = Seconds(random.chance(0.5) ? 0 : 150);
  for (Fault& fault : w.faults) fault.when += first;
  w.faults_end += first;
  if (first > Duration{}) add(kinds[random.below(std::size(kinds))], Seconds(20));
  for (std::uint64_t i = random.below(4); i > 0; --i)
    add(kinds[random.below(std::size(kinds))], random.between(first, w.faults_end));
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

// Likewise.
void draw_remote_faults(SeededRandom& random, Workload& w) {
  const char* const kinds[] = {"remote-dies",   "remote-crashes", "remote-sleeps",
                               "remote-leaves", "remote-cut",     "remote-reset",
                               "holder-fails",  "holder-fails",   "admin-remote"};
  for (std::uint64_t i = 1 + random.below(8); i > 0; --i)
    w.faults.push_back(
        {kinds[random.below(std::size(kinds))], random.between({}, w.faults_end), random.next()});
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

// Likewise.
void draw_arbitrator_changes(SeededRandom& random, Workload& w) {
  if (w.device_votes == 0 || w.device.model != membership::DeviceOptions::Model::kNet) return;
  for (std::uint64_t i = random.below(4); i > 0; --i)
    w.faults.push_back({"change-arbitrator", random.between({}, w.faults_end), random.next()});
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

Shape draw_which_shape(SeededRandom& random, Profile profile) {
  constexpr Shape kShapes[] = {Shape::kPostgres, Shape::kPostgres, Shape::kNfs, Shape::kMachines};
  const bool shaped = random.chance(0.3) || profile == Profile::kStacks;
  return shaped ? kShapes[random.below(std::size(kShapes))] : Shape::kNone;
}

Workload draw_workload(std::uint64_t seed, Profile profile, const Drop& drop) {
  if (profile == Profile::kSick) return draw_sick_workload(seed, drop);
  SeededRandom shapes(seed ^ 0x736861706573ULL);
  const Shape shape = draw_which_shape(shapes, profile);
  Workload w = draw_cluster(seed, 0, drop, {.shape = shape, .remote = profile == Profile::kRemote});
  // What happens to fewer nodes is what happened to all of them.
  const unsigned nodes = std::exchange(w.nodes, w.node_parts);
  SeededRandom outside(seed ^ 0x646576696365ULL);
  if (w.nodes >= 2 && w.nodes <= 8 && (outside.chance(0.25) || profile == Profile::kDevice)) {
    const std::uint64_t seconds = outside.chance(0.5) ? 10 : 1 + outside.below(9);
    draw_device(outside, w, Milliseconds(1000 * seconds));
  }
  const bool hunted = profile == Profile::kElections;
  SeededRandom votes(seed ^ 0x766f746573ULL);
  if (w.device_votes == 0 && w.nodes >= 3 && w.nodes <= 8 && (votes.chance(0.1) || hunted))
    draw_quorum(votes, w.quorum);
  if (nodes < 3) w.quorum = {};
  SeededRandom random(seed ^ 0x6661756c7473ULL);
  draw_faults(random, w, profile);
  SeededRandom growth(seed ^ 0x67726f777468ULL);
  if (w.device_votes == 0 && w.nodes >= 4 && w.nodes <= 9 && w.remotes.empty() &&
      growth.chance(hunted ? 0.5 : 0.1))
    draw_newcomer(growth, w, nodes);
  SeededRandom broken(seed ^ 0x62726f6b656eULL);
  if (broken.chance(0.1)) draw_broken_resource(broken, w);
  SeededRandom power(seed ^ 0x706f776572ULL);
  draw_power_faults(power, w);
  SeededRandom restarts(seed ^ 0x72657374617274ULL);
  draw_restarts(restarts, w);
  if (w.shape != Shape::kNone) draw_stack_faults(shapes, w);
  if (!w.remotes.empty()) draw_remote_faults(shapes, w);
  SeededRandom versions(seed ^ 0x76657273696f6eULL);
  if (versions.chance(0.25)) w.older = versions.next();
  SeededRandom arbitrators(seed ^ 0x716e657464ULL);
  if (profile == Profile::kDevice) draw_arbitrator_changes(arbitrators, w);
  SeededRandom services(seed ^ 0x7365727669636573ULL);
  if (services.chance(0.5) && w.nodes <= 8) draw_service_faults(services, w);
  SeededRandom deployments(seed ^ 0x6465706c6f79ULL);
  if (deployments.chance(0.5) && w.nodes <= 8) draw_deployments(deployments, w);
  SeededRandom memories(seed ^ 0x6d656d6f7279ULL);
  draw_lost_memories(memories, w);
  w.nodes = nodes;
  if (w.device_votes > 0) w.device_votes = votes_of(w.device, nodes);
  w.fault_parts = w.faults.size();
  std::vector<Fault> kept;
  for (std::size_t i = 0; i < w.faults.size(); ++i) {
    const bool possible = w.device_votes > 0 || !fault_kind(w.faults[i].kind).of_device;
    if (possible && !drop.faults.contains(i)) kept.push_back(w.faults[i]);
  }
  w.faults = std::move(kept);
  if (!drop.faults.empty())
    w.faults_end = w.faults.empty() ? Duration(Seconds(30)) : w.faults.back().when + Seconds(5);
  return w;
}

}  // namespace systole::sim
