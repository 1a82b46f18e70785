#include "sim/faults/scenarios.h"

#include <algorithm>

#include "sim/draft.h"

namespace systole::sim {
namespace {

struct Scenario {
  ScenarioKind kind;
  unsigned least, most;  // Nodes.
  void (*faults)(SeededRandom&, Workload&);
  Shape shape = Shape::kNone;  // Instead of random resources.
  bool remote = false;         // With remote nodes, a guest or a bundle.
};

void add(Workload& w, SeededRandom& random, const char* kind, Duration when) {
  w.faults.push_back({kind, when, random.next()});
  w.faults_end = std::max(w.faults_end, when + Seconds(30));
}

void set_quorum_policy(Workload& w, const std::string& policy) {
  const std::string pair = R"(name="no-quorum-policy" value=")";
  const std::size_t at = w.cib.find(pair + w.no_quorum_policy);
  if (at != std::string::npos) w.cib.replace(at + pair.size(), w.no_quorum_policy.size(), policy);
  w.no_quorum_policy = policy;
}

constexpr Duration kUp = Seconds(15);  // Everything runs by then.

constexpr Duration kJudged = Seconds(150);  // After a fault, until a stack is known to have missed its bound.

// One fault, and time to judge what follows from it.
void add_judged(Workload& w, SeededRandom& random, const char* kind) {
  add(w, random, kind, std::max(kUp, w.faults_end) + random.between({}, Seconds(5)));
  w.faults_end += kJudged;
}

// The faults of a stack in turn. The administrator cleans up in between.
void fail_in_turn(SeededRandom& random, Workload& w) {
  const char* kinds[] = {"member-fails", "member-sticks", "switchover", "crash-host", "shutdown"};
  for (int i = 0; i < 3; ++i) {
    add_judged(w, random, kinds[random.below(std::size(kinds))]);
    add(w, random, "admin-cleanup", w.faults_end);
  }
}

// Without stickiness, two instances of a unique clone swap their nodes in every plan. There is no fault.
void swap_for_ever(SeededRandom&, Workload& w) {
  w = {.scenario = w.scenario, .nodes = w.nodes};
  for (const char* id : {"worker:0", "worker:1", "worker:2", "worker:3"})
    w.services.push_back({id, "workers"});
  w.services.push_back({"web", "web"});
  w.steady = w.services.size();
  w.faults_end = kUp;
  w.cib =
      R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>)"
      R"(<cluster_property_set id="cib-bootstrap-options"><nvpair id="s" name="stonith-enabled" value="false"/>)"
      R"(</cluster_property_set></crm_config><nodes/><resources><clone id="workers"><meta_attributes id="m">)"
      R"(<nvpair id="m1" name="clone-max" value="4"/><nvpair id="m2" name="clone-node-max" value="2"/>)"
      R"(<nvpair id="m3" name="globally-unique" value="true"/><nvpair id="m4" name="resource-stickiness" value="0"/>)"
      R"(</meta_attributes><primitive id="worker" class="ocf" provider="pacemaker" type="Dummy"/></clone>)"
      R"(<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints>)"
      R"(<rsc_location id="l1" rsc="workers" node="n1" score="300"/><rsc_location id="l2" rsc="web" node="n3" score="300"/>)"
      R"(<rsc_colocation id="c" rsc="web" with-rsc="workers" score="100"/></constraints></configuration><status/></cib>)";
}

// Each comes alone. A third crash of a daemon within ten minutes would be a crash loop. The first of two
// nodes that take turns waits for no restart (RestartWait.WithTurnsTheFirstOfTwoNodesGrantsNone).
void add_brief_faults(SeededRandom& random, Workload& w) {
  w.harmless_from = 2 * kUp;
  const bool may_crash = w.nodes > 2 || !w.takes_turns;
  for (int i = 0; i < 8; ++i) {
    const char* silence = random.chance(0.5) ? "pause-briefly" : "cut-briefly";
    add(w, random, may_crash && i % 4 == 3 ? "crash-restart" : silence,
        *w.harmless_from + Seconds(30 * i) + random.between({}, Seconds(5)));
  }
}

