// Status as a tree: the two XML forms of Pacemaker 2.1, and JSON with the same names.
#include <ranges>

#include "base/ocf.h"
#include "base/text.h"
#include "cib/rules/properties.h"
#include "pengine/analysis/holdups.h"
#include "report/format/output.h"
#include "report/status/cluster_info.h"
#include "report/status/fencing_words.h"
#include "report/status/replication_words.h"
#include "report/status/resource_tree.h"
#include "report/status/restart_words.h"
#include "report/status/server_copies.h"
#include "report/status/status_words.h"
#include "report/status/vrrp_words.h"

namespace systole::cli {
namespace {

using pugi::xml_node;

class Tree {
 public:
  explicit Tree(const StatusData& data)
      : data_(data), o_(*data.options), view_(data.view), document_(*data.input->document) {}

  std::string render() {
    const bool legacy = o_.format == StatusFormat::kLegacyXml;
    root_ = add(tree_, legacy ? "crm_mon" : "pacemaker-result");
    if (legacy) {
      set(root_, "version", kPacemakerVersion);
    } else {
      set(root_, "api-version", "2.25");
      set(root_, "request", o_.request.empty() ? "crm_mon" : o_.request);
    }
    if (data_.input->info && (o_.header || !o_.chosen)) daemon();
    if (o_.header) summary();
    if (o_.nodes) nodes();
    if (o_.resources) resources();
    if (o_.resources) replication();
    if (o_.resources) vrrp();
    if (has(o_.attributes)) attributes();
    if (has(o_.operations || o_.failcounts)) history(has(o_.operations));
    if (o_.failures) failures();
    fencing();
    if (has(o_.tickets)) tickets();
    if (has(o_.bans)) bans();
    if (!legacy) status();
    return o_.format == StatusFormat::kJson ? json_text(root_) : xml_text(root_);
  }

  // The part that crm_simulate shows too.
  void state_into(xml_node parent) {
    root_ = parent;
    nodes();
    resources();
    if (o_.attributes) attributes();
    if (o_.failcounts) history(false);
    if (o_.failures) failures();
  }

  void resource_into(xml_node parent, const ResourceStatus& r) { resource(parent, r); }

 private:
  // pcs validates the XML against Pacemaker's schema, which has no place for them.
  bool names_releases() const { return o_.format == StatusFormat::kJson; }
  bool has(bool section) const { return section || !o_.chosen; }

  void daemon() {
    xml_node n = add(root_, "pacemakerd");
    set(n, "sys_from", "systoled");
    set(n, "state", "running");
    set(n, "last_updated", iso_text(epoch_seconds(data_.input->now)));
    if (!names_releases()) return;
    set(n, "release", data_.input->info->release);
    set(n, "older_than_package", !data_.releases.outdated_daemon.empty());
  }

  void summary() {
    xml_node s = add(root_, "summary");
    if (o_.stack) set(add(s, "stack"), "type", view_.stack);
    if (o_.dc) current_dc(s);
    if (o_.times) times(s);
    if (o_.counts) counts(s);
    if (has(o_.options)) options(add(s, "cluster_options"));
  }

  void current_dc(xml_node s) {
    xml_node dc = add(s, "current_dc");
    set(dc, "present", !view_.dc.empty());
    if (!view_.dc.empty()) {
      set(dc, "version", view_.dc_version);
      set(dc, "name", view_.dc);
      set(dc, "id", view_.dc_id);
      set(dc, "with_quorum", view_.quorate);
      set(dc, "mixed_version", view_.mixed);
    }
  }

  void times(xml_node s) {
    set(add(s, "last_update"), "time", ctime_text(epoch_seconds(data_.input->now)));
    xml_node change = add(s, "last_change");
    const xml_node cib = document_.root();
    set(change, "time", cib.attribute("cib-last-written").value());
    set(change, "user", cib.attribute("update-user").value());
    set(change, "client", cib.attribute("update-client").value());
    set(change, "origin", cib.attribute("update-origin").value());
  }

  void counts(xml_node s) {
    set(add(s, "nodes_configured"), "number", view_.node_count);
    xml_node resources = add(s, "resources_configured");
    set(resources, "number", view_.status.instances);
    set(resources, "disabled", view_.status.disabled);
    set(resources, "blocked", view_.status.blocked);
  }

