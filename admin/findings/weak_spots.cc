#include "admin/findings/weak_spots.h"

#include "admin/edit/configuration.h"
#include "admin/findings/checks/check_results.h"
#include "base/ocf.h"
#include "base/shell_quoted.h"
#include "cib/reading/nodes.h"
#include "cib/reading/roll.h"
#include "cib/rules/resolver.h"
#include "cib/tree/marks.h"
#include "lrmd/secrets/secret.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/prediction/primary_moves.h"
#include "pengine/observed/history.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

// An earlier result stays in the history when the resource is stopped, started or given another role.
bool is_banned(const cib::Document& document, LocalTime now, const std::string& id, const std::string& node) {
  cib::rules::Resolver resolver(document.root(), now);
  const std::string top = top_resource(find_resource(document, id)).attribute("id").value();
  return document.section("constraints").find_child([&](pugi::xml_node location) {
    const std::string_view of = location.attribute("rsc").value();
    return (of == id || of == top) && !location.attribute("role") &&
           resolver.location_score(location, node) == -pengine::kInfinity;
  });
}

std::optional<Finding> agent_finding(const cib::Document& document, pugi::xml_node op,
                                     const std::string& node) {
  const int code = op.attribute("rc-code").as_int();
  const bool forbidden = code == ocf::kInsufficientPrivileges &&
                         op.attribute("op-status").as_int() == pengine::engine::op_status::kNotInstalled;
  if ((code != ocf::kNotInstalled && !forbidden && !op.attribute("degraded").as_bool()) || is_superseded(op))
    return std::nullopt;
  const std::string id = find_resource(document, op.parent().attribute("id").value()).attribute("id").value();
  if (id.empty()) return std::nullopt;
  std::string reason = op.attribute("exit-reason").value();
  if (!reason.empty()) reason.insert(0, ": ");
  // Unlike a missing agent, this one has been installed, so its service may well have been started there.
  if (forbidden)
    return Finding{
        Finding::Grade::kWrong,
        "resource",
        printable(fmt::format("the agent of {} cannot be executed on {}, so a copy there would not be seen{}",
                              id, node, reason)),
        printable(fmt::format("make the agent executable, then: crm resource refresh {} {}", id,
                              shell_quoted(node))),
        Finding::Kind::kMissingAgent,
        id,
        {{Fix::Kind::kRefresh, id, node}}};
  if (code != ocf::kNotInstalled)
    return Finding{
        Finding::Grade::kNote,
        "resource",
        printable(fmt::format("{} is degraded on {}{}", id, node, reason)),
        op.attribute(pengine::engine::kFailedChecks).as_int() > 0
            ? "repair the service before its checks have failed that often; one that passes clears this"
            : "that alone causes no recovery: repair the service, and its next monitor clears this",
        Finding::Kind::kDegraded,
        id};
  return Finding{
      Finding::Grade::kNote,
      "resource",
      printable(fmt::format("{} cannot run on {}, where its agent or software is not installed{}", id, node,
                            reason)),
      printable(fmt::format("install it there, then: crm resource refresh {} {}", id, shell_quoted(node))),
      Finding::Kind::kMissingAgent,
      id,
      {{Fix::Kind::kRefresh, id, node}}};
}

bool has_stashed_secret(const cib::Document& document, LocalTime now, const std::string& id,
                        const std::string& node) {
  return std::ranges::any_of(
      cib::rules::Resolver(document.root(), now).parameters(find_resource(document, id), node),
      [](const auto& parameter) { return parameter.second == lrmd::kSecretReference; });
}

Finding secret_on_remote_finding(const std::string& id, const std::string& node) {
  return {Finding::Grade::kNote,
          "resource",
          printable(fmt::format(
              "{} cannot run on {}, because only members get the parameters that cibsecret hides", id, node)),
          printable(
              fmt::format("ban it there with resource-discovery=never; or unstash its secrets, and then: crm "
                          "resource refresh {} {}",
                          id, shell_quoted(node))),
          Finding::Kind::kUnsupported,
          id};
}

}  // namespace

Findings agent_findings(const cib::Document& document, LocalTime now) {
  Findings findings;
  std::set<std::string> nodes = pengine::living_nodes(document);
  for (const pugi::xml_node state : cib::all_node_states(document))
    if (state.attribute("remote_node").as_bool() && state.attribute("in_ccm").as_bool())
      nodes.insert(state.attribute("uname").value());
  for (const std::string& node : nodes) {
    const pugi::xml_node state = cib::node_state(document, node);
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources")) {
      for (const pugi::xml_node op : history) {
        auto finding = agent_finding(document, op, node);
        if (!finding) continue;
        add_impairment(op, *finding);
        if (finding->kind == Finding::Kind::kMissingAgent && finding->grade == Finding::Grade::kNote &&
            state.attribute("remote_node").as_bool() &&
            has_stashed_secret(document, now, finding->object, node)) {
          finding = secret_on_remote_finding(finding->object, node);
          if (!is_banned(document, now, finding->object, node)) findings.push_back(std::move(*finding));
          break;
        }
        if (finding->kind == Finding::Kind::kMissingAgent)
          finding->cause = printable("its agent is missing on " + node);
        if (finding->kind != Finding::Kind::kMissingAgent || finding->grade == Finding::Grade::kWrong ||
            !is_banned(document, now, finding->object, node))
          findings.push_back(std::move(*finding));
        break;
      }
    }
  }
  return findings;
}