void take_turns(Workload& w) {
  if (std::exchange(w.takes_turns, true)) return;
  w.cib.insert(w.cib.find("</cluster_property_set>"), nvpair("turns", "stonith-head-start", "turns"));
}

// Then every failed stop blocks its resource.
void switch_fencing_off(Workload& w) {
  const std::string pair = R"(name="stonith-enabled" value=")";
  w.cib.replace(w.cib.find(pair + "true") + pair.size(), 4, "false");
  for (Workload::Service& service : w.services) service.blocks = true;
}

constexpr Scenario kScenarios[] = {
    {{"never-rests", "every new plan moves instances of a clone, as under Pacemaker: the seed is reported"},
     4,
     4,
     swap_for_ever},
    {{"join-and-die",
      "nodes join and die in the same round, again and again: no survivor stalls or dies (corosync 660, "
      "828)"},
     3,
     16,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 6; ++i)
         add(w, random, random.chance(0.7) ? "die-young" : "crash-at", kUp + Milliseconds(3000 * i));
     }},
    {{"old-file", "a node restarts with a corosync.conf that lists only itself: it has no quorum"},
     2,
     5,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 2; ++i) add(w, random, "old-file", kUp + Seconds(150 * i));
       w.faults_end += Seconds(90);
     }},
    {{"fencer-dies", "the member that reboots a node dies meanwhile: the node gets its power back"},
     2,
     5,
     [](SeededRandom& random, Workload& w) { add_judged(w, random, "fencer-dies"); }},
    {{"death-match", "two nodes lose sight of each other: one survives, whatever the timing"},
     2,
     2,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 4; ++i) {
         const Duration at = kUp + Seconds(60 * i) + random.between({}, Seconds(1));
         add(w, random, random.chance(0.7) ? "isolate" : "freeze", at);
         add(w, random, "heal", at + random.between(Milliseconds(500), Seconds(20)));
       }
     }},
    {{"slow-switch",
      "two nodes lose sight of each other, and their devices take up to the timeout to cut power: one "
      "survives if they take turns, or if the devices act within 4 s"},
     2,
     2,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 3; ++i) {
         const Duration at = kUp + Seconds(240 * i);
         add(w, random, "fencing-slow", at);
         add(w, random, "isolate", at + random.between({}, Seconds(1)));
         add(w, random, "heal", at + random.between(Seconds(2), Seconds(random.chance(0.5) ? 10 : 200)));
       }
     }},
    {{"power-loss",
      "hosts are switched off or pause while their devices are asked early, and at times misread the power "
      "state: nothing starts before a real fencing"},
     2,
     6,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 4; ++i) {
         const Duration at = kUp + Seconds(60 * i);
         add(w, random, random.chance(0.3) ? "status-wrong" : "fencing-good", at);
         for (int turn = 0; turn < 2; ++turn)
           add(w, random, random.chance(0.5) ? "power-off" : "pause", at + random.between({}, Seconds(2)));
       }
     }},
    {{"network-freeze",
      "the whole network stands still for up to 90 s and thaws: no death-match (GitHub 2012)"},
     2,
     8,
     [](SeededRandom& random, Workload& w) {
       add(w, random, "freeze", kUp);
       add(w, random, "freeze", kUp + Seconds(200));
     }},
    {{"stalled-manager",
      "the DC's host stalls for longer than the token while it should act: another acts, it is fenced"},
     3,
     7,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 3; ++i) {
         add(w, random, "dc-loss", kUp + Seconds(60 * i));
         add(w, random, random.chance(0.5) ? "crash-host" : "admin-standby", kUp + Seconds(60 * i + 1));
         add(w, random, "pause-long", kUp + Seconds(60 * i + 20));
       }
     }},
    {{"many-nodes", "16 to 32 nodes, of which some fall silent: the others go on in time"},
     16,
     32,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 3; ++i)
         add(w, random, random.chance(0.5) ? "crash-host" : "isolate", kUp + Seconds(20 * i));
     }},
    {{"one-way",
      "one-way and partial cuts, delays of seconds: the largest part that hears each other goes on, all is "
      "well after (corosync 760)"},
     3,
     8,
     [](SeededRandom& random, Workload& w) {
       const char* kinds[] = {"one-way", "partial", "isolate", "spikes"};
       for (int i = 0; i < 6; ++i)
         add(w, random, kinds[random.below(4)], kUp + Seconds(10 * i) + random.between({}, Seconds(9)));
     }},
    {{"flapping", "a node whose links fail and return does not keep the others from working"},
     3,
     8,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 4; ++i) add(w, random, "flap", kUp + Seconds(15 * i));
     }},
    {{"fenced-after-return",
      "a node comes back in a new life while it is fenced for its old one (Red Hat 5644441)"},
     2,
     5,
     [](SeededRandom& random, Workload& w) {
       const char* kinds[] = {"back-while-fenced", "shooter-sleeps", "back-before-told"};
       for (int i = 0; i < 6; ++i) add(w, random, kinds[i % 3], kUp + Seconds(50 * i));
     }},
    {{"full-disk", "a disk or two are full while nodes come and go: the others' ring does not wait for them"},
     5,
     24,
     [](SeededRandom& random, Workload& w) {
       const char* kinds[] = {"crash-host", "crash-daemon", "die-young"};
       add(w, random, "disk-full", kUp - Seconds(2));
       if (random.chance(0.3)) add(w, random, "disk-full", kUp - Seconds(1));
       for (int i = 0; i < 6; ++i) add(w, random, kinds[random.below(3)], kUp + Seconds(10 * i));
     }},
    {{"rolling-upgrade",
      "nodes get the newer version one after another while others die and the configuration changes: the "
      "cluster carries on, and nobody is kept out"},
     2,
     7,
     [](SeededRandom& random, Workload& w) {
       w.older = ~0ULL;
       const char* kinds[] = {"crash-daemon", "crash-host", "isolate", "dc-loss", "change-version"};
       for (unsigned i = 0; i < w.nodes; ++i) {
         const Duration at = kUp + Seconds(25 * i);
         add(w, random, "upgrade-next", at);
         add(w, random, "admin-mark", at + random.between({}, Seconds(20)));
         if (random.chance(0.3)) add(w, random, kinds[random.below(5)], at + random.between({}, Seconds(20)));
         add(w, random, "heal", at + Seconds(22));
       }
     }},
    {{"new-keys",
      "the cluster's key and corosync.conf change again and again, and each time a node dies, is cut off or "
      "cannot write in the midst of it: nobody is left with the old key unsaid"},
     2,
     6,
     [](SeededRandom& random, Workload& w) {
       const char* kinds[] = {"crash-host", "crash-daemon",    "isolate",    "one-way",   "blackout",
                              "pause-long", "main-loop-hangs", "disk-fails", "disk-full", "loss"};
       for (int i = 0; i < 8; ++i) {
         const Duration at = kUp + Seconds(60 * i);
         add(w, random, random.chance(0.8) ? "rotate-key" : "reload-timers", at);
         add(w, random, kinds[random.below(std::size(kinds))], at + random.between({}, Milliseconds(60)));
         // Another before it is over, or while the old key still counts.
         if (random.chance(0.5)) add(w, random, "rotate-key", at + random.between({}, Seconds(15)));
         for (const char* good : {"heal", "mended"}) add(w, random, good, at + Seconds(25));
       }
     }},
    {{"arbitrated-split",
      "two nodes with a quorum device lose sight of each other: exactly one goes on, whatever becomes of the "
      "device"},
     2,
     2,
     [](SeededRandom& random, Workload& w) {
       draw_device(random, w, Milliseconds(1000 * (2 + random.below(3))));
       for (int i = 0; i < 4; ++i) {
         const Duration at = kUp + Seconds(60 * i) + random.between({}, Seconds(1));
         add(w, random, "isolate", at);
         if (random.chance(0.5)) add(w, random, "device-dies", at + random.between({}, Seconds(10)));
         add(w, random, "heal", at + Seconds(50));
       }
     }},
    {{"arbitrated-in-turn",
      "the partitions of a cluster have the quorum device's vote in turn, and none may trust what it knew of "
      "the others before; fencing fails meanwhile"},
     3,
     4,
     [](SeededRandom& random, Workload& w) {
       draw_device(random, w, Milliseconds(1000 * (2 + random.below(3))));
       w.device.algorithm = membership::DeviceOptions::Algorithm::kLms;
       w.device_votes = w.nodes - 1;
       for (int i = 0; i < 4; ++i) {
         const Duration at = kUp + Seconds(90 * i);
         add(w, random, "crash-host", at);
         add(w, random, "device-alone", at + random.between({}, Seconds(8)));
         add(w, random, "fencing-bad", at + Seconds(9));
         for (int turn = 0; turn < 5; ++turn)
           add(w, random, random.chance(0.5) ? "device-cut" : "device-good",
               at + Seconds(10 + 10 * turn) + random.between({}, Seconds(8)));
         if (random.chance(0.5)) add(w, random, "pause-long", at + random.between(Seconds(20), Seconds(60)));
         add(w, random, "fencing-good", at + Seconds(65));
         add(w, random, "heal", at + Seconds(70));
       }
     }},
    {{"frozen-minority",
      "a minority keeps what it runs, and one of its nodes, which the others have fenced, comes back to it: "
      "it "
      "gets no work there"},
     5,
     8,
     [](SeededRandom& random, Workload& w) {
       set_quorum_policy(w, "freeze");
       for (int i = 0; i < 3; ++i) {
         const Duration at = kUp + Seconds(150 * i);
         add(w, random, "minority", at);
         add(w, random, "heal", at + Seconds(100));
       }
     }},
    {{"broken-resources",
      "resources are added that cannot be run or never stop: no node is fenced in a loop"},
     2,
     5,
     [](SeededRandom& random, Workload& w) {
       for (const char* kind : {"broken-class", "broken-exec", "broken-stop"})
         add(w, random, kind, kUp + random.between({}, Seconds(10)));
       add(w, random, random.chance(0.5) ? "crash-host" : "blackout", kUp + Seconds(100));
     }},
    {{"failing-stops",
      "most stops fail for a while: what is blocked is not started elsewhere, and recovers after a cleanup"},
     2,
     5,
     [](SeededRandom& random, Workload& w) {
       add(w, random, "stops-fail", kUp);
       for (int i = 1; i <= 3; ++i)
         add(w, random, random.chance(0.5) ? "admin-standby" : "admin-move", kUp + Seconds(20 * i));
       add(w, random, "agents-good", kUp + Seconds(90));
     }},
    {{"interrupted-actions",
      "daemons crash during actions that their services carry on: nothing runs or is promoted twice"},
     2,
     4,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 4; ++i) {
         const Duration at = kUp + Seconds(240 * i);
         add(w, random, "crash-in-action", at);
         if (random.chance(0.3)) add(w, random, "admin-cleanup", at + random.between({}, Seconds(40)));
         add(w, random, "fencing-good", at + Seconds(60));
       }
     }},
    {{"postgres",
      "a database with addresses on its primary meets failures, stops that fail, and moves: it is served"},
     2,
     4,
     fail_in_turn,
     Shape::kPostgres},
    {{"nfs", "likewise a file server on a replicated disk"}, 2, 4, fail_in_turn, Shape::kNfs},
    {{"virtual-machines", "likewise virtual machines"}, 2, 4, fail_in_turn, Shape::kMachines},
    {{"failed-address", "an address fails on the primary's node: the promoted role moves with the addresses"},
     2,
     3,
     [](SeededRandom& random, Workload& w) { add_judged(w, random, "member-fails"); },
     Shape::kPostgres},
    {{"blocked-stop",
      "an address fails to stop when the primary is to move: there is never a second primary"},
     2,
     3,
     [](SeededRandom& random, Workload& w) { add_judged(w, random, "member-sticks"); },
     Shape::kPostgres},
    {{"stuck-primary",
      "a primary fails its demotion and its stop, mostly without fencing: there is never a second primary"},
     2,
     4,
     [](SeededRandom& random, Workload& w) {
       if (random.chance(0.75)) switch_fencing_off(w);
       for (int i = 0; i < 2; ++i) {
         add_judged(w, random, "primary-sticks");
         add(w, random, "admin-cleanup", w.faults.back().when + random.between({}, Seconds(20)));
         add(w, random, "admin-cleanup", w.faults_end);
       }
     },
     Shape::kPostgres},
    {{"broken-node",
      "a node's fault outlasts its fencing, and perhaps it is shut down: a healthy node serves"},
     2,
     4,
     [](SeededRandom& random, Workload& w) {
       add_judged(w, random, "node-breaks");
       if (random.chance(0.3)) add_judged(w, random, "retire-broken");
     },
     Shape::kNfs},
    {{"churn-in-promotion",
      "nodes come and go while a replica is promoted: every instance is notified of it"},
     3,
     5,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 2; ++i) add_judged(w, random, "churn-in-switchover");
     },
     Shape::kPostgres},
    {{"live-migration",
      "virtual machines migrate back and forth while the CIB changes: none is booted again"},
     2,
     3,
     [](SeededRandom& random, Workload& w) {
       w.only_migrates = true;
       for (int i = 1; i <= 8; ++i) add(w, random, "migrate", kUp + Seconds(40 * i));
     },
     Shape::kMachines},
    {{"daemon-restarts", "daemons crash and are restarted, one or several at a time, and at last in a loop"},
     2,
     5,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 2; ++i) {
         const Duration at = kUp + Seconds(40 * (i + 1));
         add(w, random, "crash-restart", at);
         if (random.chance(0.3)) add(w, random, "crash-restart", at + random.between({}, Seconds(2)));
       }
       add_judged(w, random, "crash-loop");
     },
     Shape::kPostgres},
    {{"brief-faults",
      "short pauses and cuts, and daemons that systemd restarts: nothing is fenced, stopped or demoted"},
     2,
     5,
     add_brief_faults,
     Shape::kPostgres},
    {{"lost-peer",
      "one of two nodes that take turns to fence dies with the file server: the other takes it over"},
     2,
     2,
     [](SeededRandom& random, Workload& w) {
       take_turns(w);
       add(w, random, "stack-node-vanishes", 2 * kUp);
       w.faults_end += Seconds(720);
     },
     Shape::kNfs},
    {{"lost-remote", "a remote node dies or is cut off, and stays so: it is fenced, and a member serves"},
     2,
     3,
     [](SeededRandom& random, Workload& w) {
       add(w, random, random.chance(0.5) ? "remote-vanishes" : "remote-cut", 2 * kUp);
       w.faults_end += 2 * kJudged;
     },
     Shape::kPostgres,
     true},
    {{"broken-remote",
      "the fault of a remote node or a guest outlasts its restarts: it is left off in the end"},
     2,
     3,
     [](SeededRandom& random, Workload& w) { add_judged(w, random, "remote-breaks"); },
     Shape::kNone,
     true},
    {{"cold-start", "all hosts lose power at once, several times, some while they still start"},
     2,
     8,
     [](SeededRandom& random, Workload& w) {
       for (int i = 0; i < 3; ++i) {
         add(w, random, "admin-mark",
             kUp + Seconds(40 * i) - Milliseconds(static_cast<std::int64_t>(random.below(20))));
         add(w, random, "blackout", kUp + Seconds(40 * i));
       }
     }},
};

}  // namespace

