#include "sim/health/check_health.h"

#include <ranges>

#include "cib/reading/resources.h"
#include "cib/reading/restarts.h"
#include "sim/checks/check_sickness.h"
#include "sim/checks/liveness.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;
using Kind = cli::Finding::Kind;

bool is_wrong(const cli::Finding& finding) { return finding.grade == cli::Finding::Grade::kWrong; }
bool is_outage(const std::string& kind) { return controller::health::Finding{"", kind, ""}.is_outage(); }

// The node cannot know how the services are, and says so.
bool is_blind(Kind kind) {
  return kind == Kind::kNoQuorum || kind == Kind::kNoDc || kind == Kind::kNoMembership ||
         kind == Kind::kNotSynchronised || kind == Kind::kUnclean;
}

// Of what a finding or an incident tells. One outage can pass through several kinds.
std::string topic(const std::string& kind, const std::string& object) {
  return controller::health::Finding{"", kind, object}.subject();
}

class HealthTruth : public Liveness {
 public:
  HealthTruth(Bench& bench, Distortion distortion) : Liveness(bench), distortion_(std::move(distortion)) {
    for (const auto& m : bench.cluster.machines()) {
      m->disk.records.emplace();
      if (m->alive()) monitor(*m);
    }
    bench_.world().after(kLook, [this] { follow_services(); });
  }

  void on_boot(Machine& m) override { monitor(m); }
  void on_end(Machine& m) override {
    lives_.erase(m.name);
    std::erase_if(seen_, [&](const auto& place) { return place.second == m.name; });
    upset_ = now();
  }
  void on_view(Machine& m, const membership::View& view) override {
    Liveness::on_view(m, view);
    upset_ = now();
  }
  void happened(const ClusterWorld::Event& event) override;
  void at_rest() override;

 private:
  struct Outage {
    Time since;
    std::optional<Time> failed = {};  // When a start or promotion first failed.
    Time reported = {};               // When health last failed for it.
  };
  struct Incident {
    HealthAlert alert;
    Time begun, whole;  // The second is whole_ at that time.
    bool ended = false;
    bool stored = true;  // False: its sender's disk was full or hung, so a restart may have lost it.
    Time told = {};      // When its last alert was sent, and by whom.
    std::string sender = {};
  };

  // Until a monitor has seen it, and then for a stop, a start and a promotion that use up their timeouts.
  static constexpr Seconds kExcused{150};
  // Health has kRecovery to pass again once the cluster is at rest. An alert may lag behind its cause by
  // kAnnouncing, and may be repeated or lack a cause for that long after a new view or a cleanup.
  static constexpr Seconds kLook{1}, kRecovery{60}, kAnnouncing{30};
  // A failure counts from when all members must know it, and until the shortest failure-timeout.
  static constexpr Seconds kKnown{3}, kRemembered{15};
  static constexpr Seconds kDeviceTimeout{20};  // Of the start of a fencing device.

