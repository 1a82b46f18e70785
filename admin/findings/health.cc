#include "admin/findings/health.h"

#include <unistd.h>
#include <algorithm>
#include <array>
#include <set>

#include "admin/findings/causes/causes.h"
#include "admin/findings/checklist.h"
#include "admin/findings/checks/check_mistakes.h"
#include "admin/findings/checks/check_results.h"
#include "admin/findings/config/alert_silences.h"
#include "admin/findings/config/configuration.h"
#include "admin/findings/config/idle_constraints.h"
#include "admin/findings/config/options.h"
#include "admin/findings/config/sbd_disks.h"
#include "admin/findings/dropped_changes.h"
#include "admin/findings/failed_resources.h"
#include "admin/findings/fence_devices.h"
#include "admin/findings/fence_events.h"
#include "admin/findings/holdups.h"
#include "admin/findings/host/corosync_unit.h"
#include "admin/findings/host/daemon_unit.h"
#include "admin/findings/host/lock_manager.h"
#include "admin/findings/host/missing_secrets.h"
#include "admin/findings/host/remote_keys.h"
#include "admin/findings/host/sbd_disk.h"
#include "admin/findings/host/shared_findings.h"
#include "admin/findings/host/sick_nodes.h"
#include "admin/findings/host/stray_programs.h"
#include "admin/findings/host/this_host.h"
#include "admin/findings/membership.h"
#include "admin/findings/node_identity.h"
#include "admin/findings/outage.h"
#include "admin/findings/planned_work.h"
#include "admin/findings/ports/neighbour.h"
#include "admin/findings/ports/ports.h"
#include "admin/findings/ports/vrrp_network.h"
#include "admin/findings/remote_calls.h"
#include "admin/findings/routing/routed_addresses.h"
#include "admin/findings/services.h"
#include "admin/findings/standby/standbys.h"
#include "admin/findings/vrrp/faults.h"
#include "admin/findings/vrrp/outdated_import.h"
#include "admin/findings/weak_spots.h"
#include "admin/session/fence_requests.h"
#include "admin/session/host.h"
#include "admin/session/notices.h"
#include "admin/state/figures.h"
#include "admin/state/votes.h"
#include "base/mutation.h"
#include "cib/rules/properties.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

class Checks : Checklist {
 public:
  explicit Checks(const HealthInput& input) : in_(input), info_(input.info) {}

  std::vector<Finding> run() {
    // Advice on quorum or fencing would make a twin act against the cluster.
    if (auto twin = own_twin_finding(info_)) return {std::move(*twin)};
    findings_ = membership_findings(in_);
    if (in_.of_host) append(findings_, disk_findings(in_));
    if (in_.of_host) append(findings_, file_findings(in_));
    if (in_.of_cluster && in_.status != nullptr)
      check_cib(*in_.status);
    else if (in_.of_cluster && in_.document != nullptr)
      check_cib(pengine::cluster_status(*in_.document, local_time(in_.now)));
    if (in_.document != nullptr) append(findings_, planned_work_findings(*in_.document, in_.now));
    append(findings_, dropped_change_findings(in_.dropped));
    append(findings_, notice_findings(in_.notices, info_.partial_view ? nullptr : in_.document));
    begin("daemon");
    for (const ClusterInfo::Warning& warning : info_.warnings)
      wrong({kDaemonWarning, warning.object}, printable(warning.text),
            "correct the cause on this node; the next success clears this");
    add_outages();
    trace_causes(findings_, in_.fencing);
    return std::move(findings_);
  }

 private:
  void check_cib(const pengine::ClusterStatus& status);
  void check_services(const pengine::ClusterStatus& status);
  void check_fencing(const pengine::ClusterStatus& status);
  void add_outages();

  const HealthInput& in_;
  const ClusterInfo& info_;
  std::map<std::string, std::string> unpromised_;  // By node: why a recovery from its loss is not expected.
};

