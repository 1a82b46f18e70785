// Play: one chapter of a story, from the boot of its hosts until they are all off again.
#pragma once

#include <map>
#include <vector>

#include "sim/past/administrator.h"
#include "sim/past/judge.h"
#include "sim/past/stored_state.h"
#include "sim/past/story.h"
#include "sim/run.h"

namespace systole::sim {

// What the chapters so far leave to the next one.
struct Heritage {
  unsigned chapters = 0;
  std::string name = "sim", uuid;
  Bytes key;
  unsigned subnet = 0;
  // By node, what it had stored at the end of each chapter in which it took part.
  std::map<std::string, std::vector<StoredState>> disks;
  bool has_identity = false;  // A chapter has ended, so the journals have one.
  Committed committed;
};

class Play {
 public:
  Play(const Workload& workload, const Chapter& chapter, Heritage& heritage, const SeedOptions& options);
  SeedResult go();

 private:
  using Machine = Cluster::Machine;
  using Origin = PastJudge::Origin;

  Workload workload_of(Workload workload);
  void renew(ClusterShape& shape);
  void boot_all();
  void bring_event();
  void schedule_faults();
  bool allows(const Fault& fault, const Machine& m);
  void close();

  // The events, in events.cc.
  void found();
  void write_history();
  void bring_foreign_hosts(const std::vector<Machine*>& hosts);
  void wipe(const std::vector<Machine*>& hosts);
  void restore();
  void clone(Machine& m);
  void add_node();
  void remove_node();
  void run_older_release();
  void change_disk(Machine& m, const StoredState& state, Origin origin, const std::string& what);
  std::vector<Machine*> some_nodes(std::size_t most);  // At least one.
  std::size_t minority() { return std::max<std::size_t>(1, (cluster_.machines().size() - 1) / 2); }

  const Chapter& chapter_;
  Heritage& heritage_;
  SeededRandom random_;
  Run run_;
  Cluster& cluster_;
  Administrator administrator_;
  PastJudge* judge_ = nullptr;                  // One of the run's checkers.
  std::map<std::string, Duration> boots_late_;  // By node: so long after the others.
  bool needs_calm_ = false;  // No fault may come until every disk has the committed configuration.
};

}  // namespace systole::sim