  Time now() const { return bench_.world().now(); }
  void monitor(Machine& m) {
    lives_[m.name] = std::make_unique<MonitoredLife>(
        bench_.world(), m,
        [this, &m](cli::Findings& findings) {
          if (distortion_.of_findings) distortion_.of_findings(findings);
          evaluated(m, findings);
          judge_sickness(m, findings);
        },
        [this, &m](const HealthAlert& alert) {
          if (!distortion_.loses || !distortion_.loses(alert)) alerted(m, alert);
        });
  }
  // The instances of a unique clone are one service, with the name of their primitive. So are the
  // containers and addresses of a bundle, with its name.
  static std::string name_of(const Workload::Service& service) {
    return service.id.starts_with(service.top + "-") ? service.top : cib::configured_id(service.id);
  }
  static bool concerns(const std::string& object, const Workload::Service& service) {
    return object == name_of(service) || object == service.top || object.starts_with(service.top + "-");
  }
  const Workload::Service* find(const std::string& name) const {
    const auto found = std::ranges::find(bench_.workload.services, name, name_of);
    return found == bench_.workload.services.end() ? nullptr : &*found;
  }
  bool is_down(const Workload::Service& service) const {
    return std::ranges::all_of(bench_.workload.services, [&](const Workload::Service& each) {
      const auto fails_check = [&](const std::string& node) {
        return bench_.real().has(ServiceFault::kFailsCheck, node, each.id);
      };
      return name_of(each) != name_of(service) ||
             std::ranges::all_of(
                 each.promoted > 0 ? bench_.real().where_promoted(each.id) : bench_.real().where(each.id),
                 fails_check);
    });
  }
  // A copy that is not probed yet, or whose node waits to be fenced, is out of the cluster's sight.
  bool runs_in_view_of(const Machine& m, const Workload::Service& service) const {
    const auto hosts =
        service.promoted > 0 ? bench_.real().where_promoted(service.id) : bench_.real().where(service.id);
    return std::ranges::any_of(m.view.members, [&](const NodeLife& life) {
      const std::string& node = bench_.cluster.machine(life.node)->name;
      return std::ranges::count(hosts, node) > 0 && seen_.contains({service.id, node});
    });
  }
  // A resource that a fault has added, or a part of a bundle.
  bool is_unjudged(const std::string& name) const {
    return name.starts_with("broken") ||
           std::ranges::any_of(bench_.workload.services,
                               [&](const Workload::Service& each) { return concerns(name, each); });
  }
  // Health waits for three runs of its monitor and a pause, and perhaps for as long as a restart may take.
  bool has_just_crashed(const std::string& resource) const {
    const auto crashed = crashed_.find(cib::configured_id(resource));
    return crashed != crashed_.end() && now() - crashed->second < Seconds(360);
  }
  bool is_wanted(const Workload::Service& service);
  void follow_services();
  void look(const Machine& dc) override;
  void evaluated(const Machine& m, const cli::Findings& findings);
  void follow_sickness();
  void judge_sickness(const Machine& m, const cli::Findings& findings);
  void alerted(const Machine& m, const HealthAlert& alert);
  bool is_true_at_rest(const cli::Finding& finding) const;
  std::set<std::string> judge_at_rest();
  // Whether all nodes have been together for long enough since then to know what was told.
  bool have_met_since(Time time) const { return whole_ > time + kAnnouncing; }

  Distortion distortion_;
  std::map<std::string, std::unique_ptr<MonitoredLife>> lives_;
  std::map<std::string, Outage> outages_;      // By service, while it is wanted and down.
  std::map<std::string, Incident> incidents_;  // By id.
  std::map<std::string, Time> down_;           // By service: when it was last down or an action on it failed.
  std::map<std::string, Time> crashed_;        // By primitive: when it last had a ServiceFault.
  std::set<std::pair<std::string, std::string>>
      unrecovered_;  // Services with the node where an action failed, or where a slow stop is under way.
  std::set<std::pair<std::string, std::string>>
      seen_;  // Services with a node whose daemon has run their agent.
  std::map<std::pair<NodeId, NodeId>, Time> judged_;  // By member and node: its condition_since at that time.
  std::map<NodeId, Time> executed_;                   // When each executor was last seen not to be stuck.
  bool devices_timed_out_ = false;  // One was stuck for so long that no device could start there.
  Time whole_{};                    // When all nodes had last been in one view for kAnnouncing.
  Time acted_{};                    // When an action other than a monitor last ended.
  Time upset_{};                    // When a view last changed, a daemon ended or failures were erased.
};

// By every daemon's configuration. Whatever needs a ticket is left out while that is not granted.
bool HealthTruth::is_wanted(const Workload::Service& service) {
  const Workload& workload = bench_.workload;
  const bool independent = std::ranges::count(workload.owed, service.top, &Workload::Owed::top) > 0;
  return !service.comes_and_goes && std::ranges::all_of(bench_.cluster.machines(), [&](const auto& m) {
    return !m->alive() ||
           (is_configured(service.top, *m) && !in_maintenance(*m) &&
            (independent || workload.ticket.empty() || ticket_granted(m->node->cib().document())));
  });
}

// An outage that agents hide cannot be known.
void HealthTruth::follow_services() {
  bench_.world().after(kLook, [this] { follow_services(); });
  if (bench_.workload.sick) follow_sickness();
  const AgentFaults& agents = bench_.real().agents;
  const Machine* dc = quorate_dc();
  if (dc != nullptr && dc->view.members.size() == bench_.cluster.machines().size() &&
      now() - upset_ > kAnnouncing)
    whole_ = now();
  for (const Workload::Service& service : bench_.workload.services) {
    if (keeps_failing(service.top)) crashed_[cib::configured_id(service.id)] = now();
    const bool failed = std::ranges::count(unrecovered_ | std::views::keys, service.id) > 0;
    if (failed || is_down(service) || agents.start_lies + agents.monitor_lies > 0)
      down_[name_of(service)] = now();
    if (is_down(service) && agents.start_lies + agents.monitor_lies == 0 && is_wanted(service))
      outages_.try_emplace(name_of(service), Outage{now()});
    else
      outages_.erase(name_of(service));
  }
}

