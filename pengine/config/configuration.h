// Configuration: the first stage's result. What the administrator asks for, with templates, defaults, rules,
// references, tags and resource sets resolved, and clones and bundles turned into their instances.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/local_time.h"
#include "cib/reading/advice.h"
#include "pengine/config/basics.h"
#include "pengine/config/words.h"

namespace systole::pengine::engine {

// ---- Cluster properties

struct FencingPolicy {
  bool enabled = true;
  bool has_device = false;  // A device is configured, or the cluster has a watchdog.
  bool unfencing = false;   // A device provides unfencing, or a resource requires it.
  bool at_startup = true, concurrent = true, remote_without_quorum = false;
  std::string action = "reboot";  // Or "off".
  Milliseconds timeout{60000}, priority_delay{0}, pending_timeout{0};
};

// kFence only where the nodes are to fence themselves now; otherwise that policy is read as kStop.
enum class NoQuorum : std::uint8_t { kStop, kFreeze, kIgnore, kDemote, kFence };
enum class Strategy : std::uint8_t { kDefault, kUtilization, kMinimal, kBalanced };

struct Policy {
  FencingPolicy fencing;
  bool quorate = true;
  NoQuorum no_quorum = NoQuorum::kStop;
  Strategy strategy = Strategy::kDefault;
  std::string health_strategy = "none";
  bool symmetric = true, maintenance = false, stop_all = false;
  bool avoid_sick_nodes = true;
  bool stop_removed = true, cancel_removed = true, remove_after_stop = false;
  bool start_failure_fatal = true, probes = true;
  bool shutdown_lock = false;
  Milliseconds shutdown_lock_limit{0}, cluster_delay{60000};
  int batch_limit = 0, migration_limit = -1;
  AttributeMap properties;  // All that are set, under the names that the CIB has.
};

// ---- Nodes

// Amounts by the index of their name in Configuration::utilization_names. What is not listed is 0.
struct Amount {
  std::size_t name = 0;
  std::int64_t value = 0;
};

struct Node {
  enum class Kind : std::uint8_t { kCluster, kRemote, kGuest };  // A bundle's node is a guest.
  std::string name, id;
  Kind kind = Kind::kCluster;
  bool listed = false;      // It has an entry in the nodes section.
  bool votes_only = false;  // type="ping": it runs nothing.
  ResourceId connection;    // Of a remote or guest node.
  ResourceId container;     // Of a guest node: the resource that it runs in.
  ResourceId bundle;        // Of a bundle's node.
  AttributeMap attributes;  // Permanent, transient and built in (#uname, #id, #kind…).
  std::vector<Amount> capacity;
  int health = 0;  // What the health strategy adds to every resource's score here.
  bool avoided = false;  // It is sick, and gets only what no healthy node can take.
};

// ---- Resources

struct Agent {
  std::string agent_class, provider, type;
  bool operator==(const Agent&) const = default;
};

// An <op>. Its options and parameters in effect: operations.h.
struct Operation {
  std::string id, name;
  Task task = Task::kOther;
  Milliseconds interval{0};
  Role role = Role::kUnknown;
  bool enabled = true;
  bool only_crashes = false;  // The cluster's own monitor of a program or unit that has none.
  AttributeMap attributes;
  std::vector<NvSet> meta, parameters;
};

enum class Requires : std::uint8_t { kNothing, kQuorum, kFencing, kUnfencing };  // Each includes the former.
enum class MultipleActive : std::uint8_t { kStopStart, kStopOnly, kBlock, kStopUnexpected };

// Meta-attributes, typed, with what is inherited from parents and rsc_defaults.
struct Settings {
  int priority = 0;
  int stickiness = 0;  // 1 in a clone unless it is set.
  bool stickiness_set = false;
  // kUnknown: no limit. Otherwise kStopped, or kUnpromoted in a promotable clone.
  Role target_role = Role::kUnknown;
  bool managed = true;       // By configuration; ResourceState::managed is what counts.
  bool maintenance = false;  // Its own or the cluster's.
  bool critical = true, allow_migrate = false, allow_unhealthy = false;
  bool attributes_of_host = false;  // container-attribute-target=host
  Requires needs = Requires::kQuorum;
  MultipleActive multiple_active = MultipleActive::kStopStart;
  int migration_threshold = kInfinity;  // 0: none.
  Seconds failure_timeout{0};
  Milliseconds reconnect_interval{0};  // Of a remote connection.
};

// How a collection treats its children. A bundle has its replicas' numbers here.
struct Arrangement {
  bool ordered = false;    // Group (true by default) or clone.
  bool colocated = false;  // Group.
  bool unique = false, promotable = false, interleave = false, notify = false;
  int max = 0, node_max = 1, min = 0;
  int promoted_max = 0, promoted_node_max = 0;
};

// What all instances of one configured resource share.
struct Definition {
  std::string id;  // Without an instance number.
  Agent agent;     // Empty for a collection.
  bool fence_device = false;
  bool unfences = false;  // A device with provides=unfencing.
  bool implicit = false;  // Made by the cluster for a guest node or a bundle.
  bool cloned = false;    // It is a clone.
  bool bundle = false;
  Settings settings;
  Arrangement arrangement;
  AttributeMap meta;                  // All meta-attributes in effect, as text.
  std::vector<Operation> operations;  // By name and interval.
  std::vector<NvSet> parameters;      // Its own. In effect: parameters() of operations.h.
  DefinitionId parent;                // From which it inherits parameters.
  std::string image;                  // Of a bundle.
  std::vector<Amount> utilization;    // A bundle's container has that of the primitive in it.
};

// One copy of a bundle. Only `container` is always there.
struct Replica {
  ResourceId ip, container, connection;
  ResourceId inner;  // An instance of the bundle's inner clone.
  NodeId node;       // That `connection` provides and `inner` runs on.
  std::string address;
};

// A primitive instance, or a collection of them.
//   group:  children are its members in order.
//   clone:  children are its instances (primitives or groups) by number.
//   bundle: children are the inner clone, if it has a primitive, then ip, container and connection of each
//           replica.
struct Resource {
  enum class Kind : std::uint8_t { kPrimitive, kGroup, kClone, kBundle };
  std::string id;  // "web", and in a clone "web:0", "grp:0".
  Kind kind = Kind::kPrimitive;
  DefinitionId definition;
  ResourceId parent;
  ResourceId top;    // The outermost collection, or itself.
  ResourceId clone;  // The clone that it is in (in a bundle: the inner clone), or none.
  std::vector<ResourceId> children;
  int instance = -1;  // Its number in the clone; the members of a cloned group have the group's.
  int replica = -1;   // In a bundle: index into the `replicas` of `top`.
  // Only the history knows it: deleted from the configuration, or an instance beyond clone-max.
  bool removed = false;
  ResourceId container;  // What it runs inside or watches: the meta-attribute, or a guest connection's.
  NodeId connects;       // Of a remote connection: the node that it provides.
  NodeId hosts;          // Of a guest's container: that guest node.
  ResourceId address;    // Of the container of a removed replica: the resource of its address.
  std::vector<Replica> replicas;  // Of a bundle.

