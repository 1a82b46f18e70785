// Belonging: the cluster that this node's CIB belongs to, and whether that cluster is running. It provides
// the node's statement of allegiance, and has the journal store each change of the identity.
#pragma once

#include "base/timer.h"
#include "cib/merge/statement.h"
#include "cib/ops/ops.h"
#include "cib/replica/keeper.h"
#include "cib/replica/site.h"

namespace systole::cib {

class Belonging {
 public:
  // How much the node's partition shows that it is the cluster.
  enum class Support : std::uint8_t {
    kNone,
    kQuorum,    // A host that has just been added can have that by itself, such as one of two_node.
    kMajority,  // Of the votes and of the daemons.
  };
  static constexpr Seconds kSettling{30};

  // `site` outlives this. `began_running` is called when running() becomes true.
  Belonging(Timers& timers, Logger log, Keeper& keeper, const Site& site,
            std::function<void()> began_running);

  // `stored` is what the journal had with `document`. `unused_id` is unique to this incarnation.
  void start(const std::optional<ClusterIdentity>& stored, const Document& document, std::string unused_id);
  void start_over();                    // As a blank cluster.
  void note_set_aside(std::string id);  // The journal stores it with each whole CIB from now on.

  Allegiance state(const Document& document) const;
  // The CIB is about to become that of this cluster, or is it already.
  void join(ClusterIdentity identity, bool is_running);
  void note_change(const Op& op);  // Of the configuration, before the journal is given it.
  // While the members are synced. The identity is stored afterwards.
  void on_support(Support support);

  const ClusterIdentity& identity() const { return identity_; }
  const std::optional<ClusterIdentity>& former() const { return former_; }
  const std::string& last_set_aside() const { return set_aside_; }
  bool running() const { return running_; }

 private:
  void set(ClusterIdentity identity);
  void run();

  Logger log_;
  Keeper& keeper_;
  const Site& site_;
  std::function<void()> began_running_;
  ClusterIdentity identity_;
  std::optional<ClusterIdentity> former_;  // Set aside for the blank cluster that this node is in now.
  std::string unused_id_, set_aside_;
  bool running_ = false, announced_ = false;
  Timer quorum_lasts_;  // Pending while the partition has only kQuorum and does not count as running yet.
  Timer renamed_;       // Pending while the merge is still told that the CIB had another label.
};

}  // namespace systole::cib