  void options(xml_node n) {
    const cib::ClusterProperties properties(document_.root(), view_.status.now);
    set(n, "stonith-enabled", view_.status.properties.fencing);
    set(n, "symmetric-cluster", view_.status.properties.symmetric);
    set(n, "no-quorum-policy", view_.status.properties.no_quorum_policy);
    set(n, "maintenance-mode", view_.status.properties.maintenance);
    set(n, "stop-all-resources", view_.status.properties.stop_all);
    set(n, "stonith-timeout-ms", properties.duration("stonith-timeout").count());
    set(n, "priority-fencing-delay-ms", properties.duration("priority-fencing-delay").count());
  }

  void nodes() {
    xml_node list = add(root_, "nodes");
    for (const NodeStatus& node : view_.status.nodes) {
      xml_node n = add(list, "node");
      set(n, "name", node.name);
      set(n, "id", node.id);
      set(n, "online", node.online);
      set(n, "standby", node.standby);
      set(n, "standby_onfail", node.standby_on_fail);
      set(n, "maintenance", node.maintenance);
      set(n, "pending", node.pending);
      set(n, "unclean", node.unclean);
      set(n, "health", node.health_text.empty() ? "green" : lower_case(node.health_text));
      if (node.sickness && o_.format == StatusFormat::kJson) set(n, "sick", node.sickness.cause());
      // What a node does not say is from before nodes said it.
      if (node.kind == NodeStatus::Kind::kMember && node.online)
        set(n, "feature_set", node.feature_set.empty() ? "<3.15.1" : node.feature_set);
      if (const std::string release = data_.releases.of(node.name); names_releases() && !release.empty())
        set(n, "release", release);
      set(n, "shutdown", node.shutdown);
      set(n, "expected_up", node.expected_up);
      set(n, "is_dc", node.is_dc);
      set(n, "resources_running", node.resources_running);
      set(n, "type", node.kind == NodeStatus::Kind::kMember ? "member" : "remote");
      if (!node.container.empty()) set(n, "id_as_resource", node.container);
      if (!o_.by_node) continue;
      for (const ResourceStatus& r : view_.status.resources) {
        for (const ResourceStatus* p : r.primitives()) {
          if (std::find(p->nodes.begin(), p->nodes.end(), node.name) != p->nodes.end()) primitive(n, *p);
        }
      }
    }
  }

  void resources() {
    xml_node list = add(root_, "resources");
    for (const ResourceStatus& r : view_.status.resources) {
      const bool gone = r.orphaned && !r.active() && r.pending.empty();
      if (!gone) resource(list, r);
    }
    for (const ResourceStatus& r : view_.status.connections) resource(list, r);
  }

  // Pacemaker's schema has no place for this either.
  void replication() {
    if (o_.format != StatusFormat::kJson) return;
    for (const pengine::ReplicatedDatabase& database : shown_databases(data_))
      add_replication(root_, database);
    for (const auto& database : shown_server_copies(data_)) add_server_replication(root_, database);
  }
  void vrrp() {
    if (o_.format != StatusFormat::kJson) return;
    for (const pengine::VrrpCondition& each : shown_vrrp_conditions(data_)) add_vrrp_condition(root_, each);
  }

  void resource(xml_node parent, const ResourceStatus& r) {
    if (r.kind == ResourceStatus::Kind::kPrimitive) return primitive(parent, r);
    if (r.kind == ResourceStatus::Kind::kGroup) return group(parent, r, r.id);
    if (r.kind == ResourceStatus::Kind::kClone) return clone(parent, r);
    bundle(parent, r);
  }

  void primitive(xml_node parent, const ResourceStatus& r) {
    xml_node n = add(parent, "resource");
    set(n, "id", r.name());
    set(n, "resource_agent", r.agent);
    set(n, "role", r.role_text());
    if (!r.target_role.empty()) set(n, "target_role", r.target_role);
    set(n, "active", r.alive);
    set(n, "orphaned", r.orphaned);
    set(n, "blocked", r.blocked);
    set(n, "managed", r.managed);
    set(n, "failed", r.failed);
    set(n, "failure_ignored", r.failure_ignored);
    set(n, "nodes_running_on", static_cast<int>(r.nodes.size()));
    if (r.pending == "Monitoring") set(n, "pending", r.pending);
    if (!r.locked_to.empty()) set(n, "locked_to", r.locked_to);
    set_verdict(n, r.verdict());
    for (const auto& [name, verdict] : std::views::zip(r.nodes, r.verdicts)) {
      const NodeStatus* where = view_.node(name);
      xml_node on = add(n, "node");
      set(on, "name", name);
      set(on, "id", where != nullptr ? where->id : name);
      set(on, "cached", where != nullptr && where->online);
      set_verdict(on, verdict);
    }
  }

