// The load balancer's resources, and what their directors report.
#pragma once

#include <nlohmann/json.hpp>
#include "admin/edit/configuration.h"
#include "admin/session/workspace.h"
#include "admin/state/director_reports.h"
#include "balancer/config/model.h"
#include "balancer/config/system.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::crm {

// A resource of ocf:systole:LVS or ocf:systole:ldirectord.
struct DirectorResource {
  pugi::xml_node primitive;
  std::string id;
  std::vector<std::string> drained, evicted;  // The items of its parameters `drain` and `evict`.

  std::string parameter(const std::string& name) const;
  bool evicts(const balancer::Endpoint& server) const;
  bool drains(const balancer::Endpoint& server) const;  // Or evicts.
  // Also true if the configuration cannot be read here.
  bool may_have(const balancer::Endpoint& server) const;
  // Fails if, for example, its file is only on other nodes.
  Result<balancer::Config> config(const balancer::System& system = balancer::real_system()) const;
};

bool has_real_server(const balancer::VirtualService& service, const balancer::Endpoint& server);

// Those with the given ids or inside the given groups and clones, or all of them.
Result<std::vector<DirectorResource>> director_resources(const Configuration& configuration,
                                                         const Words& ids);

struct DirectorSurvey {
  std::vector<DirectorResource> directors;
  std::map<std::string, Words> places;  // By resource, as the reports are.
  std::map<std::string, DirectorReports> reports;
  std::unique_ptr<cib::Document> document;  // Holds the directors' primitives, unless the caller does.

  // As `crm lvs status` prints it in JSON. `system` reads the configuration of a director that has not
  // reported.
  nlohmann::json status(const DirectorResource& director,
                        const balancer::System& system = balancer::real_system()) const;
};

// Without a session, only this node's directors are asked.
DirectorSurvey survey_directors(const cli::Context& context, cli::Session* session,
                                std::vector<DirectorResource> directors,
                                const pengine::ClusterStatus& cluster, Seconds timeout);
// Those with the given ids, or all of them, as they are now.
Result<DirectorSurvey> survey_directors(Workspace& workspace, const Words& ids);

}  // namespace systole::crm
