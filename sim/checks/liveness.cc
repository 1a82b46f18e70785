#include "sim/checks/liveness.h"

#include <algorithm>

#include "controller/records/attributes.h"
#include "controller/records/properties.h"
#include "pengine/analysis/stop_failures.h"
#include "pengine/observed/streaks.h"

namespace systole::sim {

Liveness::Liveness(Bench& bench) : Checker(bench) {
  bench_.world().after(kLook, [this] { watch(); });
}

void Liveness::on_view(Cluster::Machine& /*m*/, const membership::View& /*view*/) {
  troubled_ = bench_.world().now();
}
void Liveness::on_quorum(Cluster::Machine& /*m*/) { troubled_ = bench_.world().now(); }

void Liveness::watch() {
  bench_.world().after(kLook, [this] { watch(); });
  const Time now = bench_.world().now();
  const Cluster::Machine* dc = quorate_dc();
  if (dc == nullptr || !is_well(*dc)) troubled_ = now;
  if (!std::ranges::all_of(bench_.real().devices, [](const auto& device) {
        return device.second.works() && device.second.lingers == Duration{};
      }))
    unfenced_ = now;
  if (dc == nullptr) return;
  note_waits(*dc);
  look(*dc);
}

bool Liveness::is_well_for(Duration time) const {
  const Time now = bench_.world().now();
  return now - troubled_ > time && now - unfenced_ > kFencing;
}

void Liveness::note_waits(const Cluster::Machine& dc) {
  const Time now = bench_.world().now();
  if (bench_.await_fencing.contains(dc.id)) fencing_ = now;
  for (const auto& [name, remote] : bench_.cluster.remotes().all()) {
    if (is_out_of_touch(name, dc))
      out_of_touch_.try_emplace(name, now);
    else
      out_of_touch_.erase(name);
  }
  // A lone node sends no message while it waits for its turn.
  const bool says_so = std::ranges::any_of(dc.node->fencer().open_requests(), [&](const auto& request) {
    return request.wait == stonith::Wait::kTurn;
  });
  without_turn_ = says_so ? std::optional(without_turn_.value_or(now)) : std::nullopt;
}

bool Liveness::is_out_of_touch(const std::string& name, const Cluster::Machine& dc) const {
  const RemoteHosts::Remote& remote = *bench_.cluster.remotes().find(name);
  if (is_connected(dc.node->cib().document(), name))
    return !remote.node || remote.host->paused() || !remote.has_open_stream() ||
           bench_.cluster.through(name).view != dc.view;
  return std::ranges::any_of(bench_.workload.services,
                             [&](const auto& service) { return bench_.real().active(name, service.id); });
}

const LongestWaits& Liveness::waits() {
  if (!waits_) waits_ = longest_waits(bench_.workload);
  return *waits_;
}

bool Liveness::is_within(Time since, Duration longest) const {
  return bench_.world().now() - std::max({since, troubled_, fencing_}) <= longest;
}

bool Liveness::awaits_remote() {
  return std::ranges::any_of(out_of_touch_, [this](const auto& each) {
    const auto longest = waits().remote.find(each.first);
    return longest != waits().remote.end() && is_within(each.second, longest->second);
  });
}

bool Liveness::awaits_turn() { return without_turn_ && is_within(*without_turn_, waits().turn); }

bool Liveness::in_maintenance(const Cluster::Machine& dc) {
  return controller::property_is(dc.node->cib().document(), "maintenance-mode", false);
}

const Cluster::Machine* Liveness::quorate_dc() {
  const auto found = std::ranges::find_if(bench_.cluster.machines(), [&](const auto& m) {
    return m->member() && !m->left() && m->quorum.quorate && bench_.quorate(*m) &&
           m->view.members.front().node == m->id && m->node->status().synced;
  });
  return found == bench_.cluster.machines().end() ? nullptr : found->get();
}

// Whether nothing ails the members of its view but that others are gone.
bool Liveness::is_well(const Cluster::Machine& dc) {
  const NetworkFaults& network = bench_.world().network;
  const AgentFaults& agents = bench_.real().agents;
  const double ails = network.loss + network.duplication + network.corruption + network.spike +
                      agents.start_fails + agents.stop_fails + agents.promote_fails + agents.monitor_fails +
                      agents.hangs + agents.start_lies + agents.monitor_lies + agents.service_dies;
  if (ails > 0 || in_maintenance(dc) || bench_.world().now() < bench_.real().slow_until) return false;
  return std::ranges::all_of(dc.view.members, [&](const NodeLife& life) {
    const Cluster::Machine& m = *bench_.cluster.machine(life.node);
    // Where sickness is judged, a sick disk excuses nothing while its node is in the ring.
    const bool disk_ails = m.disk.faults.takes_no_write() && !(bench_.workload.sick && m.in_ring());
    return m.alive() && m.life == life && m.view == dc.view && !m.host->paused() &&
           m.host->write_takes == Duration{} && m.disk.faults.fails + m.disk.faults.slow == 0 && !disk_ails &&
           !m.executor_stuck();
  });
}

bool Liveness::is_configured(const std::string& top, const Cluster::Machine& dc) {
  const pugi::xml_node resource =
      dc.node->cib().document().section("resources").find_child_by_attribute("id", top.c_str());
  const pugi::xml_node role =
      resource.child("meta_attributes").find_child_by_attribute("name", "target-role");
  return resource && std::string_view(role.attribute("value").value()) != "Stopped";
}

bool Liveness::keeps_failing(const std::string& top) const {
  return std::ranges::any_of(bench_.real().service_faults, [&](const auto& fault) {
    return bench_.workload.service(fault.first.second)->top == top;
  });
}

bool Liveness::counts_checks(std::string_view attribute) {
  return attribute.substr(attribute.find('#') + 1).starts_with(pengine::engine::kCheckCounter);
}

bool Liveness::may_run_on(const std::string& service, const Cluster::Machine& m,
                          const cib::Document& document) const {
  const auto is_off = [&](const char* attribute, bool permanent) {
    const auto value = controller::attribute_value(document, m.name, attribute, permanent);
    return !value || *value == "off" || *value == "0";
  };
  const bool banned = std::ranges::any_of(bench_.workload.rules.bans, [&](const Workload::Ban& ban) {
    return ban.service == service && ban.holds_on(m.name);
  });
  const auto keeps_off = [&](const pengine::BlockedStop& stop) {
    const Workload::Service* other = bench_.workload.service(stop.resource);
    return stop.kind != pengine::BlockedStop::Kind::kBlocked && stop.node == m.name && other != nullptr &&
           other->top == bench_.workload.service(service)->top;
  };
  if (std::ranges::any_of(pengine::blocked_stops(document, bench_.world().wall()), keeps_off)) return false;
  const auto is_left_off = [&](const pengine::StopFailureRecord& record) {
    const RemoteHosts::Remote* guest = bench_.cluster.remotes().find(record.failure.node);
    return record.stage == pengine::StopFailureRecord::Stage::kOff && guest != nullptr &&
           guest->container == service;
  };
  if (std::ranges::any_of(pengine::stop_failure_records(document), is_left_off)) return false;
  return !banned && is_off("standby", true) && is_off("shutdown", false);
}

}  // namespace systole::sim
