#include "sim/health/monitored_life.h"

#include "admin/findings/health.h"
#include "admin/findings/outage.h"
#include "admin/session/plain_answers.h"
#include "base/text.h"

namespace systole::sim {
namespace {

constexpr Milliseconds kProgramTakes{30};

Ports with_processes(Ports ports, Processes& processes) {
  ports.processes = &processes;
  return ports;
}

std::vector<ipc::Request> health_requests() {
  std::vector<ipc::Request> requests(4);
  requests[0].mutable_status()->set_ring(true);
  requests[1].mutable_fence()->set_kind(ipc::FenceRequest::HISTORY);
  requests[1].mutable_fence()->set_with_open(true);
  requests[2].mutable_dropped();
  requests[3].mutable_fence()->set_kind(ipc::FenceRequest::FORECAST);
  return requests;
}

// `answers`: to health_requests().
cli::Findings health_of(const std::vector<ipc::Response>& answers, const cib::Document& document,
                        WallTime now) {
  cli::HealthInput input;
  input.info = cli::plain_info(answers[0].status());
  input.fencing = cli::plain_events(answers[1]);
  for (const auto& each : answers[2].dropped()) input.dropped.push_back({.id = each.id()});
  if (answers[3].error() == 0) input.outages = cli::outage_findings(answers[3].fence_check());
  input.document = &document;
  input.now = now;
  input.of_host = false;
  return cli::check_health(input);
}

}  // namespace

MonitoredLife::MonitoredLife(World& world, Cluster::Machine& machine, Evaluated evaluated,
                             std::function<void(const HealthAlert&)> alerted)
    : machine_(machine),
      evaluated_(std::move(evaluated)),
      alerted_(std::move(alerted)),
      ports_(with_processes(machine.host->ports(), *this)),
      service_(ports_, world.logger(machine.name), *machine.node,
               [this](controller::Service::Connection connection, const ipc::Response& response) {
                 if (const auto asked = asked_.extract(connection)) asked.mapped()(response);
               }),
      alerts_(ports_, world.logger(machine.name), *machine.node,
              [] { return std::map<std::string, std::string>(); }),
      health_(ports_, world.logger(machine.name), *machine.node, alerts_,
              [this](controller::health::Extras, const controller::health::Checked& done) {
                ports_.timers->after(kProgramTakes, [this, done] { check(done); });
              }) {}

void MonitoredLife::ask(const ipc::Request& request, Answered answered) {
  asked_[++connections_] = std::move(answered);
  service_.request(connections_, {"root", true}, request);
}

void MonitoredLife::evaluate(const Evaluated& done) {
  const std::vector<ipc::Request> requests = health_requests();
  const auto answers = std::make_shared<std::vector<ipc::Response>>(requests.size());
  const auto missing = std::make_shared<std::size_t>(requests.size());
  for (std::size_t i = 0; i < requests.size(); ++i)
    ask(requests[i], [this, i, answers, missing, done](const ipc::Response& response) {
      (*answers)[i] = response;
      if (--*missing > 0 || !machine_.alive()) return;
      cli::Findings findings = health_of(*answers, machine_.node->cib().document(), ports_.clock->wall());
      evaluated_(findings);
      if (done) done(findings);
    });
}

void MonitoredLife::check(const controller::health::Checked& done) {
  evaluate([this, done](const cli::Findings& findings) {
    std::vector<controller::health::Finding> told;
    for (const cli::Finding& each : findings)
      if (each.grade != cli::Finding::Grade::kGood)
        told.push_back({each.area, each.kind_name(), each.object,
                        each.scope() == cli::Finding::Scope::kHost ? machine_.name : "", each.text,
                        each.remedy, each.grade == cli::Finding::Grade::kWrong, each.since, each.follows});
    done(std::move(told));
  });
}

Processes::Id MonitoredLife::start(ProcessSpec spec, std::function<void(ProcessResult)> done) {
  std::map<std::string, std::string> told(spec.environment.begin(), spec.environment.end());
  alerted_({told["CRM_alert_health_id"], told["CRM_alert_health_kind"], told["CRM_alert_health_object"],
            told["CRM_alert_node"], told["CRM_alert_health_state"] == "begin",
            split(told["CRM_alert_health_affects"])});
  ports_.timers->after(kProgramTakes, [done = std::move(done)] { done({}); });
  return 1;
}

}  // namespace systole::sim
