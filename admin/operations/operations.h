// The operations that the shell and the console share. Each takes a typed request, and gives a change with
// notes. None prints anything or changes the cluster.
#pragma once

#include <span>

#include "admin/edit/put_objects.h"
#include "admin/operations/change.h"
#include "admin/operations/definitions.h"
#include "admin/operations/values.h"
#include "cib/rules/calendar.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::crm {

struct SetMeta {
  Words resources;  // Or tags.
  std::string name, value;
  bool clear_members = true;  // Otherwise a member's own value overrides its container's.
};
using Lifetime = cib::rules::CalendarDuration;
// The constraints of Move and Ban are named after the resource, and apply to its moved_whole().
struct Move {
  std::string resource;
  std::string node;  // Empty: away from where it runs.
  std::optional<Lifetime> lifetime;
  bool force = false;     // Even if it runs there already.
  bool promoted = false;  // Only that role.
  bool predicts = true;   // Asks the scheduler, and warns if the resource will not get there.
  bool may_stop = false;  // Even if it then stops, and cannot start anywhere.
  bool marked = true;     // See cib/tree/marks.h.
};
struct Ban {
  std::string resource;
  std::string node;  // Empty: where it runs.
  std::optional<Lifetime> lifetime;
  bool promoted = false;
  bool marked = true;  // See cib/tree/marks.h.
};
struct ClearMoves {
  std::string resource, node;   // Empty: all.
  bool expired = false;         // Only those whose lifetime is over.
  bool any_preference = false;  // Also a preference for another node than `node`.
};
struct Standby {
  Words nodes;
  enum class State { kOff, kOn, kUntilReboot } state = State::kOn;
};
struct NodeMaintenance {
  Words nodes;
  bool on = true;
};
struct ClusterMaintenance {
  bool on = true;
};
struct Drain {
  std::string server;  // ADDRESS[:PORT]
  Words directors;     // Empty: all that have the server.
  bool on = true;
  bool now = false;  // Its persistent clients go elsewhere too.
};
// Makes directors read their configuration file again.
struct ReloadDirectors {
  Words directors;  // Empty: all that have a file.
};
struct Delete {
  Words objects;
  bool force = false;  // Even a resource that is active.
};
struct PutObjects {
  ReadObjects read;
  Configuration::Put how = Configuration::Put::kReplace;
  Words replaced;  // By replacement_key(). Those that are not among the objects are deleted.
  Definitions::From from = Definitions::From::kEditor;
  bool force = false;                 // As for Delete.
  bool keeps_agent_state = false;     // The objects may be from an earlier time.
  bool may_lose_agent_state = false;  // Even that of a service which stays.
};
struct Undo {
  std::string version;                // Empty: the newest change that can be undone.
  bool may_lose_agent_state = false;  // As for PutObjects.
};
// The deletion of what is running.
struct StopFirst {
  Words resources;
};

struct Reapply {
  std::string id;  // Of a dropped change.
};

struct SetMembers {
  std::string group;
  Words members;
  bool append = false;  // Otherwise the present members that are not listed leave the group.
};

// In the owner's plain_set() only.
struct SetAttributes {
  enum class Of { kCluster, kResourceDefaults, kNode } of = Of::kCluster;
  std::string node;
  std::map<std::string, std::string> values;  // An empty one is deleted. Those that are not named stay.
};

// Replaces the fencing levels that name the node itself.
struct SetLevels {
  std::string node;
  std::vector<Words> levels;  // The devices of each.
};

// Confirms that all missing members are off, and gives this partition quorum if it has none.
struct StartWithout {
  Words nodes;                // It may leave out those that are known to be off.
  bool ignore_power = false;  // Even if a fencing device says that one of them is on.
};

using Operation = std::variant<SetMeta, Move, Ban, ClearMoves, cli::Cleanup, Standby, NodeMaintenance, Fence,
                               ClusterMaintenance, Drain, ReloadDirectors, Delete, PutObjects, Undo,
                               StopFirst, ConfirmOff, StopWaiting, Dismiss, Reapply, SetMembers,
                               SetAttributes, SetLevels, ExpectVotes, StartWithout, Restart>;

