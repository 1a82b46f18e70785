// Availability, fencing and load balancer pools.
#include <nlohmann/json.hpp>

#include "admin/state/figures.h"
#include "web/metrics/collectors.h"

namespace systole::web {
namespace {

std::string text_member(const nlohmann::json& object, const char* key) {
  const auto member = object.find(key);
  return member == object.end() ? "" : member->is_string() ? member->get<std::string>() : member->dump();
}

void add_member(Metric& metric, Metric::Labels labels, const nlohmann::json& object, const char* key) {
  const auto member = object.find(key);
  if (member != object.end() && member->is_number()) metric.add(labels, member->get<double>());
  if (member != object.end() && member->is_boolean()) metric.add_flag(labels, member->get<bool>());
}

class PoolMetrics {
 public:
  explicit PoolMetrics(Exposition& out)
      : panic_(out.gauge("systole_lvs_service_panic",
                         "1 if so many checks fail that failed servers stay in use.")),
        state_(out.gauge("systole_lvs_server_state", "1 for the state that the real server is in.")),
        weight_(out.gauge("systole_lvs_server_weight", "The real server's present weight.")),
        active_(out.gauge("systole_lvs_server_active_connections",
                          "Established connections to the real server.")),
        inactive_(
            out.gauge("systole_lvs_server_inactive_connections", "Other connections to the real server.")) {}

  void add(const std::string& resource, const nlohmann::json& service) {
    const std::string name = text_member(service, "service");
    add_member(panic_, {{"resource", resource}, {"service", name}}, service, "panic");
    for (const nlohmann::json& server : service.value("servers", nlohmann::json::array())) {
      const std::string address = text_member(server, "address"), state = text_member(server, "state");
      const std::string endpoint = (address.find(':') == std::string::npos ? address : "[" + address + "]") +
                                   ":" + text_member(server, "port");
      const Metric::Labels labels = {{"resource", resource}, {"server", endpoint}, {"service", name}};
      add_member(weight_, labels, server, "weight");
      add_member(active_, labels, server, "active_connections");
      add_member(inactive_, labels, server, "inactive_connections");
      for (const char* possible : {"up", "down", "drained", "maintenance", "fallback", "unknown"})
        state_.add_flag(
            {{"resource", resource}, {"server", endpoint}, {"service", name}, {"state", possible}},
            state == possible);
    }
  }

 private:
  Metric &panic_, &state_, &weight_, &active_, &inactive_;
};

}  // namespace

void collect_availability(Exposition& out, const ipc::Availability& record) {
  out.gauge("systole_availability_recording", "1 if this partition is recording availability.")
      .add_flag({}, !record.recorder().empty());
  Metric& up = out.gauge("systole_resource_up",
                         "1 if the resource is up, 0 if it is down; absent if that is unknown.");
  Metric& time =
      out.gauge("systole_resource_recorded_seconds", "The resource's time in each state, in its record.");
  Metric& outages = out.gauge("systole_resource_outages", "The outages in the resource's record.");
  Metric& ratio = out.gauge("systole_resource_availability_ratio", "MTBF / (MTBF + MTTR).");
  Metric& mtbf =
      out.gauge("systole_resource_mtbf_seconds", "Time up, divided by the number of unplanned outages.");
  Metric& mttr = out.gauge("systole_resource_mttr_seconds", "The mean length of the unplanned outages.");
  for (const auto& resource : record.resources()) {
    if (resource.kind().empty() || resource.state() == ipc::Availability::NEVER_STARTED) continue;
    const std::string& id = resource.id();
    if (resource.state() != ipc::Availability::UNKNOWN)
      up.add_flag({{"resource", id}}, resource.state() == ipc::Availability::UP);
    time.add({{"resource", id}, {"state", "up"}}, crm::in_seconds(resource.up_ms()));
    time.add({{"resource", id}, {"state", "unplanned"}}, crm::in_seconds(resource.unplanned_ms()));
    time.add({{"resource", id}, {"state", "planned"}}, crm::in_seconds(resource.planned_ms()));
    time.add({{"resource", id}, {"state", "unknown"}}, crm::in_seconds(resource.unknown_ms()));
    outages.add({{"kind", "unplanned"}, {"resource", id}}, resource.unplanned_outages());
    outages.add({{"kind", "planned"}, {"resource", id}}, resource.planned_outages());
    const crm::Figures figures = crm::figures_of(resource);
    if (figures.availability) ratio.add({{"resource", id}}, *figures.availability);
    if (figures.mtbf_ms) mtbf.add({{"resource", id}}, *figures.mtbf_ms / 1000);
    if (figures.mttr_ms) mttr.add({{"resource", id}}, *figures.mttr_ms / 1000);
  }
}

void collect_fencing(Exposition& out, const std::vector<cli::FenceEvent>& history) {
  std::map<std::pair<std::string, std::string>, std::int64_t> latest;
  for (const cli::FenceEvent& event : history) {
    if (event.completed == 0 || event.called_off || event.action == "on" || !event.instead_of.empty())
      continue;
    std::int64_t& time = latest[{event.target, event.succeeded ? "succeeded" : "failed"}];
    time = std::max(time, event.completed);
  }
  Metric& metric =
      out.gauge("systole_fencing_last_timestamp_seconds", "When fencing of the node last had this result.");
  for (const auto& [key, time] : latest)
    metric.add({{"result", key.second}, {"target", key.first}}, static_cast<double>(time));
}

void collect_lvs(Exposition& out, const nlohmann::json& directors) {
  Metric& local = out.gauge("systole_lvs_director_local", "1 if the director runs on this node and answers.");
  PoolMetrics pools(out);
  for (const nlohmann::json& director : directors) {
    const std::string resource = text_member(director, "resource");
    const bool live = director.value("live", false);
    local.add_flag({{"resource", resource}}, live);
    if (!live) continue;
    for (const nlohmann::json& service : director.at("services")) pools.add(resource, service);
  }
}

void collect_findings(Exposition& out, const cli::Findings& findings) {
  if (!cli::has_finding(findings, cli::Finding::Kind::kHidden, ""))
    out.gauge("systole_healthy", "1 if crm cluster health finds nothing wrong.")
        .add_flag({}, std::ranges::count(findings, cli::Finding::Grade::kWrong, &cli::Finding::grade) == 0);
  Metric& metric = out.gauge("systole_finding", "Always 1; the labels hold a finding of crm cluster health.");
  for (const cli::Finding& each : findings) {
    if (each.grade == cli::Finding::Grade::kGood) continue;
    // Prometheus takes a label with an empty value for one that is absent.
    metric.add({{"grade", each.grade_name()},
                {"area", each.area},
                {"kind", each.kind_name()},
                {"object", each.object},
                {"node", each.node}},
               1);
  }
}

}  // namespace systole::web
