// Recorder: enters the histories of resources, node by node, into the observed state.
#pragma once

#include <pugixml.hpp>
#include <set>
#include <vector>

#include "pengine/observed/attribution.h"
#include "pengine/observed/changes.h"
#include "pengine/observed/presence.h"
#include "pengine/observed/stop_records.h"

namespace systole::pengine::engine {

// An <lrm_resource> and the primitive that it is about; of an anonymous clone, the first instance.
struct History {
  pugi::xml_node xml;
  ResourceId owner;
  bool other_agent = false;  // It was recorded for another agent than is configured now.
};

// Before any history.
ResourceState initial_state(const Configuration& config, ResourceId id);

class Recorder {
 public:
  // Adds instances to `config` where more are active than it has.
  Recorder(Configuration& config, const cib::Document& document, Observed& observed);

  void record(NodeId node, const History& history);
  void record_lock(NodeId node, const History& history);
  // Corrects what has been recorded so far by the other side of each migration.
  void account_for_migrations(const Table<NodeId, std::vector<History>>& histories);
  void count_failures();    // After all histories.
  void enter_exclusions();  // Keeps resources off the nodes that their stop failure records exclude.

 private:
  // One history while it is entered.
  struct Visit {
    NodeId node;
    const History& history;
    const Presence& presence;
    ResourceId resource;  // None: an anonymous clone that is not active here and has no instance to spare.
    FailureId unhealed;
  };

  Tally tally(NodeId node, ResourceId resource) const;
  Setting setting(NodeId node, const History& history) const;
  FailedStop as_failed_stop(NodeId node, const History& history) const;
  std::optional<StopFailureRecord::Stage> earlier_fencing(NodeId node, const History& history) const;
  bool is_suspect(NodeId node, const History& history) const;
  bool is_doomed(NodeId node, ResourceId resource) const;
  ResourceId instance_for(ResourceId owner, NodeId node, bool active);
  void enter_failures(Visit& visit);
  void enter_streak(const Visit& visit, const Incident& incident, FailureId failure);
  void enter_policy(const Visit& visit);
  void enter_activity(const Visit& visit);
  void enter_recurring(const Visit& visit);
  bool has_outdated_failures(const Visit& visit);
  void enter_cleanups(const Visit& visit);
  Change change(const Visit& visit, const Entry& entry);
  void count_failures(NodeId node, ResourceId resource, const Tally& tally);
  bool may_expire(ResourceId resource) const;

  Configuration& config_;
  Observed& observed_;
  Table<NodeId, Tallies> tallies_;
  std::vector<StopFailureRecord> stop_records_;
  Numbering numbering_;
  ChangeDetector changes_;
  std::vector<Entry> entries_;
  std::map<ResourceId, std::vector<NodeId>> departures_;            // Histories with a migrate_to.
  std::set<std::pair<ResourceId, NodeId>> outdated_, kept_counts_;  // Fail counts, by owner.
  std::map<std::pair<ResourceId, NodeId>, ResourceId> bearers_;  // Of a fail count: the instance, by owner.
};

}  // namespace systole::pengine::engine