// Each member is asked as soon as it must know of a change.
void HealthTruth::follow_sickness() {
  devices_timed_out_ |= std::ranges::any_of(bench_.cluster.machines(), [&](const auto& m) {
    if (!m->executor_stuck()) executed_[m->id] = now();
    return now() - executed_[m->id] >= kDeviceTimeout;
  });
  for (const auto& m : bench_.cluster.machines())
    for (const auto& node : bench_.cluster.machines())
      if (must_know_condition(bench_, *m, *node) &&
          std::exchange(judged_[{m->id, node->id}], node->condition_since) != node->condition_since)
        lives_.at(m->name)->evaluate();
}

void HealthTruth::judge_sickness(const Machine& m, const cli::Findings& findings) {
  for (const auto& node : bench_.cluster.machines()) {
    if (!must_know_condition(bench_, m, *node)) continue;
    const bool is_named = std::ranges::any_of(findings, [&](const cli::Finding& each) {
      return is_wrong(each) && each.kind == Kind::kNodeSick && each.object == node->name;
    });
    const bool is_announced = std::ranges::any_of(incidents_ | std::views::values, [&](const Incident& each) {
      return !each.ended && each.alert.kind == "node-sick" && each.alert.object == node->name;
    });
    if (is_named != node->sick())
      bench_.violated("H4 sick nodes", fmt::format("health on {} wrongly takes {} for {}", m.name, node->name,
                                                   is_named ? "sick" : "well"));
    else if (is_named && !is_announced && m.quorum.quorate && now() - upset_ > kAnnouncing)
      bench_.violated("H4 sick nodes", fmt::format("no alert has told that {} is sick", node->name));
  }
}

void HealthTruth::happened(const ClusterWorld::Event& event) {
  using Event = ClusterWorld::Event::Kind;
  if (event.kind == Event::kForgotten || event.kind == Event::kHostLost || event.kind == Event::kPowerOff)
    upset_ = now();
  const Workload::Service* acted_on = bench_.workload.service(event.resource);
  if (acted_on != nullptr && is_down(*acted_on)) down_[name_of(*acted_on)] = now();
  if (event.kind == Event::kAgentRuns && event.action == "stop" &&
      bench_.real().slow.contains({event.resource, "stop"}))
    unrecovered_.emplace(event.resource, event.node);
  if (acted_on != nullptr && event.kind == Event::kAgentEnds) {
    const bool failed =
        event.code != 0 && (event.action != "monitor" || (event.code != 7 && event.code != 8));
    seen_.emplace(event.resource, event.node);
    if (failed) unrecovered_.emplace(event.resource, event.node);
    if (event.code == 0 && event.action != "monitor" && event.action != "notify")
      unrecovered_.erase({event.resource, event.node});
    if (failed) down_[name_of(*acted_on)] = now();
  }
  if (event.kind == Event::kHostLost || event.kind == Event::kPowerOff)
    std::erase_if(unrecovered_, [&](const auto& place) { return place.second == event.node; });
  if (event.kind == Event::kAgentEnds && event.action != "monitor") acted_ = now();
  const auto outage = acted_on == nullptr ? outages_.end() : outages_.find(name_of(*acted_on));
  if (outage == outages_.end()) return;
  const Workload::Service& service = *find(outage->first);
  if (!is_down(service))
    outages_.erase(outage);
  else if (event.kind == Event::kAgentEnds && event.code > 0 &&
           event.action == (service.promoted > 0 ? "promote" : "start") && !outage->second.failed)
    outage->second.failed = now();
}

