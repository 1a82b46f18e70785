// Status as text, in the form that Pacemaker 2.1 prints.
#include "base/ocf.h"
#include "base/text.h"
#include "pengine/analysis/holdups.h"
#include "pengine/analysis/stop_failures.h"
#include "report/format/output.h"
#include "report/status/cluster_info.h"
#include "report/status/fencing_words.h"
#include "report/status/replication_words.h"
#include "report/status/resource_tree.h"
#include "report/status/restart_words.h"
#include "report/status/roll_words.h"
#include "report/status/server_copies.h"
#include "report/status/status_words.h"
#include "report/status/vrrp_words.h"

namespace systole::cli {
namespace {

// Escape sequences of our own, and only when the options say that this is for a terminal.
constexpr const char* kRed = "\x1b[31m";
constexpr const char* kGreen = "\x1b[32m";
constexpr const char* kYellow = "\x1b[33m";
constexpr const char* kPlain = "\x1b[0m";

// crm_mon begins as Pacemaker's does, for programs that parse it. Our own shell has no reason to.
bool names_pacemakerd(const StatusData& data) {
  return data.input->info && data.options->request != "crm status";
}

// A group or clone of which only a part runs is listed among the inactive resources too.
bool is_wholly_active(const pengine::ResourceStatus& resource) {
  return std::ranges::all_of(resource.primitives(), &pengine::ResourceStatus::active);
}

class Text {
 public:
  explicit Text(const StatusData& data)
      : data_(data), o_(*data.options), view_(data.view), document_(*data.input->document) {}

  std::string render() {
    if (o_.header) summary();
    if (o_.nodes) nodes();
    if (o_.resources) resources();
    if (o_.resources) replication();
    if (o_.resources) vrrp();
    if (o_.attributes) attributes();
    if (o_.operations || o_.timing)
      operations();
    else if (o_.failcounts)
      fail_counts();
    if (o_.failures) failures();
    if (o_.failures) blocked();
    if (o_.failures) holdups();
    if (o_.failures) restarts();
    fencing();
    if (o_.tickets) tickets();
    if (o_.bans) bans();
    return std::move(text_);
  }

 private:
  void heading(const std::string& title) {
    if (!text_.empty() && !text_.ends_with("\n\n") && !first_) text_ += "\n";
    first_ = false;
    text_ += title + ":\n";
  }
  void item(const std::string& what, int depth = 1) {
    text_ += std::string(static_cast<std::size_t>(depth) * 2, ' ') + "* " + what + "\n";
  }

  std::string coloured(const std::string& what, const char* colour) const {
    return o_.colour ? colour + what + kPlain : what;
  }
  const char* colour_of(const NodeStatus& node) const {
    return node.unclean || !node.online ? kRed : node.plain() ? kGreen : kYellow;
  }

  void summary() {
    if (names_pacemakerd(data_)) {
      text_ += fmt::format("Status of pacemakerd: 'Pacemaker is running' (last updated {})\n",
                           iso_text(epoch_seconds(data_.input->now)));
    }
    text_ += "Cluster Summary:\n";
    first_ = false;
    if (o_.stack) item("Stack: " + printable(view_.stack));
    if (o_.dc) item("Current DC: " + dc());
    if (o_.dc) releases();
    if (o_.dc) roll();
    if (o_.times) {
      item("Last updated: " + ctime_text(epoch_seconds(data_.input->now)));
      item("Last change:  " + last_change());
    }
    if (o_.counts) counts();
    if (o_.options) options();
    if (view_.status.properties.maintenance && o_.maintenance_notice) {
      text_ += "\n              *** Resource management is DISABLED ***\n";
      text_ += "  The cluster will not attempt to start, stop or recover services\n";
    }
  }

  // Only during an upgrade, so that the summary is otherwise Pacemaker's.
  void releases() {
    const Releases& releases = data_.releases;
    if (releases.mixed()) item(coloured("Releases: " + releases.members_text(), kYellow));
    if (!releases.outdated_daemon.empty())
      item(coloured("Restart needed: " + releases.outdated_text(), kYellow));
  }

  void roll() {
    if (const auto progress = roll_progress(document_, data_.input->now))
      item(coloured("Roll: " + progress->text, progress->needs_person ? kRed : kYellow));
  }

  std::string dc() const {
    if (view_.dc.empty()) return coloured("NONE", kRed);
    const std::string version = view_.dc_version.empty() ? "unknown" : printable(view_.dc_version);
    return fmt::format("{}{} (version {}) - partition {}", view_.mixed ? "MIXED-VERSION " : "",
                       printable(view_.dc), version,
                       view_.quorate ? "with quorum" : coloured("WITHOUT quorum", kRed));
  }