  // Pacemaker's schema has no place for it.
  void set_verdict(xml_node element, pengine::InstanceVerdict verdict) const {
    if (o_.format != StatusFormat::kJson) return;
    set(element, "state", pengine::condition_name(verdict.condition));
    set(element, "is_primary", verdict.primary);
  }

  void group(xml_node parent, const ResourceStatus& r, const std::string& id) {
    xml_node n = add(parent, "group");
    set(n, "id", id);
    set(n, "number_resources", static_cast<int>(r.children.size()));
    set(n, "managed", r.managed);
    set(n, "disabled", r.disabled);
    for (const ResourceStatus& member : r.children) resource(n, member);
  }

  void clone(xml_node parent, const ResourceStatus& r) {
    xml_node n = add(parent, "clone");
    set(n, "id", r.id);
    set(n, "multi_state", r.promotable);
    set(n, "unique", r.unique);
    set(n, "managed", r.managed);
    set(n, "disabled", r.disabled);
    set(n, "failed", r.failed);  // Its instances say so of themselves.
    set(n, "failure_ignored", r.failure_ignored);
    const std::string& target =
        r.target_role.empty() && !r.children.empty() ? r.children.front().target_role : r.target_role;
    if (!target.empty()) set(n, "target_role", target);
    for (const ResourceStatus& instance : r.children) resource(n, instance);
  }

  void bundle(xml_node parent, const ResourceStatus& r) {
    xml_node n = add(parent, "bundle");
    set(n, "id", r.id);
    set(n, "type", r.bundle_type);
    set(n, "image", r.image);
    set(n, "unique", r.unique);
    set(n, "managed", r.managed);
    set(n, "failed", false);
    int number = 0;
    for (const ResourceStatus& replica : r.children) {
      xml_node m = add(n, "replica");
      set(m, "id", number++);
      for (const ResourceStatus& part : replica.children) resource(m, part);
    }
  }

  void attributes() {
    xml_node list;
    for (const NodeStatus& node : view_.status.nodes) {
      const auto all = shown_attributes(node);
      if (all.empty() || !node.online) continue;
      if (!list) list = add(root_, "node_attributes");
      xml_node n = add(list, "node");
      set(n, "name", node.name);
      for (const AttributeValue& a : all) {
        xml_node m = add(n, "attribute");
        set(m, "name", a.name);
        set(m, "value", a.value);
        if (const auto expected = expected_ping(view_, document_, a)) set(m, "expected", *expected);
      }
    }
  }

  void history(bool operations) {
    const auto online = [](const NodeStatus& n) { return n.online; };
    if (std::none_of(view_.status.nodes.begin(), view_.status.nodes.end(), online)) return;
    xml_node list = add(root_, "node_history"), node;
    for (const HistoryView& h : view_.history) {
      if (!operations && h.fail_count == 0) continue;
      if (!node || h.node != node.attribute("name").value()) {
        node = add(list, "node");
        set(node, "name", h.node);
      }
      xml_node n = add(node, "resource_history");
      set(n, "id", h.resource);
      set(n, "orphan", h.orphan);
      set(n, "migration-threshold", h.migration_threshold);
      if (h.fail_count > 0) set(n, "fail-count", h.fail_count);
      if (h.last_failure > 0) set(n, "last-failure", ctime_text(h.last_failure));
      if (!operations) continue;
      for (const OperationView& op : h.operations) operation(n, op);
    }
  }

  static void operation(xml_node parent, const OperationView& op) {
    xml_node n = add(parent, "operation_history");
    set(n, "call", op.call);
    set(n, "task", op.task);
    set(n, "rc", op.rc);
    set(n, "rc_text", ocf_text(op.rc));
    if (op.interval_ms > 0) set(n, "interval", fmt::format("{}ms", op.interval_ms));
    if (op.last_change > 0) set(n, "last-rc-change", ctime_text(op.last_change));
    set(n, "exec-time", fmt::format("{}ms", op.exec_ms));
    set(n, "queue-time", fmt::format("{}ms", op.queue_ms));
  }

