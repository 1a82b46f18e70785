#include "web/api/routes.h"

#include "admin/findings/health.h"
#include "admin/findings/standby/examination.h"
#include "base/text.h"
#include "web/api/agents.h"
#include "web/api/analysis.h"
#include "web/api/configuration_text.h"
#include "web/api/constraint_graph.h"
#include "web/api/findings.h"
#include "web/api/overview.h"
#include "web/api/preview.h"
#include "web/api/resource_form.h"
#include "web/api/settings.h"

namespace systole::web {
namespace {

constexpr int kDefaultDepth = 2;

// The first line of an error is its message, and the others are its details. A refusal that has more to
// tell comes as an answer with the member "error".
Response respond(const Result<Json>& answer) {
  if (answer) return {.status = answer->contains("error") ? 422U : 200U, .body = json_line(*answer)};
  std::vector<std::string> lines;
  for (std::string_view rest = answer.error().message; !rest.empty() || lines.empty();)
    lines.emplace_back(take_until(rest, '\n'));
  const std::string message = lines.front();
  lines.erase(lines.begin());
  if (answer.error().code == Errc::kInvalidConfig) return error_response(422, "rejected", message, lines);
  if (answer.error().code == Errc::kConflict) return error_response(409, "conflict", message, lines);
  return error_response(answer.error());
}

Result<std::string> required_parameter(const Request& request, const std::string& name) {
  std::string value = request.parameter(name);
  if (value.empty()) return fail(Errc::kInvalidArgument, "The query parameter \"{}\" is missing", name);
  return value;
}

// The handlers, and the little that they keep between requests. Used by several threads at once.
class Api {
 public:
  Api(const Paths& paths, Connect connect)
      : context_(cli::process_context(kClientName, {})), connect_(std::move(connect)) {
    context_.paths = paths;
    context_.choice = {};  // CIB_file and CIB_shadow mean nothing to a server.
  }

  Result<Json> get_overview(const Request& request, cli::Session& cluster) {
    auto seen = sight(request, cluster, true);
    if (!seen) return fail(seen.error());
    return read_overview_input(cluster, std::move(*seen)).transform([&](const OverviewInput& input) {
      Json json = overview(context_, &cluster, input);
      json["user"] = {{"name", request.user}, {"read_only", input.sight.info().read_only}};
      json["tasks"] = tasks_.list(request.identity.user);
      return json;
    });
  }

  Result<Json> get_tasks(const Request& request, cli::Session&) {
    return Json{{"tasks", tasks_.list(request.identity.user)}};
  }

  Result<Json> get_health(const Request& request, cli::Session& cluster) {
    return sight(request, cluster, true).transform([&](const Sight& seen) {
      Mask mask(seen.whole());
      return Json{
          {"findings",
           console_findings(health(context_, cluster, seen, cli::HealthChecks::kWorkOfCommand), mask)}};
    });
  }

  Result<Json> get_lvs(const Request& request, cli::Session& cluster) {
    return sight(request, cluster).transform([&](const Sight& seen) {
      return load_balancers(context_, &cluster, seen);
    });
  }

  Result<Json> get_settings(const Request&, cli::Session& cluster) {
    return cluster.document().transform(settings);
  }

  Result<Json> get_resource(const Request& request, cli::Session& cluster) {
    const auto id = required_parameter(request, "id");
    if (!id) return fail(id.error());
    return read_configuration(cluster).and_then([&](const cib::Document& document) {
      return resource_form(document, *id, declared_secrets(cluster, document));
    });
  }

  Result<Json> get_explanation(const Request& request, cli::Session& cluster) {
    const auto id = required_parameter(request, "resource");
    if (!id) return fail(id.error());
    return sight(request, cluster).and_then([&](const Sight& seen) {
      return explanation(seen, local_time(context_.now()), *id, request.parameter("node"));
    });
  }

  Result<Json> get_standbys(const Request& request, cli::Session& cluster) {
    const auto id = required_parameter(request, "resource");
    if (!id) return fail(id.error());
    return sight(request, cluster).and_then([&](const Sight& seen) {
      return standbys(cluster, seen, local_time(context_.now()), *id);
    });
  }

  Result<Json> get_constraints(const Request& request, cli::Session& cluster) {
    const auto id = required_parameter(request, "resource");
    if (!id) return fail(id.error());
    const std::string given = request.parameter("depth");
    if (request.query.contains("depth") && (given.size() != 1 || given < "1" || given > "5"))
      return fail(Errc::kInvalidArgument, "The query parameter \"depth\" must be a number from 1 to 5");
    const int depth = given.empty() ? kDefaultDepth : given[0] - '0';
    return read_configuration(cluster).and_then(
        [&](const cib::Document& document) { return constraint_graph(document, *id, depth); });
  }

