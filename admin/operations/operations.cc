#include "admin/operations/operations.h"

#include "admin/changes/dropped.h"
#include "admin/changes/patch.h"
#include "admin/operations/marked.h"
#include "admin/state/running.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/guests.h"

namespace systole::crm {
namespace {

Result<cli::DroppedChange> dropped_change(Workspace& workspace, const std::string& id) {
  const auto changes =
      workspace.session().and_then([](cli::Session* session) { return session->dropped_changes({}); });
  if (!changes) return fail(changes.error());
  const auto found = std::ranges::find(*changes, id, &cli::DroppedChange::id);
  if (found == changes->end()) return fail(Errc::kNotFound, "There is no dropped change {}", id);
  return *found;
}

Result<void> set_by_command(Workspace& workspace, const SetValue& request, Change& change) {
  return set_value(request, local_time(workspace.context().now()), change).transform([&](const auto&) {
    mark_value(request, change.configuration());
  });
}

// In one commit, so that resources do not move from one of the nodes to the next.
Result<void> set_on_nodes(Workspace& workspace, Change& change, const Words& nodes, const char* name,
                          const char* value) {
  for (const auto& node : nodes) {
    const auto done = set_by_command(
        workspace, {.of = SetValue::Of::kNode, .owner = node, .name = name, .value = value}, change);
    if (!done) return fail(done.error());
  }
  return {};
}

}  // namespace

Result<Change> prepare(Workspace& workspace, cib::Document live, const Operation& operation) {
  Change change{WorkingCopy::of(std::move(live))};
  const auto added =
      std::visit([&](const auto& request) { return add(workspace, request, change); }, operation);
  if (!added) return fail(added.error());
  return change;
}

Result<Change> commit_unreviewed(Workspace& workspace, cib::Document live,
                                 std::span<const Operation> operations) {
  constexpr int kAttempts = 50;
  const auto session = workspace.session();
  if (!session) return fail(session.error());
  Change change{WorkingCopy::of(std::move(live))};
  for (int attempt = 1;; ++attempt) {
    Result<void> done;
    for (const Operation& operation : operations)
      if (done)
        done = std::visit([&](const auto& request) { return add(workspace, request, change); }, operation);
    if (done && change.copy.changed()) done = commit_unmerged(**session, change.copy);
    if (done) return change;
    if (done.error().code != Errc::kOld || attempt == kAttempts) return fail(done.error());
    auto newer = (*session)->document();
    if (!newer) return fail(newer.error());
    change = Change{WorkingCopy::of(std::move(*newer))};
  }
}

Words without_tags(const Configuration& configuration, const Words& ids) {
  Words resources;
  for (const auto& id : ids) {
    const auto tag = configuration.find("tag:" + id);
    if (!tag) resources.push_back(id);
    for (const auto ref : tag.children("obj_ref"))
      if (configuration.find_resource(attr(ref, "id"))) resources.emplace_back(attr(ref, "id"));
  }
  return resources;
}

Result<void> add(Workspace& workspace, const SetMeta& request, Change& change) {
  const auto members = request.clear_members ? SetValue::Members::kRemoved : SetValue::Members::kKept;
  for (const auto& id : without_tags(change.configuration(), request.resources)) {
    const auto done = set_by_command(workspace,
                                     {.owner = id,
                                      .element = "meta_attributes",
                                      .name = request.name,
                                      .value = request.value,
                                      .members = members},
                                     change);
    if (!done) return fail(done.error());
  }
  return {};
}

Result<void> add(Workspace&, const cli::Cleanup& request, Change& change) {
  cli::Cleanup what = request;
  const Configuration configuration = change.configuration();
  // A deleted resource keeps its history until it has stopped, which may never happen.
  const auto is_history = [&](pugi::xml_node node) {
    const std::string_view id = node.attribute("id").value();
    return std::string_view(node.name()) == "lrm_resource" &&
           (id == what.resource || cib::without_instance(id) == what.resource);
  };
  if (!what.resource.empty() && !configuration.find_resource(what.resource) &&
      !change.copy.base.section("status").find_node(is_history))
    return fail(Errc::kNotFound, "{}", configuration.missing("resource", what.resource));
  if (!what.node.empty() && !configuration.find_node(what.node))
    return fail(Errc::kNotFound, "{}", configuration.missing("node", what.node));
  if (!what.node.empty()) what.node = object_id(configuration.find_node(what.node));
  change.orders.emplace_back(what);
  return {};
}

Result<void> add(Workspace& workspace, const Standby& request, Change& change) {
  const bool off = request.state == Standby::State::kOff,
             transient = request.state == Standby::State::kUntilReboot;
  for (const auto& node : request.nodes) {
    if (transient) change.orders.emplace_back(TransientAttribute{node, "standby", "on"});
    change.tell(fmt::format("{} node {}", off ? "online" : "standby", node));
  }
  return transient ? Result<void>()
                   : set_on_nodes(workspace, change, request.nodes, "standby", off ? "off" : "on");
}

Result<void> add(Workspace& workspace, const NodeMaintenance& request, Change& change) {
  return set_on_nodes(workspace, change, request.nodes, "maintenance", request.on ? "true" : "false");
}

Result<void> add(Workspace& workspace, const Fence& request, Change& change) {
  const cib::Document& live = change.copy.base;
  const LocalTime now = local_time(workspace.context().now());
  // The daemon applies the same test, and sees the devices that ACLs may hide here.
  if (!workspace.cluster_info().value_or(cli::ClusterInfo()).partial_view)
    if (const auto refusal = pengine::guest_fencing_refusal(pengine::cluster_status(live, now),
                                                            pengine::FencingPaths(live, now), request.node))
      return fail(Errc::kInvalidConfig, "{}", *refusal);
  change.orders.emplace_back(request);
  change.tell(request.node + " was fenced");
  return {};
}

Result<void> add(Workspace& workspace, const ClusterMaintenance& request, Change& change) {
  return set_by_command(
      workspace,
      {.of = SetValue::Of::kCluster, .name = "maintenance-mode", .value = request.on ? "true" : "false"},
      change);
}

Result<void> add(Workspace& workspace, const ConfirmOff& request, Change& change) {
  const auto info = workspace.cluster_info().value_or(cli::ClusterInfo());
  if (const auto* node = info.find(request.node); node != nullptr && node->member)
    return fail(Errc::kInvalidConfig, "{} is a member of the cluster, so it is not off", request.node);
  for (const pengine::NodeStatus& node : node_states(change.copy.base))
    if (node.name == request.node && node.kind != pengine::NodeStatus::Kind::kMember && node.online &&
        !node.unclean)
      return fail(Errc::kInvalidConfig, "{} is connected to the cluster, so it is not off", request.node);
  change.orders.emplace_back(request);
  return {};
}

Result<void> add(Workspace& workspace, const StopWaiting& request, Change& change) {
  const auto info = workspace.cluster_info();
  if (!info || info->quorate || !info->waiting_for_all)
    return fail(Errc::kInvalidConfig, "This partition is not waiting for all nodes");
  if (info->votes < info->threshold)
    return fail(Errc::kInvalidConfig, "This partition has {} of the {} votes that it needs for quorum",
                info->votes, info->threshold);
  change.orders.emplace_back(request);
  return {};
}

Result<void> add(Workspace& workspace, const Dismiss& request, Change& change) {
  return dropped_change(workspace, request.id).transform([&](const cli::DroppedChange& dropped) {
    change.orders.emplace_back(request);
    change.tell(fmt::format("The change by {} is discarded: {}", dropped.author, dropped.summary));
  });
}

Result<void> add(Workspace& workspace, const Reapply& request, Change& change) {
  const auto dropped = dropped_change(workspace, request.id);
  if (!dropped) return fail(dropped.error());
  // The conflicts quote values, of which some may be secret.
  if (!merge_dropped(*dropped, change.copy.mine).empty())
    return fail(Errc::kConflict,
                "This change conflicts with a later one. Make it again by hand, and then dismiss "
                "it; `crm history reapply {}` lists the conflicts",
                request.id);
  change.orders.emplace_back(Dismiss{request.id});
  return {};
}

}  // namespace systole::crm