void HealthTruth::evaluated(const Machine& m, const cli::Findings& findings) {
  for (auto& [id, outage] : outages_) {
    const auto tells = [&, &service = *find(id)](const cli::Finding& each) {
      return is_wrong(each) && (concerns(each.object, service) || is_blind(each.kind));
    };
    if (std::ranges::any_of(findings, tells)) {
      outage.reported = now();
      continue;
    }
    const Duration since_failure = now() - outage.failed.value_or(now());
    // A service that could run nowhere, which was reported, is about to start once another has made room.
    const bool under_way = now() - outage.reported < (acted_ > outage.reported ? kExcused : kRemembered);
    if (now() - std::max(outage.since, upset_) > kExcused && !under_way)
      bench_.violated("H1 no false pass",
                      fmt::format("{} has been down for {} s, and health on {} does not fail for it", id,
                                  (now() - outage.since) / Seconds(1), m.name));
    else if (since_failure > kKnown && since_failure < kRemembered && upset_ + kKnown < *outage.failed)
      bench_.violated("H1 no false pass",
                      fmt::format("{} is down after a failed attempt, and health on {} does not fail for it",
                                  id, m.name));
  }
}

void HealthTruth::alerted(const Machine& m, const HealthAlert& alert) {
  const std::string what = fmt::format("{} {} {}", alert.kind, alert.object, alert.host);
  bench_.world().trace(
      fmt::format("ALERT {} of {} from {}: {}", alert.begins ? "begin" : "end", alert.id, m.name, what));
  const auto violated = [&](std::string_view how) {
    bench_.violated("H3 alerts", fmt::format("{} sends {}: {}", m.name, how, what));
  };
  const auto [known, is_new] = incidents_.try_emplace(
      alert.id, Incident{alert, now(), whole_, false, !m.disk.faults.full && !m.disk.faults.hangs});
  Incident& incident = known->second;
  if (is_new && !alert.begins) violated("an end without a beginning");
  if (!is_new && (alert.begins || incident.ended)) {
    const bool could_know = m.name == incident.sender || have_met_since(incident.told);
    if (could_know && now() - upset_ > kAnnouncing) violated("an alert again");
  }
  incident.told = now();
  incident.sender = m.name;
  if (is_new && alert.kind != "blocked" && is_outage(alert.kind) && find(alert.object) != nullptr &&
      now() - std::max(down_[alert.object], upset_) > kAnnouncing && runs_in_view_of(m, *find(alert.object)))
    violated("the beginning of an outage that did not happen");
  if (alert.begins || std::exchange(incident.ended, true) || !is_outage(alert.kind)) return;
  if (const auto outage = outages_.find(alert.object);
      outage != outages_.end() && outage->second.since < std::min(incident.begun, now() - kAnnouncing) &&
      now() - upset_ > kAnnouncing)
    violated("the end of an outage that goes on");
}

void HealthTruth::look(const Machine& /*dc*/) {
  for (const auto& [id, outage] : outages_) {
    if (now() - std::max(outage.since, upset_) < kExcused + kAnnouncing || !is_well_for(kAnnouncing))
      continue;
    const bool has_parts = find(id)->id.starts_with(id + "-");
    std::vector<const Incident*> open;
    for (const Incident& each : incidents_ | std::views::values)
      if (!each.ended && is_outage(each.alert.kind) && concerns(each.alert.object, *find(id)))
        open.push_back(&each);
    // Partitions that have not met each announce the outage.
    std::ranges::sort(open, {}, &Incident::begun);
    const bool twice =
        open.size() > 1 && !has_parts && open.back()->whole > open.front()->begun + kAnnouncing;
    const bool is_listed =
        std::ranges::any_of(incidents_ | std::views::values, [&, &service = *find(id)](const Incident& each) {
          return !each.ended && std::ranges::any_of(each.alert.affects, [&](const std::string& object) {
            return concerns(object, service);
          });
        });
    if (twice || (open.empty() && !is_listed))
      bench_.violated("H3 alerts", fmt::format("{} is down, and has {} open incidents", id, open.size()));
  }
}