  // Only the ring tells which nodes get a quorum device's vote.
  Result<Json> get_whatif(const Request& request, cli::Session& cluster) {
    cli::refresh_examination(cluster);
    return sight(request, cluster, true).transform([&](const Sight& seen) {
      return single_failures(seen, local_time(context_.now()));
    });
  }

  Result<Json> get_scenario(const Request& request, cli::Session& cluster) {
    constexpr std::size_t kMostEvents = 16;
    const auto events = split(request.parameter("events"), ";");
    if (events.empty() || events.size() > kMostEvents ||
        request.parameter("events").size() > 128 * kMostEvents)
      return fail(Errc::kInvalidArgument,
                  "The query parameter \"events\" must have 1 to {} events, separated by semicolons",
                  kMostEvents);
    cli::refresh_examination(cluster);
    return sight(request, cluster, true).and_then([&](const Sight& seen) {
      return scenario(seen, local_time(context_.now()), events);
    });
  }

  Result<Json> get_agents(const Request&, cli::Session& cluster) { return agent_list(cluster); }

  Result<Json> get_agent(const Request& request, cli::Session& cluster) {
    return required_parameter(request, "name").and_then([&](const std::string& name) {
      return agent_description(cluster, name);
    });
  }

  Result<Json> get_configuration(const Request& request, cli::Session& cluster) {
    return read_configuration(cluster)
        .and_then([&](const cib::Document& document) {
          return configuration_text(document, request.parameter("id"), declared_secrets(cluster, document));
        })
        .transform(
            [](const ConfigurationText& shown) { return Json{{"text", shown.text}, {"base", shown.base}}; });
  }

  Result<Json> post_preview(const Request& request, cli::Session& cluster) {
    return action_body(request, cluster).and_then([&](const Json& body) {
      return preview({context_, cluster, request.identity, connect_}, body);
    });
  }

  Result<Json> post_confirm(const Request& request, cli::Session& cluster) {
    return action_body(request, cluster).and_then([&](const Json& body) {
      return confirm({context_, cluster, request.identity, connect_}, body, tasks_);
    });
  }

 private:
  Result<Sight> sight(const Request& request, cli::Session& cluster, bool ring = false) const {
    return Sight::read(cluster, request.identity, connect_, ring);
  }

  // No work is spent on the body of a user who may change nothing.
  Result<Json> action_body(const Request& request, cli::Session& cluster) const {
    const auto info = cluster.info();
    if (!info) return fail(info.error());
    if (info->read_only)
      return fail(Errc::kDenied, "Permission denied: user {} may not change any part of the CIB",
                  request.user);
    return parse_request_body(request.body);
  }

  // Without the status, which is most of a large CIB.
  static Result<cib::Document> read_configuration(cli::Session& cluster) {
    return cluster.cib({.section = "configuration"}).and_then([](const std::string& xml) {
      return cib::Document::parse("<cib>" + xml + "</cib>");
    });
  }

  cli::Context context_;
  Connect connect_;
  Tasks tasks_;
};

}  // namespace

void add_api_routes(RouteTable& routes, const Paths& paths, const Connect& connect) {
  const auto api = std::make_shared<Api>(paths, connect);
  const auto add = [&](const char* method, const std::string& name,
                       Result<Json> (Api::*handler)(const Request&, cli::Session&),
                       std::vector<std::string> parameters = {}) {
    routes.add({method, "/api/v1/" + name,
                [api, handler](const Request& request, cli::Session& cluster) {
                  return respond(std::invoke(handler, *api, request, cluster));
                },
                std::move(parameters)});
  };
  add("GET", "overview", &Api::get_overview);
  add("GET", "health", &Api::get_health);
  add("GET", "lvs", &Api::get_lvs);
  add("GET", "resource", &Api::get_resource, {"id"});
  add("GET", "explanation", &Api::get_explanation, {"resource", "node"});
  add("GET", "standbys", &Api::get_standbys, {"resource"});
  add("GET", "constraints", &Api::get_constraints, {"resource", "depth"});
  add("GET", "whatif", &Api::get_whatif);
  add("GET", "scenario", &Api::get_scenario, {"events"});
  add("GET", "settings", &Api::get_settings);
  add("GET", "tasks", &Api::get_tasks);
  add("GET", "agents", &Api::get_agents);
  add("GET", "agent", &Api::get_agent, {"name"});
  add("GET", "configuration", &Api::get_configuration, {"id"});
  add("POST", "preview", &Api::post_preview);
  add("POST", "confirm", &Api::post_confirm);
}

}  // namespace systole::web
