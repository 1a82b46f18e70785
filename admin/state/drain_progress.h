// How far a real server's drain or its return has come, by the directors' reports. Pure.
#pragma once

#include "admin/state/director_reports.h"
#include "balancer/config/address.h"

namespace systole::crm {

struct DrainProgress {
  std::vector<std::string> unknown =
      {};  // "NODE: why", for each director that may have clients and gave no report.
  std::vector<std::string> pending = {};  // The nodes whose director still gives the server new clients.
  std::int64_t connections = 0;           // Established ones, and UDP flows.
  std::int64_t persistent_clients = 0;
  bool has_udp_flows = false;
  bool answered = false, found = false;  // Some director has reported; some director has the server.

  // With `evicted`, persistent clients do not count: their next connection goes elsewhere.
  void add(const DirectorReports& reports, const balancer::Endpoint& server, bool evicted);
  bool idle() const {
    return unknown.empty() && pending.empty() && connections == 0 && persistent_clients == 0;
  }
};

// Whether a director has the server, other than as a fallback.
bool reports_server(const DirectorReports& reports, const balancer::Endpoint& server);

// A verdict may be older than the server's restart, so only a check that ended after the first look counts.
class ReturnWatch {
 public:
  explicit ReturnWatch(const balancer::Endpoint& server) : server_(server) {}

  // Each names a node or a service in which the server is not back yet.
  std::vector<std::string> obstacles(const DirectorReports& reports);

 private:
  balancer::Endpoint server_;
  std::map<std::string, nlohmann::json> first_checks_;  // By node, service and port.
};

}  // namespace systole::crm