  std::string last_change() const {
    const pugi::xml_node root = document_.root();
    std::string text = printable(root.attribute("cib-last-written").value());
    const std::string user = printable(root.attribute("update-user").value()),
                      client = printable(root.attribute("update-client").value()),
                      origin = printable(root.attribute("update-origin").value());
    if (!text.empty() && !user.empty()) text += " by " + user;
    if (!text.empty() && !client.empty()) text += " via " + client;
    if (!text.empty() && !origin.empty()) text += " on " + origin;
    return text;
  }

  void counts() {
    const pengine::ClusterStatus& n = view_.status;
    item(fmt::format("{} node{} configured", view_.node_count, view_.node_count == 1 ? "" : "s"));
    std::string notes;
    if (n.disabled > 0) notes = fmt::format("{} DISABLED", n.disabled);
    if (n.blocked > 0)
      notes += fmt::format("{}{} BLOCKED from further action due to failure", notes.empty() ? "" : ", ",
                           n.blocked);
    item(fmt::format("{} resource instance{} configured{}", n.instances, n.instances == 1 ? "" : "s",
                     notes.empty() ? "" : " (" + notes + ")"));
  }

  void options() {
    heading("Cluster Options");
    item(fmt::format("STONITH of failed nodes {}", view_.status.properties.fencing ? "enabled" : "disabled"));
    item(fmt::format("Cluster is {}", view_.status.properties.symmetric ? "symmetric" : "asymmetric"));
    item(fmt::format("No quorum policy: {}", printable(view_.status.properties.no_quorum_policy)));
  }

  void nodes() {
    heading("Node List");
    struct Gathered {
      const char* title;
      NodeStatus::Kind kind;
      bool online;
    };
    static constexpr Gathered kGathered[] = {{"Online", NodeStatus::Kind::kMember, true},
                                             {"OFFLINE", NodeStatus::Kind::kMember, false},
                                             {"RemoteOnline", NodeStatus::Kind::kRemote, true},
                                             {"RemoteOFFLINE", NodeStatus::Kind::kRemote, false},
                                             {"GuestOnline", NodeStatus::Kind::kGuest, true}};
    // On a line of its own, because scripts read the others.
    for (const NodeStatus& node : view_.status.nodes) {
      if (node.sickness)
        item(
            coloured(printable(fmt::format("SICK: {}, because {}", node.name, node.sickness.cause())), kRed));
    }
    for (const NodeStatus& node : view_.status.nodes) {
      if (!node.plain() || o_.by_node || o_.detail) single(node);
    }
    if (o_.by_node || o_.detail) return;
    for (const Gathered& g : kGathered) {
      std::vector<std::string> names;
      for (const NodeStatus& node : view_.status.nodes) {
        if (node.plain() && node.kind == g.kind && node.online == g.online)
          names.push_back(printable(node.name));
      }
      if (!names.empty())
        item(coloured(fmt::format("{}: [ {} ]", g.title, fmt::join(names, " ")), g.online ? kGreen : kRed));
    }
  }

  void single(const NodeStatus& node) {
    const char* kind = node.kind == NodeStatus::Kind::kRemote  ? "RemoteNode"
                       : node.kind == NodeStatus::Kind::kGuest ? "GuestNode"
                                                               : "Node";
    std::string line = fmt::format("{} {}", kind, printable(node.name));
    if (o_.detail && !node.id.empty()) line += fmt::format(" ({})", printable(node.id));
    line += ": " + coloured(node.state_text(), colour_of(node));
    if (o_.detail && !node.feature_set.empty()) line += ", feature set " + printable(node.feature_set);
    if (!o_.by_node) return item(line);
    item(line + ":");
    item("Resources:", 2);
    for (const pengine::ResourceStatus& r : view_.status.resources) on_node(r, node.name);
  }

  void on_node(const pengine::ResourceStatus& r, const std::string& node) {
    for (const pengine::ResourceStatus& child : r.children) on_node(child, node);
    if (r.children.empty() && std::find(r.nodes.begin(), r.nodes.end(), node) != r.nodes.end())
      item(painted(resource_line(r, false)), 3);
  }

  std::string painted(const std::string& line) const {
    if (!o_.colour) return line;
    if (line.find("FAILED") != std::string::npos || line.find("UNCLEAN") != std::string::npos)
      return coloured(line, kRed);
    if (line.find("Stopped") != std::string::npos || line.find("unmanaged") != std::string::npos)
      return coloured(line, kYellow);
    return line;
  }

