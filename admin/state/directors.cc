#include "admin/state/directors.h"

#include <filesystem>
#include "admin/edit/attribute_sets.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "admin/state/running.h"
#include "balancer/config/load.h"
#include "balancer/config/parameter_table.h"
#include "base/local_time.h"
#include "base/text.h"
#include "cib/rules/resolver.h"

namespace systole::crm {
namespace {

using LvsJson = nlohmann::json;

bool is_director(const Configuration& configuration, pugi::xml_node primitive) {
  if (const auto id = attr(primitive, "template"); !id.empty()) primitive = configuration.find(id);
  const auto type = attr(primitive, "type");
  return attr(primitive, "provider") == "systole" && (type == "LVS" || type == "ldirectord");
}

bool lists_server(const Words& items, const balancer::Endpoint& server) {
  return std::ranges::any_of(items, [&](const std::string& item) {
    const auto pattern = balancer::parse_endpoint(item);
    return pattern && covers(*pattern, server);
  });
}

// Each service as its working director has it.
LvsJson reported_services(const DirectorReports& reports) {
  const bool all_answered =
      std::ranges::all_of(reports, [](const DirectorReport& one) { return one.status.has_value(); });
  LvsJson services = LvsJson::array();
  for (const std::vector<ServiceReport>& directors : working_directors(reports)) {
    LvsJson& service = services.emplace_back(*directors[0].service);
    service["node"] = directors[0].director->node;
    if (directors[0].has_address() || all_answered) continue;
    // The director that has not answered may be the active one. A standby's counts would suggest idle
    // servers.
    for (LvsJson& server : service["servers"])
      for (const char* key :
           {"active_connections", "inactive_connections", "open_connections", "persistent_clients"})
        server[key] = nullptr;
  }
  return services;
}

// The director's own format, with null for what only the director knows.
LvsJson configured_services(const balancer::Config& config) {
  LvsJson services = LvsJson::array();
  for (const auto& service : config.services) {
    LvsJson servers = LvsJson::array();
    for (const auto& server : service.servers) {
      const balancer::Endpoint& endpoint = server.destination.endpoint;
      const bool drained = is_among(endpoint, config.drained) || is_among(endpoint, config.evicted);
      LvsJson entry{{"address", to_string(endpoint.address)},
                    {"port", endpoint.port},
                    {"method", to_string(server.destination.forwarding.method)},
                    {"configured_weight", server.destination.weight},
                    {"state", drained ? "drained" : "unknown"},
                    {"reason", ""}};
      for (const char* key : {"weight", "active_connections", "inactive_connections", "open_connections",
                              "persistent_clients", "evicted", "healthy", "checked"})
        entry[key] = nullptr;
      servers.push_back(std::move(entry));
    }
    services.push_back({{"service", to_string(service.id)},
                        {"protocol", to_string(service.id.protocol)},
                        {"scheduler", service.options.scheduler},
                        {"node", nullptr},
                        {"has_address", nullptr},
                        {"panic", nullptr},
                        {"servers", std::move(servers)}});
  }
  return services;
}

}  // namespace

std::string DirectorResource::parameter(const std::string& name) const {
  cib::rules::Resolver resolver(primitive.root().child("cib"), local_time(cli::host_now()));
  const std::string value(resolver.parameters(primitive, cli::host_name()).get(name));
  const bool has_default_file =
      name == "configfile" && attr(resolver.definition(primitive), "type") == "ldirectord";
  return value.empty() && has_default_file ? balancer::kDefaultConfigFile : value;
}

bool DirectorResource::evicts(const balancer::Endpoint& server) const {
  return lists_server(evicted, server);
}

bool DirectorResource::drains(const balancer::Endpoint& server) const {
  return lists_server(drained, server) || evicts(server);
}

bool has_real_server(const balancer::VirtualService& service, const balancer::Endpoint& server) {
  return std::ranges::any_of(service.servers,
                             [&](const auto& real) { return covers(server, real.destination.endpoint); });
}

bool DirectorResource::may_have(const balancer::Endpoint& server) const {
  const auto read = config();
  return !read || std::ranges::any_of(read->services,
                                      [&](const auto& service) { return has_real_server(service, server); });
}

Result<balancer::Config> DirectorResource::config(const balancer::System& system) const {
  balancer::Parameters parameters;
  // The director gets only these, so a name that it does not know changes nothing.
  for (const balancer::Parameter& known : balancer::parameter_table())
    parameters.emplace(known.name, parameter(std::string(known.name)));
  // Reading a pipe or a device might never end.
  std::error_code ignored;
  if (const auto file = parameters.find("configfile");
      file != parameters.end() && std::filesystem::is_other(file->second, ignored))
    return fail(Errc::kInvalidConfig, "{} is not a regular file", file->second);
  auto loaded = balancer::load_parameters(parameters, system);
  if (!loaded) return fail(loaded.error());
  return std::move(loaded->config);
}

Result<std::vector<DirectorResource>> director_resources(const Configuration& configuration,
                                                         const Words& ids) {
  std::vector<DirectorResource> found;
  std::set<std::string> unmatched(ids.begin(), ids.end());
  walk(configuration.section("resources"), [&](pugi::xml_node node) {
    if (name_of(node) != "primitive" || !is_director(configuration, node)) return;
    bool is_named = ids.empty();
    for (auto owner = node; name_of(owner) != "resources"; owner = owner.parent()) {
      const std::string id(attr(owner, "id"));
      is_named |= std::ranges::count(ids, id) > 0;
      unmatched.erase(id);
    }
    if (!is_named) return;
    const std::string id(attr(node, "id"));
    DirectorResource& director = found.emplace_back(DirectorResource{node, id});
    director.drained = split(director.parameter("drain"), ", \t\n");
    director.evicted = split(director.parameter("evict"), ", \t\n");
  });
  if (!unmatched.empty())
    return fail(Errc::kNotFound, "{} is not a resource of ocf:systole:LVS or ocf:systole:ldirectord",
                *unmatched.begin());
  return found;
}

DirectorSurvey survey_directors(const cli::Context& context, cli::Session* session,
                                std::vector<DirectorResource> directors,
                                const pengine::ClusterStatus& cluster, Seconds timeout) {
  DirectorSurvey survey{std::move(directors)};
  for (const DirectorResource& director : survey.directors) {
    Words& nodes = survey.places[director.id];
    for (const Place& place : places_of(cluster, director.id)) nodes.push_back(place.node);
  }
  survey.reports = ask_directors(context, session, survey.places, timeout);
  return survey;
}

Result<DirectorSurvey> survey_directors(Workspace& workspace, const Words& ids) {
  auto read = workspace.fresh_document();
  if (!read) return fail(read.error());
  auto document = std::make_unique<cib::Document>(std::move(*read));
  auto directors = director_resources(Configuration(document->root()), ids);
  if (!directors) return fail(directors.error());
  const auto cluster = pengine::cluster_status(*document, local_time(workspace.context().now()));
  DirectorSurvey survey = survey_directors(workspace.context(), *workspace.session(), std::move(*directors),
                                           cluster, Seconds(10));
  survey.document = std::move(document);
  return survey;
}

LvsJson DirectorSurvey::status(const DirectorResource& director, const balancer::System& system) const {
  const Words& nodes = places.at(director.id);
  const DirectorReports& said = reports.at(director.id);
  bool live = false;
  Words notes, drained = director.drained;
  for (const std::string& item : director.evicted)
    if (std::ranges::count(drained, item) == 0) drained.push_back(item);
  for (const auto& [node, report] : said) {
    const std::string which = node.empty() ? "The director on this node" : "The director on " + node;
    live |= report.has_value();
    if (!report)
      notes.push_back(fmt::format("{} could not be asked: {}", which, report.error().message));
    else if (const LvsJson refused = report->value("refused", LvsJson());
             refused.is_string() && refused != "")
      notes.push_back(
          fmt::format("{} keeps its previous configuration: {}", which, refused.get<std::string>()));
  }
  if (said.empty() && nodes.empty())
    notes.emplace_back("The director is not running, so there are no weights, connections or check results");
  else if (said.empty())
    notes.push_back(fmt::format(
        "Its director does not run on this node. Weights, connections and check results are on {}",
        nodes[0]));
  return {
      {"resource", director.id},
      {"nodes", nodes},
      {"drained", drained},
      {"live", live},
      {"note", fmt::format("{}", fmt::join(notes, ". "))},
      {"services", live ? reported_services(said)
                        : director.config(system).transform(configured_services).value_or(LvsJson::array())}};
}

}  // namespace systole::crm