// Each adds its part to a change. After an error, the change is not to be used.
Result<void> add(Workspace& workspace, const SetMeta& request, Change& change);
Result<void> add(Workspace& workspace, const Move& request, Change& change);
Result<void> add(Workspace& workspace, const Ban& request, Change& change);
Result<void> add(Workspace& workspace, const ClearMoves& request, Change& change);
Result<void> add(Workspace& workspace, const cli::Cleanup& request, Change& change);
Result<void> add(Workspace& workspace, const Standby& request, Change& change);
Result<void> add(Workspace& workspace, const NodeMaintenance& request, Change& change);
Result<void> add(Workspace& workspace, const Fence& request, Change& change);
Result<void> add(Workspace& workspace, const ClusterMaintenance& request, Change& change);
Result<void> add(Workspace& workspace, const Drain& request, Change& change);
Result<void> add(Workspace& workspace, const ReloadDirectors& request, Change& change);
Result<void> add(Workspace& workspace, const Delete& request, Change& change);
Result<void> add(Workspace& workspace, const PutObjects& request, Change& change);
Result<void> add(Workspace& workspace, const Undo& request, Change& change);
Result<void> add(Workspace& workspace, const StopFirst& request, Change& change);
Result<void> add(Workspace& workspace, const Restart& request, Change& change);
Result<void> add(Workspace& workspace, const ConfirmOff& request, Change& change);
Result<void> add(Workspace& workspace, const StopWaiting& request, Change& change);
Result<void> add(Workspace& workspace, const ExpectVotes& request, Change& change);
Result<void> add(Workspace& workspace, const StartWithout& request, Change& change);
Result<void> add(Workspace& workspace, const Dismiss& request, Change& change);
Result<void> add(Workspace& workspace, const Reapply& request, Change& change);
Result<void> add(Workspace& workspace, const SetMembers& request, Change& change);
Result<void> add(Workspace& workspace, const SetAttributes& request, Change& change);
Result<void> add(Workspace& workspace, const SetLevels& request, Change& change);

Result<Change> prepare(Workspace& workspace, cib::Document live, const Operation& operation);
// Commits the operations as one change, without a review, and returns it. Its orders are not sent. They are
// prepared again if `live` is no longer the cluster's configuration.
Result<Change> commit_unreviewed(Workspace& workspace, cib::Document live,
                                 std::span<const Operation> operations);

// A resource in a clone or a bundle is placed with that; any other by itself.
pugi::xml_node moved_whole(pugi::xml_node resource);
// The one node on which it runs or is promoted. kInvalidArgument if there is none.
Result<std::string> only_place(const pengine::ClusterStatus& status, const std::string& resource);
std::string ban_id(const std::string& resource, const std::string& node);
// Adds a ban that replaces no other, and returns its id.
std::string add_spare_ban(const std::string& resource, const std::string& node, Configuration configuration);

// A tag stands for the resources in it.
Words without_tags(const Configuration& configuration, const Words& ids);
// The first of the resources that is active in the running cluster.
std::optional<std::string> find_running(Workspace& workspace, const Words& resources);
// An error if there is one, so that it is not deleted; with force, a warning.
Notes check_inactive(Workspace& workspace, const Words& resources, bool force);
// An error while a lost node is not fenced: what a restart stops could not start again.
Result<void> check_restart(const cib::Document& live);
// Why the cluster would neither stop nor start the resource or a part of it; nothing if it manages all.
std::optional<std::string> why_left_alone(const pengine::ClusterStatus& status, const std::string& id);
// "PT1H30M", "P1D", "P1M", "30min", "2h". kParse.
Result<Lifetime> parse_lifetime(std::string_view text);
std::string utc_text(WallTime when);  // "2026-11-20 13:40:00Z"

}  // namespace systole::crm