  void describe(std::vector<pengine::ResourceStatus>& resources) const {
    for (pengine::ResourceStatus& r : resources) {
      r.description = printable(find_resource(document_, r.id).attribute("description").value());
      describe(r.children);
    }
  }

  void resources() {
    std::vector<pengine::ResourceStatus> only = view_.status.resources;
    if (o_.by_node) {
      std::erase_if(only, is_wholly_active);
      if (!o_.inactive) return;
      heading("Inactive Resources");
    } else {
      heading(o_.inactive ? "Full List of Resources" : "Active Resources");
    }
    if (o_.descriptions || o_.detail) describe(only);
    std::string body = resources_text(only, o_, 1);
    if (body.empty()) {
      item(o_.by_node ? "No inactive resources" : o_.inactive ? "No resources" : "No active resources");
      return;
    }
    if (!o_.colour) {
      text_ += body;
      return;
    }
    for (std::string_view rest = body; !rest.empty();)
      text_ += painted(std::string(take_until(rest, '\n'))) + "\n";
  }

  void replication() {
    const pengine::ReplicatedDatabases databases = shown_databases(data_);
    const ServerCopies servers = shown_server_copies(data_);
    if (!databases.empty() || !servers.empty()) heading("Replication");
    for (const auto& [id, copies] : servers) {
      item(printable(id + ": as its servers tell"));
      for (const pengine::ServerCopy& copy : copies) {
        const std::string line = printable(fmt::format("{}: {}", copy.node, copy_summary(copy)));
        item(copy.lacks_changes() ? coloured(line, kYellow) : line, 2);
      }
    }
    for (const pengine::ReplicatedDatabase& database : databases) {
      const auto mode = database.mode();
      const std::string line =
          printable(fmt::format("{}{}: {}", database.id, mode ? fmt::format(" ({})", name_of(*mode)) : "",
                                failover_text(database)));
      item(!database.takes_writes()                            ? coloured(line, kRed)
           : database.failover != pengine::Failover::kPossible ? coloured(line, kYellow)
                                                               : line);
      for (const pengine::DatabaseCopy& copy : database.copies) {
        const std::string obstacle = obstacle_text(copy);
        item(printable(fmt::format("{}: {}{}", copy.node, copy_summary(database, copy),
                                   obstacle.empty() ? "" : "; it " + obstacle)),
             2);
      }
    }
  }

  void vrrp() {
    const auto conditions = shown_vrrp_conditions(data_);
    if (!conditions.empty()) heading("Virtual Routers");
    for (const pengine::VrrpCondition& each : conditions)
      item(coloured(printable(vrrp_condition_text(each)),
                    each.state == pengine::VrrpCondition::State::kFault ? kRed : kYellow));
  }

  void attributes() {
    heading("Node Attributes");
    for (const NodeStatus& node : view_.status.nodes) {
      const auto all = shown_attributes(node);
      if (all.empty() || !node.online) continue;
      item("Node: " + printable(node.name) + ":", 2 - 1);
      for (const AttributeValue& a : all) {
        item(fmt::format("{:<32}\t: {:<10}{}", printable(a.name), printable(a.value), connectivity(a)), 2);
      }
    }
  }

  // What an attribute of ocf:pacemaker:ping means.
  std::string connectivity(const AttributeValue& a) const {
    const auto expected = expected_ping(view_, document_, a);
    const auto value = lenient_number<std::int64_t>(a.value).value_or(0);
    if (!expected || value >= *expected) return "";
    return value <= 0 ? "\t: Connectivity is lost"
                      : fmt::format("\t: Connectivity is degraded (Expected={})", *expected);
  }

  static std::string history_heading(const HistoryView& h) {
    std::string text =
        fmt::format("{}: migration-threshold={}", printable(h.resource), h.migration_threshold);
    // Monitoring checks read digits here, and would miss the word INFINITY.
    if (h.fail_count > 0) text += fmt::format(" fail-count={}", h.fail_count);
    if (h.last_failure > 0) text += fmt::format(" last-failure='{}'", ctime_text(h.last_failure));
    return text;
  }

  bool is_online(const std::string& name) const {
    const NodeStatus* node = view_.node(name);
    return node != nullptr && node->online;
  }

  void operations() {
    heading("Operations");
    std::string node;
    for (const HistoryView& h : view_.history) {
      if (!is_online(h.node)) continue;
      if (h.node != node) item("Node: " + printable(h.node) + ":");
      node = h.node;
      item(history_heading(h) + ":", 2);
      for (const OperationView& op : h.operations) item(operation(op), 3);
    }
  }

