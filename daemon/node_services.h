// NodeServices: what the daemon runs beside its Node and the simulator does not: alerts, saved scheduler
// inputs, cib.xml, the availability record, the exchange of secrets, the examination of standbys and the end
// of passing failures. They observe the node. Only the exchange holds it up, briefly, when it joins.
#pragma once

#include <optional>

#include "controller/alerts/alerts.h"
#include "controller/api/service.h"
#include "controller/availability/recorder.h"
#include "controller/health/host_reports.h"
#include "controller/secrets/exchange.h"
#include "controller/standby/examiner.h"
#include "daemon/alerts/health_command.h"
#include "daemon/alerts/unprivileged_processes.h"
#include "daemon/archive/archiver.h"
#include "daemon/archive/exporter.h"
#include "daemon/archive/record_file.h"
#include "daemon/director_reader.h"
#include "daemon/resource_log.h"
#include "ipc/peer.h"
#include "lrmd/watch/passing_failures.h"

namespace systole::daemon {

class NodeServices {
 public:
  // Must outlive the node and its scheduler.
  NodeServices(Ports ports, Logger log, const Paths& paths, const std::string& node_name);

  Archiver& archiver() { return archiver_; }
  // Before Node::start(). `inherited` gives the daemon's environment as agents get it.
  void observe(controller::Node& node, std::function<lrmd::Environment()> inherited);
  controller::Service::Host for_api();
  void started(controller::Node& node);     // After Node::start().
  void finish(std::function<void()> done);  // The node has left the cluster.

 private:
  std::map<std::string, std::string> warnings();
  void recall(ipc::Status& status) const;
  void test_alert(const ipc::TestAlertRequest& request,
                  const std::function<void(const ipc::Response&)>& done);

  Ports ports_;
  Ports as_root_;  // Its processes are not those of `ports_`, which give up their rights.
  Logger log_;
  Paths paths_;
  Archiver archiver_;
  std::optional<Exporter> exporter_;
  DirectorReader directors_;
  UnprivilegedProcesses unprivileged_, as_daemon_;
  controller::Node* node_ = nullptr;
  std::optional<controller::Alerts> alerts_;
  std::optional<HealthCommand> cluster_check_, host_check_;
  std::optional<ResourceLog> resource_log_;
  std::optional<controller::standby::Examiner> examiner_;
  std::optional<controller::health::HostReports> host_reports_;
  std::optional<controller::health::HealthAlerts> health_alerts_;
  std::unique_ptr<RecordFile> record_file_;  // Null until the recorder opens it.
  std::optional<controller::availability::Recorder> recorder_;
  std::optional<controller::secrets::Exchange> secrets_;
  std::optional<lrmd::PassingFailures> passing_failures_;
};

// The peer, or the user whom the request names if the peer is unrestricted.
controller::Service::Caller caller_of(const ipc::Peer& peer, const ipc::Request& request);

}  // namespace systole::daemon