  bool is_primitive() const { return kind == Kind::kPrimitive; }
};

// ---- Constraints, by id. They name resources as the administrator did, so collections
// stay collections; what a group, clone, bundle or container implies follows from the tree and is not listed.

struct NodeScore {
  NodeId node;
  int score = 0;
};
enum class Discovery : std::uint8_t { kAlways, kNever, kExclusive };

struct Location {
  std::string id;    // Of the constraint.
  std::string rule;  // Of its rule, if it has one. Each top-level rule is a Location of its own.
  ResourceId resource;
  Role role = Role::kUnknown;  // kPromoted: it is about promotion. Started and Unpromoted read as kUnknown.
  Discovery discovery = Discovery::kAlways;
  std::vector<NodeScore> scores;  // The nodes that it names or that match its rule.
};

struct Colocation {
  std::string id;
  ResourceId dependent, primary;
  Role dependent_role = Role::kUnknown, primary_role = Role::kUnknown;  // Started reads as kUnknown.
  int score = 0;                                                        // Never 0.
  std::string attribute;                                                // Empty: the same node.
  bool influence = true;
};

enum class OrderKind : std::uint8_t { kMandatory, kOptional, kSerialize };

// `then` does `then_task` after `first` has done `first_task`. If symmetrical, the opposite tasks go the
// other way round; that is not listed again.
struct Order {
  std::string id;
  ResourceId first, then;
  Task first_task = Task::kStart, then_task = Task::kStart;
  OrderKind kind = OrderKind::kMandatory;
  bool symmetrical = true;
  int instances_needed = 0;  // Of a clone `first`: its clone-min, or 1 with require-all=false. 0: no number.
};

// A set with require-all=false: each of `then` needs one of `first`. If symmetrical, all of `then` go down
// before any of `first`.
struct AnyOrder {
  std::string id;
  std::vector<ResourceId> first, then;
  Task first_task = Task::kStart, then_task = Task::kStart;
  OrderKind kind = OrderKind::kMandatory;
  bool symmetrical = true;
};

enum class LossPolicy : std::uint8_t { kStop, kDemote, kFence, kFreeze };

struct TicketDependency {
  std::string id, ticket;
  ResourceId resource;
  Role role = Role::kUnknown;  // Started reads as kUnknown.
  LossPolicy loss_policy = LossPolicy::kStop;
  bool granted = false, standby = false;
  bool ever_granted = false;  // The site has had it: without it now, the loss policy applies.
};

struct Configuration {
  LocalTime now;
  Policy policy;
  Table<NodeId, Node> nodes;  // By name; remote and guest nodes without an entry follow.
  Table<DefinitionId, Definition> definitions;
  Table<ResourceId, Resource> resources;  // A parent comes before its children.
  std::vector<ResourceId> roots;          // Top-level resources by falling priority, then as configured.
  std::vector<Location> locations;
  std::vector<Colocation> colocations;
  std::vector<Order> orders;
  std::vector<AnyOrder> any_orders;
  std::vector<TicketDependency> tickets;
  std::vector<std::string> utilization_names;
  std::vector<NvSet> op_defaults;
  cib::AdviceByResource advice;
  bool has_no_old_member = false;  // Release 0.4.0 knows neither advised timeouts nor rollouts.
  std::vector<Problem> problems;
  std::optional<WallTime> recheck_by;  // When a rule changes next.
  bool reads_history = false;          // A constraint names a resource as only the history does.
  TextTable<ResourceId> resource_ids;  // By Resource::id.
  TextTable<NodeId> node_names;        // In lower case.

