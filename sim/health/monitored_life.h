// MonitoredLife: what the daemon runs beside its node for health alerts, on simulated ports. Health is
// evaluated from the answers of the local API, as `crm cluster health` does it, but without the host's files.
#pragma once

#include "admin/findings/finding.h"
#include "controller/api/service.h"
#include "controller/health/health_alerts.h"
#include "ipc/systole.pb.h"
#include "sim/cluster/cluster.h"

namespace systole::sim {

struct HealthAlert {
  std::string id, kind, object, host;
  bool begins = false;
  std::vector<std::string> affects = {};
};

// Makes the product lie, to show that the checkers notice it.
struct Distortion {
  std::function<void(cli::Findings&)> of_findings = {};
  std::function<bool(const HealthAlert&)> loses = {};
};

class MonitoredLife : private Processes {
 public:
  using Evaluated = std::function<void(cli::Findings&)>;
  // `evaluated` hears of every evaluation, and `alerted` of every call of the alert agent.
  MonitoredLife(World& world, Cluster::Machine& machine, Evaluated evaluated,
                std::function<void(const HealthAlert&)> alerted);

  void evaluate(const Evaluated& done = {});

 private:
  using Answered = std::function<void(const ipc::Response&)>;

  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override;
  void kill(Id /*process*/, int /*signal*/) override {}
  void ask(const ipc::Request& request, Answered answered);
  void check(const controller::health::Checked& done);

  Cluster::Machine& machine_;
  Evaluated evaluated_;
  std::function<void(const HealthAlert&)> alerted_;
  Ports ports_;
  std::map<controller::Service::Connection, Answered> asked_;
  controller::Service::Connection connections_ = 0;
  controller::Service service_;
  controller::Alerts alerts_;
  controller::health::HealthAlerts health_;
};

}  // namespace systole::sim