  void failures() {
    if (view_.failures.empty()) return;
    xml_node list = add(root_, "failures");
    for (const OperationView& f : view_.failures) {
      xml_node n = add(list, "failure");
      set(n, f.has_key ? "op_key" : "id", f.has_key ? f.key : f.entry);
      set(n, "node", f.node);
      set(n, "exitstatus", ocf_text(f.rc));
      set(n, "exitreason", f.has_reason ? f.exit_reason : "none");
      set(n, "exitcode", f.rc);
      set(n, "call", f.call);
      set(n, "status", f.status);
      if (f.last_change <= 0) continue;
      set(n, "last-rc-change", iso_text(f.last_change));
      set(n, "queued", f.queue_ms);
      set(n, "exec", f.exec_ms);
      set(n, "interval", f.interval_ms);
      set(n, "task", f.task);
    }
  }

  void fencing() {
    const bool of_file = !data_.input->info && data_.fencing.empty();
    if (o_.fence_history == 0 || (of_file && o_.format != StatusFormat::kJson)) return;
    xml_node list = add(root_, "fence_history");
    set(list, "status", 0);
    for (const FenceEvent& e : data_.fencing) {
      xml_node n = add(list, "fence_event");
      set(n, "action", e.action);
      set(n, "target", e.target);
      set(n, "client", "systoled");
      set(n, "origin", e.origin);
      set(n, "status", event_status(e));
      if (!e.executed_by.empty()) set(n, "delegate", e.executed_by);
      if (e.completed != 0) set(n, "completed", iso_text(e.completed));
      if (const std::string remark = event_remark(e); !remark.empty()) set(n, "exit-reason", remark);
      if (e.pending() && o_.format == StatusFormat::kJson) set_wait(n, e);
    }
  }

  void tickets() {
    xml_node list = add(root_, "tickets");
    for (const xml_node t : document_.section("status").child("tickets").children("ticket_state")) {
      xml_node n = add(list, "ticket");
      set(n, "id", t.attribute("id").value());
      set(n, "status", is_true(t.attribute("granted").value()) ? "granted" : "revoked");
      set(n, "standby", is_true(t.attribute("standby").value()));
      if (t.attribute("last-granted"))
        set(n, "last-granted", ctime_text(t.attribute("last-granted").as_llong()));
    }
  }

  void bans() {
    xml_node list = add(root_, "bans");
    for (const Ban& b : bans_of(data_)) {
      xml_node n = add(list, "ban");
      set(n, "id", b.id);
      set(n, "resource", b.resource);
      set(n, "node", b.node);
      set(n, "weight", b.weight);
      set(n, "promoted-only", b.promoted_only);
      set(n, "master_only", b.promoted_only);
    }
  }

  void status() {
    xml_node n = add(root_, "status");
    set(n, "code", 0);
    set(n, "message", "OK");
    // Pacemaker's schema has no other place for them.
    const pengine::HoldupReport report = pengine::read_holdups(document_);
    std::vector<RestartProgress> halted = restart_progress(document_);
    std::erase_if(halted, [](const RestartProgress& each) { return !each.has_halted(); });
    if (report.holdups.empty() && halted.empty()) return;
    xml_node errors = add(n, "errors");
    for (const RestartProgress& each : halted) set_text(add(errors, "error"), each.text + ". " + each.remedy);
    for (const pengine::Holdup& holdup : report.holdups)
      set_text(add(errors, "error"),
               pengine::holdup_cause(holdup) + ". " + pengine::holdup_remedy(holdup, report));
  }

  const StatusData& data_;
  const StatusOptions& o_;
  const ClusterView& view_;
  const cib::Document& document_;
  pugi::xml_document tree_;
  xml_node root_;
};

}  // namespace

std::string status_tree(const StatusData& data) { return Tree(data).render(); }

void add_resource(xml_node parent, const StatusData& data, const ResourceStatus& resource) {
  Tree(data).resource_into(parent, resource);
}

void add_state(xml_node parent, const StatusData& data) { Tree(data).state_into(parent); }

}  // namespace systole::cli