void Checks::check_cib(const pengine::ClusterStatus& status) {
  const cib::Document& document = *in_.document;
  append(findings_, sick_node_findings(status));
  // Free space is no reason to call a disk good that takes no writes.
  if (has_sick_disk(status, info_.local_node))
    std::erase_if(findings_,
                  [](const Finding& each) { return each.area == "disk" && each.grade == Grade::kGood; });
  if (info_.partial_view) {
    findings_.push_back({Grade::kNote, "access",
                         "your ACLs hide part of the cluster, so it was not checked whether all nodes can be "
                         "fenced and all resources run",
                         "run this as a user who may read the whole CIB", Finding::Kind::kHidden});
    if (!status.properties.fencing)
      check_fencing(status);
    else
      append(findings_, history_findings(in_.fencing, info_, status.nodes));
    append(findings_, failed_resource_findings(view_cluster(document, in_.now), info_));
    append(findings_, holdup_findings(document));
    return append(findings_, option_findings(document));
  }
  check_fencing(status);
  append(findings_, vrrp_fault_findings(document, status));
  check_services(status);
  append(findings_, outdated_import_findings(document));
  append(findings_, agent_findings(document, local_time(in_.now)));
  for (Finding& each : standby_findings(document, local_time(in_.now), info_))
    if (each.grade == Grade::kWrong || each.kind != kNotReady ||
        !has_finding(findings_, kMissingAgent, each.object))
      findings_.push_back(std::move(each));
  append(findings_, server_copy_findings(document, local_time(in_.now), info_.memory));
  append(findings_, check_result_findings(document, status, local_time(in_.now)));
  append(findings_, unmonitored_findings(status));
  append(findings_, intervention_findings(document, status));
  append(findings_, holdup_findings(document));
  append(findings_, option_findings(document));
  append(findings_, crm::check_mistake_findings(document, local_time(in_.now)));
  append(findings_, missing_colocation_findings(document, local_time(in_.now)));
  append(findings_, lone_real_server_findings(document));
  append(findings_, redis_clone_findings(document));
  append(findings_, routed_address_findings(document, status));
  append(findings_, bad_silence_findings(document, local_time(in_.now)));
  append(findings_, silenced_alert_findings(document, local_time(in_.now)));
  append(findings_, refusal_findings(document, in_.now));
  append(findings_, lacking_rights_findings(document, local_time(in_.now)));
  append(findings_, idle_constraint_findings(document, local_time(in_.now)));
}

void Checks::check_services(const pengine::ClusterStatus& status) {
  const cib::Document& document = *in_.document;
  const LocalTime now = local_time(in_.now);
  append(findings_, stop_failure_findings(document, now));
  for (Finding& each : status.blocked > 0 ? blocked_findings(status) : Findings())
    if (!has_finding(findings_, kBlocked, each.object)) findings_.push_back(std::move(each));
  if (!status.failures.empty())
    append(findings_, kept_off_findings(document, view_cluster(document, in_.now), now));
  if (mutation("old-failure-is-outage"))
    for (const OperationView& failure : view_cluster(document, in_.now).failures)
      findings_.push_back({Grade::kWrong, "resource", "it has failed", "", kNotRunning, failure.resource});
  // Before there is a DC, the status section does not say who is here.
  if (info_.dc.empty() || std::ranges::none_of(status.nodes, &pengine::NodeStatus::online)) return;
  const auto ahead = info_.clock_ahead_ms.find(info_.dc);  // The history is stamped by the DC's clock.
  const WallTime at_dc = in_.now + Milliseconds(ahead == info_.clock_ahead_ms.end() ? 0 : ahead->second);
  for (Finding& each : service_findings(document, status, local_time(at_dc), in_.fencing, info_.memory))
    if (each.kind != kNotRunning || status.blocked == 0 || !has_finding(findings_, kBlocked, each.object))
      findings_.push_back(std::move(each));
}