  std::string operation(const OperationView& op) const {
    std::string text =
        fmt::format("({}) {}", op.call < 0 ? "pending" : std::to_string(op.call), printable(op.name()));
    if (op.interval_ms > 0) text += fmt::format(": interval=\"{}ms\"", op.interval_ms);
    if (!o_.timing || op.call < 0) return text;
    if (op.interval_ms == 0) text += ':';
    if (op.last_change > 0) text += fmt::format(" last-rc-change=\"{}\"", ctime_text(op.last_change));
    return text + fmt::format(" exec-time=\"{}ms\" queue-time=\"{}ms\" rc={} ({})", op.exec_ms, op.queue_ms,
                              op.rc, ocf_text(op.rc));
  }

  void fail_counts() {
    heading("Migration Summary");
    std::string node;
    for (const HistoryView& h : view_.history) {
      if (h.fail_count == 0 || !is_online(h.node)) continue;
      if (h.node != node) item("Node: " + printable(h.node) + ":");
      node = h.node;
      item(history_heading(h), 2);
    }
  }

  void failures() {
    if (view_.failures.empty()) return;
    heading("Failed Resource Actions");
    for (const OperationView& f : view_.failures)
      item(coloured(o_.detail ? failure_in_detail(f) : failure(f), kRed));
  }

  void blocked() {
    const auto all = pengine::blocked_stops(document_, local_time(data_.input->now));
    if (!all.empty()) heading("Blocked Resources");
    for (const pengine::BlockedStop& b : all) {
      item(coloured(printable(b.cause), kRed));
      item(printable(b.remedy), 2);
    }
  }

  void holdups() {
    const pengine::HoldupReport report = pengine::read_holdups(document_);
    if (!report.holdups.empty()) heading("Work Left Undone");
    for (const pengine::Holdup& holdup : report.holdups) {
      item(coloured(printable(pengine::holdup_cause(holdup)), kRed));
      item(printable(pengine::holdup_remedy(holdup, report)), 2);
    }
  }

  void restarts() {
    const std::vector<RestartProgress> all = restart_progress(document_);
    if (!all.empty()) heading("Restarts");
    for (const RestartProgress& each : all) {
      item(each.has_halted() ? coloured(each.text, kRed) : each.text);
      if (each.has_halted()) item(each.remedy, 2);
    }
  }

  static std::string failure_in_detail(const OperationView& f) {
    std::string what = fmt::format("{} on {} '{}' ({}): call={}, status='{}'", printable(f.key),
                                   printable(f.node), ocf_text(f.rc), f.rc, f.call, f.status);
    if (!f.exit_reason.empty()) what += fmt::format(", exitreason='{}'", printable(f.exit_reason));
    if (f.last_change > 0)
      what += fmt::format(", last-rc-change='{}', queued={}ms, exec={}ms", ctime_text(f.last_change),
                          f.queue_ms, f.exec_ms);
    return what;
  }

  static std::string failure(const OperationView& f) {
    std::string what = printable(f.resource) + " ";
    if (f.interval_ms > 0) what += duration_text(f.interval_ms) + "-interval ";
    what += printable(f.name());
    what += " on " + printable(f.node);
    const std::string reason = printable(f.exit_reason);
    if (!f.interrupted.empty()) {
      what += fmt::format(" was interrupted ({})", reason);
    } else if (f.status == "complete") {
      what += fmt::format(" returned '{}'{}", ocf_text(f.rc), reason.empty() ? "" : " (" + reason + ")");
    } else {
      what += fmt::format(" could not be executed ({}{})", f.status, reason.empty() ? "" : ": " + reason);
    }
    if (f.last_change > 0) what += " at " + ctime_text(f.last_change);
    if (f.exec_ms > 0) what += " after " + duration_text(f.exec_ms);
    return what;
  }

  void fencing() {
    fencing_part("Failed Fencing Actions",
                 [](const FenceEvent& e) { return !e.succeeded && !e.called_off && e.completed != 0; });
    fencing_part("Pending Fencing Actions", [](const FenceEvent& e) { return e.completed == 0; });
    fencing_part("Fencing History", [](const FenceEvent& e) { return e.succeeded || e.called_off; });
  }

  template <typename Which>
  void fencing_part(const char* title, Which which) {
    bool any = false;
    for (const FenceEvent& e : data_.fencing) {
      if (!which(e)) continue;
      if (!any) heading(title);
      any = true;
      item(event(e));
    }
  }

