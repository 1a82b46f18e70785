// The judge of a cluster's past, P1 to P4. It knows what people have committed, and what they have done to
// each disk. It reads documents, files and notices as a person would, and knows nothing of identities.
#pragma once

#include <map>
#include <set>
#include <string>

#include "sim/checks/checkers.h"

namespace systole::sim {

// What the judge remembers from one chapter to the next.
struct Committed {
  // By id, the XML of each resource, constraint, default and property when the last chapter ended.
  std::map<std::string, std::string> objects;
  std::string seal;                     // The id of the property that was committed last. Every disk had it.
  std::set<std::string> foreign_hosts;  // Nodes that have ever got a foreign disk.
};

class PastJudge : public Checker {
 public:
  enum class Origin : std::uint8_t {
    kThisCluster,
    kNowhere,
    kOtherCluster,
    // Another cluster of this name, with release 0.3.0. The host may pass for a node that has missed the
    // upgrade, and is then merged as one: its configuration need not be set aside.
    kOldNamesake,
  };

  PastJudge(Bench& bench, Committed& committed) : Checker(bench), committed_(committed) {}

  // The node has got a disk that may lack what was committed.
  void expect(const Cluster::Machine& m, Origin origin);
  bool all_disks_hold();  // Whether every such disk has the committed configuration again.
  bool holds(const Cluster::Machine& m) const;  // Whether its daemon has it.
  // The cluster is settled, and `seal` is on all disks. The next chapter has to keep this configuration.
  void close_chapter(const std::string& seal);

  void on_view(Cluster::Machine& m, const membership::View&) override { fenced_.erase(m.name); }
  void on_change(Cluster::Machine& m, const cib::Change& change) override;
  void on_boot(Cluster::Machine& m) override { holders_.erase(m.name); }
  void on_fencing(Cluster::Machine& m, const stonith::Outcome& outcome) override;
  void happened(const ClusterWorld::Event& event) override;
  void idle() override;

 private:
  bool is_unlisted(const std::string& node) const;
  void compare(const Cluster::Machine& m);
  void check_set_aside(const Cluster::Machine& m);
  void check_notices(const Cluster::Machine& m);
  void check_unlisted(const Cluster::Machine& dc);

  Committed& committed_;
  std::set<std::string> lacking_;    // Nodes whose disks may lack the seal.
  std::set<std::string> holders_;    // Nodes whose present daemons have had it.
  std::set<std::string> foreign_;    // Nodes that have got a foreign disk in this chapter.
  std::set<std::string> were_full_;  // Nodes that took over a CIB while they could write no file.
  std::set<std::string> edits_;      // The XML of each change that people have made in this chapter.
  std::map<std::string, std::set<std::string>>
      fenced_;  // By member: unlisted hosts fenced in its present view.
};

}  // namespace systole::sim
