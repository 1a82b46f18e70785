// Timeline: where each primitive is, or may be, active or promoted while a graph runs, and which actions
// begin and end that. Only what agents and fencing devices do counts: a pseudo action changes nothing.
#pragma once

#include <string>
#include <vector>

#include "pengine/verify/ancestry.h"

namespace systole::pengine::engine::verifier {

// What a primitive holds on a node. What is promoted is active too.
enum class Level : std::uint8_t { kActive, kPromoted };

// A start, stop, promotion, demotion or half of a migration that an agent is to do.
struct Deed {
  ActionId action;
  Task task = Task::kOther;
  NodeId node;
};

// A stretch of time in which a primitive holds a level on a node. One that the graph begins does not end.
struct Tenure {
  ResourceId resource;
  NodeId node;
  Level level = Level::kActive;
  ActionId begin;  // None: it is held already.
  NodeId source;   // It begins with a live migration from there.
};

// The primitive that an action of an agent is for, or none.
ResourceId resource_of(const Configuration& config, const Action& action);

class Timeline {
 public:
  Timeline(const Cluster& cluster, const Graph& graph);

  const std::vector<Deed>& deeds(ResourceId id) const { return deeds_[id]; }
  ActionId find(ResourceId id, Task task, NodeId node) const;
  bool migrates(ResourceId id) const;
  ActionId fencing(NodeId node) const { return fencings_[node]; }

  // Appends those of a primitive; what is held already comes first.
  void add_tenures(ResourceId id, Level level, std::vector<Tenure>& out) const;
  // Whether what may be on a node counts. It does not on a lost node, if the resource requires no fencing.
  bool counts(ResourceId id, NodeId node) const;

  // Whether the tenure is over when the action begins, in every order.
  bool ends_before(const Tenure& tenure, ActionId action);
  // Whether it is over when all actions are done.
  bool ends(const Tenure& tenure) { return ends_before(tenure, {}); }
  bool is_fenced_before(NodeId node, ActionId action);
  bool precedes(ActionId first, ActionId then) { return ancestry_.precedes(first, then); }

  // `other` is what the action conflicts with; its node may be none.
  Offence offence(Violation::Kind kind, ActionId action, const Tenure& other, std::string harm) const;

  const Configuration& config;
  const Observed& observed;
  const Graph& graph;

 private:
  bool is_reset(NodeId node) const;  // It is fenced, or its container ends.
  void add_arrival(ResourceId id, const Deed& arrival, std::vector<Tenure>& out) const;
  bool is_held(ResourceId id, NodeId node, Level level) const;
  bool is_done_before(ActionId first, ActionId action);

  Ancestry ancestry_;
  Table<ResourceId, std::vector<Deed>> deeds_;
  Table<NodeId, ActionId> fencings_;
};

}  // namespace systole::pengine::engine::verifier