void Checks::check_fencing(const pengine::ClusterStatus& status) {
  begin("fencing");
  const LocalTime now = local_time(in_.now);
  const pengine::FencingPaths paths(*in_.document, now, info_.memory);
  const std::vector<std::string>& devices = paths.devices();
  if (!status.properties.fencing)
    wrong({kFencingDisabled}, "it is disabled (stonith-enabled=false): a lost node's resources may run twice",
          std::string(devices.empty() ? "configure a device, then: " : "") +
              "crm configure property stonith-enabled=true",
          {{devices.empty() ? Fix::Kind::kAddDevice : Fix::Kind::kEnableFencing}});
  else if (!status.properties.can_fence)
    wrong({kNoFencingDevice}, "it is enabled, but there is no device: resources are not started",
          "configure one: crm ra list stonith; crm configure primitive ... stonith:...",
          {{Fix::Kind::kAddDevice}});
  else
    for (Findings& found : std::array{
             unfenceable_node_findings(*in_.document, now), device_failure_findings(paths, *in_.document),
             shared_machine_findings(paths), several_feed_findings(paths), unchecked_device_findings(paths)})
      for (Finding& each : found) add(std::move(each));
  std::vector<std::string> members;
  for (const ClusterInfo::Node& node : info_.nodes)
    if (node.member) members.push_back(node.name);
  for (Finding& each : sbd_disk_findings(*in_.document, now, members)) findings_.push_back(std::move(each));
  const pengine::Present present = present_of(info_);
  const bool votes_differ = !present.without_two_node.empty() || !present.without_device.empty();
  for (const std::string& node : members) {
    std::set<std::string> others(members.begin(), members.end());
    others.erase(node);
    if (votes_differ && status.properties.no_quorum_policy != "ignore" &&
        !pengine::has_quorum(*in_.document, others, present))
      unpromised_[node] = "the remaining members would have no quorum";
    else if (!paths.expected_failure(node).empty())
      unpromised_[node] = "it needs a fencing that is expected to fail";
  }
  for (const pengine::NodeStatus& node : status.nodes) {
    const ClusterInfo::Node* known = info_.find(node.name);
    if (!status.properties.fencing || !node.unclean || info_.dc.empty() ||
        (known != nullptr && known->member))
      continue;
    add(node.kind == pengine::NodeStatus::Kind::kGuest ? unclean_guest_finding(node)
                                                       : unclean_finding(node.name, in_.fencing, info_));
  }
  for (Finding& event : history_findings(in_.fencing, info_, status.nodes)) {
    if (event.kind == kFencingFailed)
      for (const std::string& device : paths.devices_for(event.object))
        event.fixes.push_back({Fix::Kind::kEdit, device});
    add(std::move(event));
  }
  good(devices.empty() && info_.nodes.size() > 1
           ? "by watchdog"
           : fmt::format("{} device{} without a recorded failure; crm fencing check tests devices",
                         devices.size(), devices.size() == 1 ? "" : "s"));
  // Corosync does not report silent members, so there is no early power query over it.
  if (status.properties.fencing && !info_.engine &&
      cib::ClusterProperties(in_.document->root(), now).flag("stonith-early-query"))
    append(findings_, early_query_findings(paths));
}

// The daemon's forecast takes every device to work and every member to count votes alike, but it knows what
// the devices have listed.
void Checks::add_outages() {
  for (Finding each : in_.outages) {
    if (has_finding(findings_, kUnfenceable, each.object)) continue;
    if (const auto why = unpromised_.find(each.object);
        each.grade == Grade::kGood && why != unpromised_.end()) {
      each.grade = Grade::kNote;
      each.text =
          fmt::format("if {} is lost, no recovery is promised: {}", printable(each.object), why->second);
      each.remedy = "see the entries on quorum and fencing";
    }
    findings_.push_back(std::move(each));
  }
}

// A drill that cuts a node off makes it leave the ring, which is no sign of bad links. The ring forgets one
// departure in a minute. The fencing history explains the departures of a drill that fences.
void forget_drilled_cuts(Session& session, WallTime now, ClusterInfo& info) {
  for (ClusterInfo::Peer& peer : info.peers) {
    const ClusterInfo::Node* node = info.find(peer.id);
    if (peer.flaps == 0 || peer.quarantine_ms > 0 || node == nullptr || !node->member) continue;
    ipc::AvailabilityRequest request;
    request.set_since_ms(to_ms((now - Seconds(60) * (peer.flaps + 1)).time_since_epoch()));
    request.set_most_events(1);
    const ipc::Availability record = crm::read_availability(session, request).value_or(ipc::Availability());
    for (const auto& event : record.cluster_events())
      if (event.kind() == ipc::Availability::ClusterEvent::NODE_LOST && event.node() == node->name &&
          event.drill() == "cut" && peer.flaps > 0)
        --peer.flaps;
  }
}

