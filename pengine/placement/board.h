// Board: a placement in the making. It knows what has been decided so far, and what that leaves of each node.
#pragma once

#include <span>
#include <string_view>

#include "pengine/placement/links.h"
#include "pengine/placement/sheet.h"

namespace systole::pengine::engine::placing {

// The outcome of weighing a primitive's nodes. It changes nothing until the Board takes it.
struct Verdict {
  Sheet sheet;
  NodeId node;
  Choice choice = Choice::kNone;
  std::vector<NodeId> rivals;  // LoadTie::rivals; empty if the load had no say.
};

// Whether two nodes count as one place for a colocation with this node-attribute.
bool same_place(const Configuration& config, NodeId a, NodeId b, std::string_view attribute);

class Board {
 public:
  Board(const Cluster& cluster, const PlacementOptions& options);

  const Cluster& cluster() const { return cluster_; }
  const Configuration& config() const { return cluster_.config; }
  const PlacementOptions& options() const { return options_; }
  const Links& links() const { return links_; }

  // The location constraints on the promoted role of a top-level resource, or of what is in it.
  std::span<const Location* const> promotion_locations(ResourceId top) const {
    return promotion_locations_[top];
  }

  std::span<const NodeId> nodes_by_name() const { return nodes_by_name_; }
  bool usable(NodeId node) const { return usable_[node] != 0; }
  int load(NodeId node) const { return load_[node]; }
  // What is left of each capacity, by the index of its name.
  std::span<const std::int64_t> room(NodeId node) const { return room_[node]; }
  // The same, less what is used by resources that cannot leave the node and have not had their turn.
  std::span<const std::int64_t> vacant(NodeId node) const { return vacant_[node]; }
  // The node that a primitive cannot leave, because it is unmanaged, blocked or held.
  NodeId anchor(ResourceId primitive) const { return anchors_[primitive]; }
  bool idle(ResourceId primitive) const { return idle_[primitive] != 0; }
  // A correction keeps it on its node, so its dependents have no say.
  bool kept(ResourceId primitive) const { return kept_[primitive] != 0; }
  // Of a bundle's node, where its container is to be; of any other, itself.
  NodeId host(NodeId node) const;
  bool same_place(NodeId a, NodeId b, std::string_view attribute) const {
    return placing::same_place(config(), a, b, attribute);
  }
  // Whether a usable node would still have a score of 0 or more.
  bool leaves_a_node(const Sheet& sheet, const Row& amounts) const;

  // The standing scores at first, the final ones when the resource is decided.
  const Sheet& sheet(ResourceId id) const { return sheets_[id]; }
  Sheet& sheet(ResourceId id) { return sheets_[id]; }
  bool decided(ResourceId id) const { return undecided_[id] == 0; }  // A collection: all of its primitives.
  const Assignment& operator[](ResourceId id) const { return result_.resources[id]; }
  std::span<const ResourceId> sequence() const { return result_.sequence; }

  // The instances of a clone, or the containers of a bundle, in the order of their claims. Of those that are
  // stopped, no more than there are nodes.
  std::span<const ResourceId> ranking(ResourceId collection) const { return rankings_[collection]; }

  void set_ranking(ResourceId collection, std::vector<ResourceId> instances) {
    rankings_[collection] = std::move(instances);
  }
  void begin_turn(ResourceId root);
  void end_turn();
  void accept(ResourceId primitive, Verdict verdict);
  void set_role(ResourceId primitive, Role role, int promotion_score, std::span<const Term> terms);
  void report_promotion(ResourceId instance, NodeId node, int score);
  // For close_loops(). `blocker` is as in Assignment, or none. The capacity stays taken.
  void revoke_node(ResourceId primitive, const Term& term, ResourceId blocker);
  void revoke_role(ResourceId primitive, const Term& term);
  void tolerate(const Correction& ban) { result_.tolerated.push_back(ban); }
  void propose(const Correction& correction) { result_.proposals.push_back(correction); }
  Placement finish() &&;

 private:
  void correct(const Correction& correction);
  void occupy(ResourceId primitive, NodeId node);
  void open_remote_node(NodeId node, bool connected);
  void report(ResourceId primitive);

  const Cluster& cluster_;
  const PlacementOptions& options_;
  const Links links_;
  Sheets sheets_;
  Table<ResourceId, std::vector<const Location*>> promotion_locations_;
  std::vector<NodeId> nodes_by_name_;
  Table<NodeId, std::uint8_t> usable_;
  Table<NodeId, int> load_;
  Table<NodeId, std::vector<std::int64_t>> room_, vacant_;
  Table<ResourceId, NodeId> anchors_;
  Table<ResourceId, std::uint8_t> idle_, kept_;
  Table<ResourceId, int> undecided_;  // How many primitives in it.
  Table<ResourceId, std::vector<ResourceId>> rankings_;
  Placement result_;
};

}  // namespace systole::pengine::engine::placing