std::span<const ScenarioKind> scenario_kinds() {
  static const std::vector<ScenarioKind> kinds = [] {
    std::vector<ScenarioKind> all;
    for (const Scenario& s : kScenarios) all.push_back(s.kind);
    return all;
  }();
  return kinds;
}

Workload draw_scenario(const std::string& name, std::uint64_t seed, const Drop& drop) {
  const auto found = std::find_if(std::begin(kScenarios), std::end(kScenarios),
                                  [&](const Scenario& s) { return name == s.kind.name; });
  if (found == std::end(kScenarios)) return {};
  SeededRandom random(seed ^ 0x7363656e6172696fULL);
  const auto nodes = static_cast<unsigned>(found->least + random.below(found->most - found->least + 1));
  Workload w = draw_cluster(seed, nodes, drop, {found->shape, true, found->remote});
  w.scenario = name;
  found->faults(random, w);
  std::stable_sort(w.faults.begin(), w.faults.end(),
                   [](const Fault& a, const Fault& b) { return a.when < b.when; });
  w.fault_parts = w.faults.size();
  std::vector<Fault> kept;
  for (std::size_t i = 0; i < w.faults.size(); ++i) {
    if (!drop.faults.contains(i)) kept.push_back(w.faults[i]);
  }
  w.faults = std::move(kept);
  return w;
}

}  // namespace systole::sim