  static std::string event(const FenceEvent& e) {
    std::string text = printable(event_headline(e));
    const std::string remark = event_remark(e), aside = remark.empty() ? "" : " (" + printable(remark) + ")";
    const std::string cause = printable(cause_field(e)), later = printable(later_success_text(e));
    if (e.pending()) return fmt::format("{}: origin={}{}{}", text, printable(e.origin), cause, aside);
    text += aside;
    text += fmt::format(": delegate={}, device={}, origin={}, {}='{}'", printable(e.executed_by),
                        printable(e.device), printable(e.origin),
                        e.succeeded || e.called_off ? "completed" : "last-failed", ctime_text(e.completed));
    return text + cause + (later.empty() ? "" : " (" + later + ")");
  }

  void tickets() {
    const pugi::xml_node all = document_.section("tickets");
    if (all.child("ticket_state")) heading("Tickets");
    for (const pugi::xml_node t : all.children("ticket_state")) {
      std::string line = fmt::format("{}: {}", printable(t.attribute("id").value()),
                                     is_true(t.attribute("granted").value()) ? "granted" : "revoked");
      if (is_true(t.attribute("standby").value())) line += " [standby]";
      if (t.attribute("last-granted"))
        line += fmt::format(" last-granted=\"{}\"", ctime_text(t.attribute("last-granted").as_llong()));
      item(line);
    }
  }

  void bans() {
    heading("Negative Location Constraints");
    for (const Ban& b : bans_of(data_)) {
      item(fmt::format("{}\tprevents {} from {} on {}", printable(b.id), printable(b.resource),
                       b.promoted_only ? "being promoted" : "running", printable(b.node)));
    }
  }

  const StatusData& data_;
  const StatusOptions& o_;
  const ClusterView& view_;
  const cib::Document& document_;
  std::string text_;
  bool first_ = true;
};

}  // namespace

std::string status_text(const StatusData& data) { return Text(data).render(); }

std::string status_simple(const StatusData& data) {
  std::string text;
  if (names_pacemakerd(data)) {
    text = fmt::format("Status of pacemakerd: 'Pacemaker is running' (last updated {})\n",
                       iso_text(epoch_seconds(data.input->now)));
  }
  std::vector<std::string> problems, offline;
  int online = 0, standby = 0, maintenance = 0;
  if (data.view.dc.empty()) problems.emplace_back("No DC");
  if (!pengine::read_holdups(*data.input->document).holdups.empty())
    problems.emplace_back("work left undone");
  if (std::ranges::any_of(restart_progress(*data.input->document), &RestartProgress::has_halted))
    problems.emplace_back("rollout halted");
  for (const NodeStatus& node : data.view.status.nodes) {
    if (node.online)
      ++(node.standby ? standby : node.maintenance ? maintenance : online);
    else
      offline.push_back("offline node: " + printable(node.name));
  }
  if (!offline.empty()) problems.push_back(fmt::format("{}", fmt::join(offline, " ")));
  if (!problems.empty()) return text + fmt::format("CLUSTER WARN: {}\n", fmt::join(problems, ", "));
  const int n = data.view.status.instances;
  text += fmt::format("CLUSTER OK: {} node{} online", online, online == 1 ? "" : "s");
  for (const auto& [count, state] : {std::pair(standby, "standby"), std::pair(maintenance, "maintenance")})
    if (count > 0) text += fmt::format(", {} {} node{}", count, state, count == 1 ? "" : "s");
  return text + fmt::format(", {} resource instance{} configured\n", n, n == 1 ? "" : "s");
}

std::string status_html(const StatusData& data) {
  return html_page(data.view.cluster_name.empty() ? "Cluster status" : data.view.cluster_name,
                   status_text(data), *data.options);
}

std::string html_page(const std::string& heading, const std::string& text, const StatusOptions& options) {
  pugi::xml_document page;
  pugi::xml_node html = add(page, "html"), head = add(html, "head");
  set(html, "lang", "en");
  pugi::xml_node charset = add(head, "meta");
  set(charset, "charset", "utf-8");
  set_text(add(head, "title"), options.html_title.empty() ? "Cluster status" : options.html_title);
  set_text(add(head, "style"), "body{font-family:sans-serif;margin:2em}pre{line-height:1.4}");
  if (!options.html_stylesheet.empty()) {
    const pugi::xml_node link = add(head, "link");
    set(link, "rel", "stylesheet");
    set(link, "href", options.html_stylesheet);
  }
  pugi::xml_node body = add(html, "body");
  set_text(add(body, "h1"), heading);
  set_text(add(body, "pre"), text);
  return "<!DOCTYPE html>\n" + xml_text(html);
}

}  // namespace systole::cli
