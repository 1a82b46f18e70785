// Resources that can never work, and the administrator who cleans up resources that a failed stop has
// blocked.
#include <array>
#include <cerrno>

#include "controller/records/configured.h"
#include "pengine/analysis/stop_failures.h"
#include "sim/faults/faults.h"

namespace systole::sim {
namespace {

constexpr Seconds kBlockedLook{10};
constexpr const char* kWorkingAgent = R"(class="ocf" provider="pacemaker" type="Dummy")";

}  // namespace

// The checkers of services do not know it; those of fencing judge what it leads to.
std::string Injector::add_broken(Cluster::Machine& m, const std::string& agent) {
  std::string id = fmt::format("broken{}", ++broken_);
  submit(
      m, "resources",
      fmt::format(R"(<primitive id="{0}" {1}><operations>)"
                  R"(<op id="{0}-mon" name="monitor" interval="20s" timeout="5s"/></operations></primitive>)",
                  id, agent),
      cib::Op::Kind::kModify, "add " + id);
  return id;
}

void Injector::broken_class(Cluster::Machine& m, SeededRandom& random) {
  add_broken(m, fmt::format(R"(class="{}" type="web")", random.chance(0.5) ? "upstart" : "nagios"));
}

void Injector::broken_exec(Cluster::Machine& m, SeededRandom& random) {
  constexpr std::array kErrors{E2BIG, EACCES, ENOEXEC};
  cluster_.real().exec_errors[add_broken(m, kWorkingAgent)] = kErrors.at(random.below(kErrors.size()));
}

void Injector::broken_stop(Cluster::Machine& m, SeededRandom& random) {
  const std::string id = add_broken(m, kWorkingAgent);
  constexpr std::array kProbeCodes{1, 0, 7};  // Failed, running, not running.
  cluster_.real().broken_agents[id] = kProbeCodes.at(random.below(kProbeCodes.size()));
  world_.after(random.between(Seconds(120), Seconds(180)), [this, id] {
    if (cluster_.real().broken_agents.erase(id) > 0)
      world_.trace("FAULT the agent of " + id + " is repaired");
  });
}

void Injector::stops_fail(Cluster::Machine& /*unused*/, SeededRandom& /*unused*/) {
  AgentFaults& faults = cluster_.real().agents;
  faults.stop_fails = 0.7;
  faults.start_fails = faults.monitor_fails = 0.2;
}

// What is blocked, by a record of an earlier failure or by on-fail=block, and whose cause is gone.
std::vector<std::string> Injector::to_clean_up(const Cluster::Machine& dc) const {
  const cib::Document& document = dc.node->cib().document();
  const ClusterWorld& real = cluster_.real();
  std::vector<std::string> resources;
  const auto add = [&](const std::string& node, const std::string& resource) {
    if (!real.broken_agents.contains(resource) && !real.local_faults.contains({node, resource}))
      resources.emplace_back(controller::without_instance(resource));
  };
  for (const pengine::BlockedStop& blocked : pengine::blocked_stops(document, world_.wall()))
    add(blocked.node, blocked.resource);
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    for (const pengine::FailedStop& failed : pengine::failed_stops(state)) {
      const Workload::Service* service = workload_.service(failed.resource);
      if (service != nullptr && service->blocks) add(failed.node, failed.resource);
    }
  }
  return resources;
}

// A node that a resource is kept off gets it again once its fault is repaired.
void Injector::readmit(Cluster::Machine& dc) {
  const ClusterWorld& real = cluster_.real();
  for (const pengine::StopFailureRecord& record : pengine::stop_failure_records(dc.node->cib().document())) {
    const pengine::FailedStop& failed = record.failure;
    if (record.stage < pengine::StopFailureRecord::Stage::kExcluded ||
        real.broken_agents.contains(failed.resource) ||
        real.local_faults.contains({failed.node, failed.resource}))
      continue;
    dc.node->set_attribute(failed.node, record.attribute_name(), "", true,
                           told<Result<void>>(dc, "no " + record.attribute_name()));
  }
}

// Does what the status advises, in every partition, once the cause is gone.
void Injector::clean_up_blocked() {
  world_.after(kBlockedLook, [this] { clean_up_blocked(); });
  ClusterWorld& real = cluster_.real();
  if (real.agents.stop_fails + real.agents.hangs > 0) return;
  for (const auto& m : cluster_.machines()) {
    if (!m->member() || m->left() || m->host->paused() || m->view.members.front().node != m->id) continue;
    readmit(*m);
    for (const std::string& resource : to_clean_up(*m)) {
      real.tell({ClusterWorld::Event::Kind::kForgotten, m->name, {}, {}, {}});
      m->node->cleanup({resource, "", true, "", {}},
                       told<Result<void>>(*m, "cleanup of the blocked " + resource));
    }
  }
}

}  // namespace systole::sim
