// Story: the past of one cluster, as a seed of the profile "past" draws it. It has chapters. Each begins
// with all hosts off, has one event among ordinary faults, and ends when the cluster is at rest.
#pragma once

#include <string>
#include <vector>

#include "sim/workload.h"

namespace systole::sim {

struct Chapter {
  enum class Event : std::uint8_t {
    kNothing,
    kFounding,       // The first chapter: empty disks, or the journals of release 0.3.0.
    kLongHistory,    // More changes than the ancestry keeps, perhaps while a node is away.
    kForeignHost,    // A minority gets the disks of another cluster.
    kWipe,           // A minority loses its journals, or all its state.
    kWipeAllButOne,  // Always at rest.
    kRestore,        // Up to half of the nodes get their disks of an earlier chapter.
    kClone,          // A node gets a copy of another node's disk.
    kTwin,           // A copy of a running node boots beside it.
    kAddNode,
    kRemoveNode,
    kOlderRelease,  // Some or all nodes have run release 0.3.0 since the last chapter, or still speak its
                    // level.
  };
  // What administrators have changed in corosync.conf and the key file since the last chapter.
  struct Renewed {
    bool name = false, uuid = false, key = false, addresses = false;
  };

  Event event = Event::kNothing;
  bool live = false;  // The event comes while the cluster runs. Otherwise it comes before the hosts boot.
  Renewed renewed;
  unsigned nodes = 0;         // In corosync.conf when the hosts boot.
  std::uint64_t draw = 0;     // Decides the details.
  std::vector<Fault> faults;  // Their times count from the event.
};

struct Story {
  Workload workload;  // Without faults. Its `nodes` are all hosts, of which the last is not a founder.
  std::vector<Chapter> chapters;
};

// Drop::faults counts each chapter's event, what it renews, and its faults.
Story draw_story(std::uint64_t seed, const Drop& drop = {});
std::string describe(const Chapter& chapter);

}  // namespace systole::sim
