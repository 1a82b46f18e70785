// What the running directors of the load balancer say: the one on this node, and through the daemon those on
// others.
#pragma once

#include <map>
#include <nlohmann/json.hpp>

#include "admin/session/context.h"

namespace systole::crm {

struct DirectorReport {
  std::string node;  // Empty: this one, whose name is not known.
  // As in docs/reference/ldirectord.md. kNotFound: no director of the resource runs there.
  Result<nlohmann::json> status;
};
using DirectorReports = std::vector<DirectorReport>;

// `places`: for each resource, the nodes on which the cluster runs it. The result has this node's report
// first, if a director runs here, and then one for each other place. Without a session, only this node is
// asked.
std::map<std::string, DirectorReports> ask_directors(
    const cli::Context& context, cli::Session* session,
    const std::map<std::string, std::vector<std::string>>& places, Seconds timeout);

// One virtual service as one director has it.
struct ServiceReport {
  const DirectorReport* director;
  const nlohmann::json* service;

  bool has_address() const { return service->value("has_address", nlohmann::json()) == true; }
  bool is_udp() const;
};
// For each virtual service, the directors that may have clients, the likeliest first: those with the virtual
// address, or else all. The others count nothing, or connections of which they have only been told.
std::vector<std::vector<ServiceReport>> working_directors(const DirectorReports& reports);

}  // namespace systole::crm