void read_host(const Paths& paths, Session& session, HealthInput& input) {
  if (const auto space = disk_space(paths.state))
    input.disk = {paths.state, space->free, space->size, space->file_system};
  for (const std::string& path : {paths.run, paths.cib, paths.log.empty() ? "/var/log" : paths.log})
    if (const auto space = disk_space(path))
      input.other_disks.push_back({path, space->free, space->size, space->file_system});
  if (auto files = session.check_files()) input.files = std::move(*files);
}

// What this host's other programs and its network say.
void probe_host(Session& session, const HealthInput& input, Findings& findings) {
  Findings found = input.info.engine ? corosync_unit_findings() : Findings();
  if (const auto unit = read_daemon_unit()) append(found, daemon_unit_findings(*unit, findings));
  if (const auto locks = read_lock_manager()) append(found, lock_manager_findings(*locks, input.info));
  append(found, sbd_findings(*input.document));
  append(found, port_findings(session, input.info));
  append(found,
         vrrp_network_findings(*input.document, local_time(input.now), input.info,
                               {host_networks(), neighbour_answers, [&] { return session.document(); }}));
  for (Finding& each : found) each.own_scope = Finding::Scope::kHost;
  append(findings, found);
}

}  // namespace

std::vector<Finding> check_health(const HealthInput& input) { return Checks(input).run(); }

Findings gather_health(const Context& context, Session& session, ClusterInfo info,
                       const cib::Document& document, HealthChecks checks) {
  HealthInput input{.info = std::move(info),
                    .document = &document,
                    .now = context.now(),
                    .of_cluster = checks.cluster,
                    .of_host = checks.host};
  forget_drilled_cuts(session, input.now, input.info);
  const pengine::ClusterStatus status = pengine::cluster_status(document, local_time(input.now));
  input.status = &status;
  if (auto events = session.fence_history()) input.fencing = std::move(*events);
  if (!has_sick_disk(status, input.info.local_node))
    if (auto versions = session.history(1); versions && !versions->empty())
      input.last_change = versions->front();
  input.clock_synchronised = clock_synchronised();
  if (checks.host) read_host(context.paths, session, input);
  if (checks.cluster) {
    if (auto dropped = session.dropped_changes({})) input.dropped = std::move(*dropped);
    if (auto notices = read_notices(session)) input.notices = std::move(*notices);
    input.outages = forecast_fencing(session).transform(outage_findings).value_or(Findings());
  }
  auto findings = check_health(input);
  if (checks.cluster && checks.most_work > 0 && !input.info.partial_view && !input.info.dc.empty())
    append(findings,
           survival_findings(document, local_time(input.now), present_of(input.info), checks.most_work));
  const bool with_secrets = checks.host && checks.secrets;
  if (with_secrets) append(findings, secret_findings(session, document));
  if (with_secrets) append(findings, remote_key_findings(session, status));
  append(findings, lock_policy_findings(document));
  if (checks.host) probe_host(session, input, findings);
  if (checks.host && !input.info.partial_view)
    append(findings, stray_program_findings(context, session, status));
  Findings shared = checks.shared ? read_shared_findings(session, input.info) : Findings();
  // Root has just seen for itself what the daemon found earlier.
  if (checks.host && ::geteuid() == 0)
    std::erase_if(shared, [&](const Finding& each) {
      const bool unchecked = each.kind == Finding::Kind::kHostUnchecked;
      return unchecked ? each.object == input.info.local_node
                       : each.node.empty() || each.node == input.info.local_node;
    });
  join_shared_findings(findings, std::move(shared), input.info.local_node);
  return findings;
}

}  // namespace systole::cli