  const Resource& operator[](ResourceId id) const { return resources[id]; }
  const Node& operator[](NodeId id) const { return nodes[id]; }
  const Definition& definition(ResourceId id) const { return definitions[resources[id].definition]; }
  const Settings& settings(ResourceId id) const { return definition(id).settings; }
  const Arrangement& arrangement(ResourceId id) const { return definition(id).arrangement; }
  // Whether it is in a clone that is promotable, or not globally unique.
  bool promotable(ResourceId id) const {
    return (*this)[id].clone && arrangement((*this)[id].clone).promotable;
  }
  bool anonymous(ResourceId id) const { return (*this)[id].clone && !arrangement((*this)[id].clone).unique; }

  // By id; the id of what is cloned gives its first instance. None if there is no such resource.
  ResourceId find_resource(std::string_view id) const;
  NodeId find_node(std::string_view name) const;  // Without letter case.
  // The primitives in a resource, in order; of a primitive, itself.
  std::vector<ResourceId> primitives(ResourceId id) const;
  bool contains(ResourceId outer, ResourceId inner) const;  // Also if they are the same.
};

// For a plan of some resources only (pengine/replan): whether the resource of this id is read as if it were
// not there, with all that is said about it.
using LeftOut = std::function<bool(std::string_view id)>;

// Never fails: what cannot be used is left out and told in `problems`.
Configuration read_configuration(const cib::Document& document, LocalTime now, const LeftOut& left_out = {});

// Options::now, or else the document's execution-date, or else the epoch.
LocalTime planning_time(const cib::Document& document, const Options& options);

}  // namespace systole::pengine::engine
