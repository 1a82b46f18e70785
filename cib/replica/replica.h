// Replica: one node's copy of the CIB as a replicated state machine. Operations are totally ordered messages,
// applied by every member alike; digests of results are compared (a difference is repaired from the majority
// and reported as critical). A configuration change is acknowledged when it is on the disks of a majority of
// the cluster's nodes and of their votes, or of all members where they have fewer: so the next majority has
// one that knows it.
//
// After a view is installed its members state what they have, and choose one document (cib/merge/merge.h). It
// is sent to those that have another, and only then does `synced` come, at the same place in the total order
// for all. A document that lost is kept in the journal. Operations submitted meanwhile wait.
//
// State machine: events in (on_view, on_message, timers of the port), effects out through the functions of
// Effects. Runs on the main loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/log.h"
#include "base/ports.h"
#include "cib/document.h"
#include "cib/identity/export_state.h"
#include "cib/identity/notice.h"
#include "cib/journal/dropped_change.h"
#include "cib/journal/journal.h"
#include "cib/merge/majority_mark.h"
#include "cib/ops/ops.h"
#include "cib/replica/site.h"
#include "membership/membership.h"

namespace systole::cib {

struct Change {
  const Op* op =
      nullptr;  // Null when a whole document was taken over by a sync: at this node only, before `synced`.
  bool configuration = false, status = false;
  Version before, after;
  std::string_view patch;  // Empty for a whole document.
};

// A member whose disk is sick counts as if it were off, provided that the others could go on without it.
struct SickDisks {
  bool dispensable = false;       // Otherwise every member's disk counts.
  bool ignores_quorum = false;    // Any member could go on alone.
  std::set<NodeId> hanging = {};  // For long enough. A disk that refuses a change says so itself.
  bool operator==(const SickDisks&) const = default;
};

class Replica {
 public:
  struct Effects {
    std::function<Result<void>(Bytes)> multicast;  // To this replica's channel, agreed delivery.
    // After each applied change, in total order. The document may be read, not written.
    std::function<void(const Change&)> changed;
    // All members hold the same document now. `joined` had another history than this partition's documents
    // (restarted, or from another partition): what their status section says must be refreshed by them.
    std::function<void(const membership::View&, const std::vector<NodeId>& joined)> synced;
    // A word to one member beside the order; may be lost. Unset: none can be said. Called on the journal's
    // thread too, not after the replica's end.
    std::function<void(NodeId member, Bytes)> tell;
    // This node and the other members cannot come to one document: it has to leave them, or there would be no
    // DC as long as the view lasts.
    std::function<void(const std::string& why)> give_up;
    // To on_shared() of all members, in the same order as `multicast`, by a route that older versions ignore.
    // Unset: dropped changes are known only where they were made.
    std::function<Result<void>(Bytes)> share = {};
    std::function<std::string(NodeId)> name_of = {};  // For messages. Unset: "node 3".
  };
  using Done = std::function<void(Result<Applied>)>;

  Replica(Ports ports, Logger log, NodeLife self, std::string node_name, Journal& journal, Effects effects);
  ~Replica();

  void set_site(Site site);  // Before start(), and when corosync.conf has changed.
  // Reads the journal and cib.xml. Damage is logged and survived; only an unreadable disk is an error.
  Result<void> start();
  // What start() found in the journal under this key (Journal::store()); empty if nothing.
  std::string loaded_record(const std::string& key) const;
  // Of the nodelist, whether they run or not.
  void set_votes(std::map<NodeId, unsigned> votes);
  // `majority`: the members hold a real majority of the votes (not two_node's lone half).
  void on_view(const membership::View& view, bool majority = false);
  void on_quorum(bool majority);
  // Without a majority: changes of the configuration count as a majority's all the same, until the view ends.
  void set_changes_count(bool count);
  void set_daemons(Daemons daemons);  // Of the view and quorum that on_view() or on_quorum() tells next.
  void set_quorum(const membership::Quorum& quorum);  // Likewise.
  void set_sick_disks(SickDisks sick);
  std::optional<std::string> disk_error() const;  // While this node's journal refuses.
  // The view ends: what it still delivers reaches only these of it.
  void on_transitional(const membership::View& surviving);
  void on_message(NodeId sender, ByteView message);
  void on_told(NodeId sender, ByteView message);
  void on_shared(NodeId sender, ByteView message);

  // Queries answer at once from the local document. Changes: `done` after ordering, application here and, for
  // configuration, durability at a majority. kUnavailable when the node leaves before; kTimeout never.
  void submit(Op op, Done done);
  // A status change that every member makes itself at the same place in the order (view changes): applied
  // locally without a message. Only from inside `synced`, `changed` or a message handler of the same order.
  Result<Applied> apply_local(const Op& op);

  // Changes that were lost at a merge and that nobody has reapplied or dismissed yet, oldest first.
  std::vector<DroppedChange> dropped_changes() const;
  std::vector<Notice> notices() const;  // Likewise.
  // Removes changes and notices on all nodes; `done` once this node's disk has it. Errors: kNotFound, kIo.
  void close_dropped(const std::vector<std::string>& ids, std::function<void(Result<void>)> done);

  // What start() found of cib.xml. While awaits_export(), the file may still be loaded and must stay.
  ExportState export_state() const;
  const ExportRecord& export_record() const;
  bool awaits_export() const;
  // Keeps a cib.xml that somebody has replaced while the daemon runs, and lists a notice.
  void set_aside_export(const Document& file);

  const ClusterIdentity& identity() const;
  // The id of the notice with which this node last gave up its configuration for another cluster's, in this
  // life or an earlier one. Empty: it never has.
  const std::string& last_set_aside() const;
  bool is_journaled() const;  // False from the replacement of the whole CIB until the disk has the new one.
  Result<void> check_invariants() const;
  bool synced() const;
  const Document& document() const;
  Version version() const;
  // The last view with a majority of votes that this document has been through, on whatever nodes.
  RingId last_majority() const;

  struct State;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace systole::cib
