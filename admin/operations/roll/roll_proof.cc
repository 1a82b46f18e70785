#include "admin/operations/roll/roll_proof.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "admin/state/failures.h"
#include "base/ocf.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "report/format/output.h"
#include "report/status/cluster_view_parts.h"
#include "report/status/status_words.h"

namespace systole::crm::roll {
namespace {

pugi::xml_node history_on(const cib::Document& document, const std::string& node) {
  return cib::node_state(document, node).child("lrm").child("lrm_resources");
}

pugi::xml_node history_entry(pugi::xml_node history, const char* suffix) {
  const std::string id = std::string(history.attribute("id").value()) + suffix;
  return history.find_child_by_attribute("lrm_rsc_op", "id", id.c_str());
}

bool is_monitor(pugi::xml_node op) {
  return std::string_view(op.attribute("operation").value()) == "monitor";
}

// The status does not list such a probe as a failure. An OCF agent's own "not installed" does not count,
// because it may only miss a file on storage that another node has mounted.
bool lacks_agent(pugi::xml_node op) {
  constexpr int kAgentNotInstalled = 7;  // An op-status.
  const std::string_view standard = op.parent().attribute("class").value();
  return is_monitor(op) && op.attribute("interval").as_llong() == 0 && standard != "stonith" &&
         op.attribute("rc-code").as_int() == ocf::kNotInstalled &&
         (standard != "ocf" || op.attribute("op-status").as_int() == kAgentNotInstalled);
}

// The node itself, or the member on which its guest runs.
std::string member_of(const pengine::ClusterStatus& status, const std::string& node) {
  const auto found = std::ranges::find(status.nodes, node, &pengine::NodeStatus::name);
  return found == status.nodes.end() || found->host.empty() ? node : found->host;
}

std::vector<const pengine::ResourceStatus*> managed_services(const pengine::ClusterStatus& status) {
  std::vector<const pengine::ResourceStatus*> services;
  for (const pengine::ResourceStatus& resource : status.resources)
    for (const pengine::ResourceStatus* each : resource.primitives())
      if (each->managed && !each->orphaned && !each->agent.starts_with("stonith:") &&
          each->agent != "ocf:pacemaker:remote")
        services.push_back(each);
  return services;
}

// Whether the configuration gives this monitor the setting, in its own <op> or in the defaults.
bool has_setting(const cib::Document& document, pugi::xml_node monitor, const char* name) {
  const auto is_in = [&](pugi::xml_node owner) {
    return owner &&
           (owner.attribute(name) || owner.select_node(fmt::format(".//nvpair[@name='{}']", name).c_str()));
  };
  const pugi::xml_node primitive = cib::find_resource(document, monitor.parent().attribute("id").value()),
                       model = document.section("resources")
                                   .find_child_by_attribute("template", "id",
                                                            primitive.attribute("template").value());
  for (const pugi::xml_node owner : {primitive, model})
    for (const pugi::xml_node op : owner.child("operations").children("op"))
      if (cib::parse_interval_ms(op.attribute("interval").value()) ==
              monitor.attribute("interval").as_llong() &&
          is_in(op))
        return true;
  return is_in(document.section("op_defaults"));
}

// A monitor whose failure the cluster ignores has a result too.
bool counts_as_working(const pengine::InstanceVerdict& verdict, const cli::Tolerance& tolerance) {
  using Kind = cli::Finding::Kind;
  // After a bad update, a server may print its usage and exit with 0. Only a person knows that it is a job.
  if (verdict.condition == pengine::Condition::kEnded)
    return std::ranges::contains(tolerance.ignored, Kind::kUnmonitored);
  if (verdict.condition != pengine::Condition::kFailed)
    return verdict.condition == pengine::Condition::kWorking;
  return std::ranges::contains(tolerance.ignored, verdict.fails_check ? Kind::kDegraded : Kind::kBadUpdate);
}

Proof proof_of(const cib::Document& document, const std::string& node, pugi::xml_node history,
               std::optional<Seconds> wait, const cli::Tolerance& tolerance) {
  pugi::xml_node start;
  std::vector<pugi::xml_node> monitors;
  Milliseconds interval{0};
  for (const pugi::xml_node op : history.children("lrm_rsc_op")) {
    if (cli::is_superseded(op)) continue;
    const Milliseconds own(op.attribute("interval").as_llong());
    if (own == Milliseconds(0)) {
      start = op;
    } else if (is_monitor(op) && op != history_entry(history, "_last_failure_0") &&
               !has_setting(document, op, "interval-origin")) {  // That one runs only at its own time.
      monitors.push_back(op);
      interval = std::max(interval, own);
    }
  }
  Proof proof{.node = node, .resource = history.attribute("id").value()};
  proof.is_monitored = !monitors.empty();
  proof.wait = wait.value_or(std::min(std::chrono::ceil<Seconds>(interval), kLongestProof));
  // A stamp is the second in which its operation began.
  proof.due = start.attribute("last-rc-change").as_llong() + 1 +
              start.attribute("exec-time").as_llong() / 1000 + proof.wait.count();
  proof.is_given = true;
  const bool accepts_degraded = std::ranges::count(tolerance.ignored, cli::Finding::Kind::kDegraded) > 0;
  for (const pugi::xml_node monitor : monitors) {
    // The node reports the end of this state by itself. A new monitor would count failed checks from 0 again.
    if (monitor.attribute("degraded").as_bool() && !accepts_degraded) {
      proof.is_given = false;
      continue;
    }
    // A monitor with a start-delay is recorded as a success, without a duration, before it has run.
    const bool has_run = monitor.attribute("exec-time").as_llong() > 0 ||
                         !has_setting(document, monitor, "start-delay"),
               is_stale = monitor.attribute("last-rc-change").as_llong() < proof.due;
    if (has_run && is_stale) proof.stale_monitors.emplace_back(monitor.attribute("id").value());
    proof.is_given &= has_run && !is_stale;
  }
  return proof;
}

}  // namespace

std::string Proof::text() const {
  return cli::printable(fmt::format("{} has yet to run for {} on the updated {} and pass a monitor", resource,
                                    cli::duration_text(Milliseconds(wait).count()), node));
}

std::vector<Proof> proofs_on(const cib::Document& document, const pengine::ClusterStatus& status,
                             const std::vector<std::string>& members, std::optional<Seconds> wait,
                             const cli::Tolerance& tolerance) {
  std::vector<Proof> proofs;
  if (wait == Seconds(0)) return proofs;
  for (const pengine::ResourceStatus* service : managed_services(status)) {
    for (const auto& [node, verdict] : std::views::zip(service->nodes, service->verdicts)) {
      if (service->failed || std::ranges::count(members, member_of(status, node)) == 0) continue;
      const pugi::xml_node all = history_on(document, node);
      pugi::xml_node history = all.find_child_by_attribute("id", service->id.c_str());
      if (!history) history = all.find_child_by_attribute("id", cib::configured_id(service->id).c_str());
      if (!history) continue;
      proofs.push_back(proof_of(document, node, history, wait, tolerance));
      proofs.back().is_given &= counts_as_working(verdict, tolerance);
    }
  }
  return proofs;
}

// A node reports only the first result of a recurring monitor, and changes. When its entry is gone, the DC
// asks for the monitor again, the new one replaces the old one on the node, and its first result is recorded.
Result<void> demand_monitor(cli::Session& session, const Proof& proof) {
  for (const std::string& entry : proof.stale_monitors) {
    const auto deleted = session.cib(
        {.kind = cib::Op::Kind::kDelete,
         .xpath = fmt::format(
             "/cib/status/node_state[@uname='{}']/lrm/lrm_resources/lrm_resource/lrm_rsc_op[@id='{}']",
             proof.node, entry)});
    if (!deleted) return fail(deleted.error());
  }
  return {};
}

std::vector<Failure> failures_of(const cib::Document& document, const pengine::ClusterStatus& status) {
  std::vector<Failure> failures;
  for (const cli::OperationView& op : cli::read_failures(document, status.failures))
    if (cib::agent_part(document, cib::find_resource(document, op.resource), "class") != "stonith")
      failures.push_back({op.name() == "probe"
                              ? fmt::format("{}/{}/{}", op.node, op.key, op.rc)
                              : fmt::format("{}/{}/{}/{}", op.node, op.key, op.call, op.last_change),
                          member_of(status, op.node), failure_sentence(op), op.resource});
  for (const pengine::NodeStatus& node : status.nodes)
    for (const pugi::xml_node history : history_on(document, node.name).children()) {
      const char* id = history.attribute("id").value();
      if (history.find_child(lacks_agent))
        failures.push_back({fmt::format("{}/{}_monitor_0/{}", node.name, id, ocf::kNotInstalled),
                            member_of(status, node.name),
                            cli::printable(fmt::format("the agent or unit of {} is no longer installed on {}",
                                                       id, node.name))});
    }
  return failures;
}

std::vector<std::string> served_elsewhere(const cib::Document& document, const pengine::ClusterStatus& status,
                                          const std::string& node) {
  std::vector<std::string> ids;
  for (const pengine::ResourceStatus* service : managed_services(status)) {
    const std::string_view top = cib::top_resource(cib::find_resource(document, service->id)).name();
    // Without a history, resource-discovery forbids a look at it there.
    if ((top == "primitive" || top == "group") &&
        history_on(document, node).find_child_by_attribute("id", service->id.c_str()) &&
        std::ranges::any_of(service->nodes, [&](const std::string& each) { return each != node; }))
      ids.push_back(service->id);
  }
  return ids;
}

std::vector<std::string> found_twice(const cib::Document& document, const pengine::ClusterStatus& status,
                                     const std::string& node, std::int64_t since) {
  const std::vector<std::string> single = served_elsewhere(document, status, node);
  std::set<std::string> promoted;
  for (const pengine::ResourceStatus* service : managed_services(status))
    if (service->role == pengine::Role::kPromoted && std::ranges::count(service->nodes, node) == 0)
      promoted.insert(cib::configured_id(service->id));
  std::vector<std::string> ids;
  for (const pugi::xml_node history : history_on(document, node).children()) {
    // A probe that finds something is kept as a failure, also after the stop that follows.
    const pugi::xml_node probe = history_entry(history, "_last_failure_0");
    if (!is_monitor(probe) || probe.attribute("interval").as_llong() != 0 ||
        probe.attribute("last-rc-change").as_llong() < since)
      continue;
    const std::string id = cib::configured_id(history.attribute("id").value());
    const int code = probe.attribute("rc-code").as_int();
    if ((code == ocf::kOk && std::ranges::count(single, id) > 0) ||
        (code == ocf::kRunningPromoted && promoted.contains(id)))
      ids.push_back(id);
  }
  return ids;
}

std::string ran_twice_text(const std::vector<std::string>& services, const std::string& node) {
  return cli::printable(
      fmt::format("{} ran twice: the update or the boot of {} has started a second copy there",
                  fmt::join(services, ", "), node));
}

}  // namespace systole::crm::roll