Findings intervention_findings(const cib::Document& document, const pengine::ClusterStatus& status) {
  using enum Finding::Kind;
  Findings findings;
  const auto note = [&](Finding::Kind kind, const char* area, const std::string& object,
                        const std::string& text, const std::string& remedy, const Fix& fix) {
    findings.push_back(
        {Finding::Grade::kNote, area, printable(object + text), printable(remedy), kind, object, {fix}});
  };
  if (status.properties.maintenance)
    note(kUnmanaged, "resource", "",
         "the cluster is in maintenance mode: nothing is started, stopped or recovered",
         "crm maintenance off", {Fix::Kind::kEndMaintenance});
  if (status.properties.stop_all) {
    note(kNotRunning, "resource", "", "stop-all-resources is set: no resource may run",
         "crm configure property stop-all-resources=false", {Fix::Kind::kAllowResources});
    if (status.instances > status.disabled) findings.back().grade = Finding::Grade::kWrong;
  }
  std::set<std::string> in_maintenance;
  const auto rolling = cib::roll::read(document);
  for (const pengine::NodeStatus& node : status.nodes) {
    if (node.standby_on_fail)
      note(kStandby, "failover", node.name, " is in standby after a failure",
           "repair the resource, then: crm resource cleanup", {Fix::Kind::kCleanup});
    else if (node.standby && rolling && rolling->holds_standby && rolling->node() == node.name)
      findings.push_back({Finding::Grade::kNote, "failover",
                          printable(node.name + " is in standby for the roll"), "crm cluster roll --status",
                          kStandby, node.name});
    else if (node.standby && !node.pending)
      note(kStandby, "failover", node.name, " is in standby, and takes over nothing",
           "crm node online " + shell_quoted(node.name), {Fix::Kind::kOnline, "", node.name});
    if (!node.maintenance || status.properties.maintenance) continue;
    in_maintenance.insert(node.name);
    note(kUnmanaged, "failover", node.name, " is in maintenance: its resources are not recovered",
         "crm node ready " + shell_quoted(node.name), {Fix::Kind::kEndMaintenance, "", node.name});
  }
  const std::function<void(const pengine::ResourceStatus&)> look_at =
      [&](const pengine::ResourceStatus& resource) {
        const std::string id = cib::configured_id(resource.id);
        if (!resource.left_alone)
          std::ranges::for_each(resource.children, look_at);
        else if (!resource.orphaned && !has_finding(findings, kUnmanaged, id) &&
                 std::ranges::find_first_of(resource.nodes, in_maintenance) == resource.nodes.end())
          note(kUnmanaged, "resource", id, " is not managed, so it is not recovered",
               resource.maintenance ? "crm maintenance off " + id : "crm resource manage " + id,
               {resource.maintenance ? Fix::Kind::kEndMaintenance : Fix::Kind::kManage, id});
      };
  if (!status.properties.maintenance) std::ranges::for_each(status.resources, look_at);
  // The DC ends a marked move in time. The exception is a DC of release 0.4.0, before the first promotion.
  const auto may_promote = [](pugi::xml_node move) {
    return !cib::tree::has_mark(move, cib::tree::Mark::kPromoted);
  };
  for (const pengine::PrimaryMove& move : pengine::primary_moves(document, status.now, may_promote)) {
    const pengine::DrawnPrimary* lacking = move.without_replica();
    if ((lacking == nullptr && cib::tree::has_mark(move.constraint)) ||
        cib::rules::Resolver(document.root(), status.now).location_score(move.constraint, move.node) <= 0)
      continue;
    const std::string id = move.constraint.attribute("rsc").value();
    note(kMoveConstraint, "config", move.constraint.attribute("id").value(),
         lacking != nullptr
             ? fmt::format(
                   " draws the primary of {} to {}, where no replica works: one that starts there can be "
                   "promoted without its data",
                   lacking->resource, move.node)
             : fmt::format(
                   " draws the primary of {} to {} until it is cleared: the replica there can be promoted "
                   "after it has lost its data",
                   move.drawn.front().resource, move.node),
         "crm resource clear " + shell_quoted(id), {Fix::Kind::kClearMove, id});
    if (lacking != nullptr) findings.back().grade = Finding::Grade::kWrong;
  }
  for (const pugi::xml_node location : document.section("constraints").children("rsc_location")) {
    const std::string id = location.attribute("rsc").value();
    if (crm::is_move_constraint(location) && !location.child("rule").child("date_expression") &&
        !has_finding(findings, kMoveConstraint, location.attribute("id").value()))
      note(kMoveConstraint, "config", location.attribute("id").value(),
           " is left from a move or a ban, and still decides where " + id + " runs",
           "crm resource clear " + shell_quoted(id), {Fix::Kind::kClearMove, id});
  }
  return findings;
}

}  // namespace systole::cli