// The world confirms it, or it lasts until a person acts.
bool HealthTruth::is_true_at_rest(const cli::Finding& finding) const {
  const Workload::Service* service = find(finding.object);
  const auto& machines = bench_.cluster.machines();
  switch (finding.kind) {
    case Kind::kNotRunning:
    case Kind::kNoPrimary:
      return service != nullptr ? is_down(*service) : is_unjudged(finding.object);
    case Kind::kNoTakeover:
      return service != nullptr && bench_.real().where(service->id).size() == 1;
    case Kind::kBadOption:  // Of a resource that a fault has added.
    case Kind::kMissingAgent:
      return service == nullptr && finding.object.starts_with("broken");
    case Kind::kCrashLoop:  // Its end is told by the clock.
      return has_just_crashed(finding.object) ||
             std::ranges::any_of(machines, [](const auto& m) { return m->host->wall_offset != Duration{}; });
    case Kind::kClockDiffers:
      return std::ranges::any_of(
          machines, [](const auto& m) { return m->host->wall_offset != Duration{} || m->host->drift != 0; });
    case Kind::kConfDiffers:
      return std::ranges::any_of(machines, [&](const auto& m) {
        return m->node->config().totem.config_version != machines[0]->node->config().totem.config_version;
      });
    case Kind::kDeviceFailed:  // It stays until a cleanup.
      return devices_timed_out_;
    case Kind::kMoveConstraint: {  // The simulated administrator moves as pcs does, also to a node without a
                                   // replica.
      const pugi::xml_node move = machines[0]
                                      ->node->cib()
                                      .document()
                                      .section("constraints")
                                      .find_child_by_attribute("id", finding.object.c_str());
      return move && std::ranges::any_of(bench_.workload.services, [&](const Workload::Service& each) {
               return each.promoted > 0 && !bench_.real().active(move.attribute("node").value(), each.id);
             });
    }
    case Kind::kRestart:  // A rollout stays halted until a person acts.
      return cib::restarts::read(machines[0]->node->cib().document()).rollout_of(finding.object) != nullptr;
    case Kind::kBlocked:
    case Kind::kDroppedChange:
    case Kind::kFencingFailed:
    case Kind::kKeptOff:
    case Kind::kTooManyFailures:
      return true;
    default:
      return false;
  }
}

// Returns the topics of the findings that are left.
std::set<std::string> HealthTruth::judge_at_rest() {
  const auto answers = std::make_shared<std::map<std::string, cli::Findings>>();
  for (const auto& [name, life] : lives_)
    life->evaluate([this, answers, name](const cli::Findings& findings) {
      (*answers)[name] = findings;
      // Now, because a ban may still be lifted while the other answers are awaited.
      for (const cli::Finding& each : findings | std::views::filter(is_wrong))
        if (!is_true_at_rest(each))
          bench_.violated("H2 no false alarm",
                          fmt::format("{} on {}: {}", each.kind_name(), name, each.text));
    });
  bench_.world().run_for(kRecovery);
  if (answers->size() < lives_.size())
    bench_.violated("H2 no false alarm", "health gives no answer on a node");
  std::set<std::string> topics;
  for (const auto& [name, findings] : *answers)
    for (const cli::Finding& each : findings | std::views::filter(is_wrong))
      topics.insert(topic(each.kind_name(), each.object));
  return topics;
}

void HealthTruth::at_rest() {
  // A ring at rest sends no heartbeats, by which its links' figures recover.
  for (const Time end = now() + kRecovery; now() < end; bench_.world().run_for(Milliseconds(100)))
    bench_.cluster.disturb();
  std::set<std::string> left = judge_at_rest();
  const auto is_overdue = [&](const Incident& incident) {
    return !incident.ended && incident.stored &&
           !left.contains(topic(incident.alert.kind, incident.alert.object));
  };
  // An outage that has become intended, as by the loss of a ticket, ends last.
  if (std::ranges::any_of(incidents_ | std::views::values, is_overdue)) {
    bench_.world().run_for(controller::health::Tracker::kLongestNote);
    left = judge_at_rest();
  }
  for (const auto& [id, incident] : incidents_)
    if (is_overdue(incident))
      bench_.violated("H3 alerts", fmt::format("incident {} has no end: {} {}", id, incident.alert.kind,
                                               incident.alert.object));
}

}  // namespace

void judge_health(SeedOptions& options, const Distortion& distortion) {
  options.alerts =
      R"(<alerts><alert id="health" path="/bin/alert"><meta_attributes id="health-meta">)"
      R"(<nvpair id="health-select" name="select-health" value="only"/></meta_attributes></alert></alerts>)";
  options.checker = [distortion](Bench& bench) -> std::unique_ptr<Checker> {
    return std::make_unique<HealthTruth>(bench, distortion);
  };
}

}  // namespace systole::sim
