#include "web/api/routes.h"

#include <mutex>

#include "web/api/agents.h"
#include "web/api/analysis.h"
#include "web/api/configuration_text.h"
#include "web/api/constraint_graph.h"
#include "web/api/overview.h"
#include "web/api/preview.h"
#include "web/api/resource_form.h"

namespace systole::web {
namespace {

constexpr int kDefaultDepth = 2;

// The first line of an error is its message, and the others are its details.
Response respond(const Result<Json>& answer) {
  if (answer) return {.body = json_line(*answer)};
  std::vector<std::string> lines;
  for (std::string_view rest = answer.error().message; !rest.empty() || lines.empty();) {
    lines.emplace_back(rest.substr(0, rest.find('\n')));
    rest.remove_prefix(std::min(lines.back().size() + 1, rest.size()));
  }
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
  explicit Api(const Paths& paths) : context_(cli::process_context(kClientName, {})) {
    context_.paths = paths;
    context_.choice = {};  // CIB_file and CIB_shadow mean nothing to a server.
  }

  Result<Json> get_overview(const Request& request, cli::Session& cluster) {
    return read_overview_input(cluster).map([&](const OverviewInput& input) {
      Json json = overview(context_, input);
      json["user"] = {{"name", request.user}, {"read_only", input.info.read_only}};
      return json;
    });
  }

  Result<Json> get_health(const Request&, cli::Session& cluster) { return health(context_, cluster); }

  Result<Json> get_lvs(const Request&, cli::Session& cluster) {
    return cluster.document().map(
        [&](const cib::Document& document) { return load_balancers(context_, document); });
  }

  Result<Json> get_resource(const Request& request, cli::Session& cluster) {
    const auto id = required_parameter(request, "id");
    if (!id) return fail(id.error());
    return read_configuration(cluster).and_then(
        [&](const cib::Document& document) { return resource_form(document, *id); });
  }

  Result<Json> get_explanation(const Request& request, cli::Session& cluster) {
    const auto id = required_parameter(request, "resource");
    if (!id) return fail(id.error());
    auto document = cluster.document();
    if (!document) return fail(document.error());
    const auto info = cluster.info();
    if (!info) return fail(info.error());
    return explanation(std::move(*document), *info, local_time(context_.now()), *id,
                       request.parameter("node"));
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

  // A survey of a large cluster takes seconds. One at a time leaves the other worker threads for the
  // overview.
  Result<Json> get_whatif(const Request&, cli::Session& cluster) {
    constexpr Seconds kPatience{2};
    const std::unique_lock turn(survey_mutex_, std::chrono::system_clock::now() + kPatience);
    if (!turn)
      return fail(Errc::kUnavailable,
                  "The single failures are being worked out for another request; try again shortly");
    const auto info = cluster.info();
    if (!info) return fail(info.error());
    return cluster.document().map([&](const cib::Document& document) {
      return single_failures(document, local_time(context_.now()), *info);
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
          return configuration_text(document, request.parameter("id"));
        })
        .map([](const ConfigurationText& shown) {
          return Json{{"text", shown.text}, {"base", shown.base}};
        });
  }

  Result<Json> post_preview(const Request& request, cli::Session& cluster) {
    return parse_request_body(request.body).and_then([&](const Json& body) {
      return preview(context_, cluster, request.user, body);
    });
  }

  Result<Json> post_confirm(const Request& request, cli::Session& cluster) {
    return parse_request_body(request.body).and_then([&](const Json& body) {
      return confirm(context_, cluster, request.user, body);
    });
  }

 private:
  // Without the status, which is most of a large CIB.
  static Result<cib::Document> read_configuration(cli::Session& cluster) {
    return cluster.cib({.section = "configuration"}).and_then([](const std::string& xml) {
      return cib::Document::parse("<cib>" + xml + "</cib>");
    });
  }

  cli::Context context_;
  std::timed_mutex survey_mutex_;
};

}  // namespace

void add_api_routes(RouteTable& routes, const Paths& paths) {
  const auto api = std::make_shared<Api>(paths);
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
  add("GET", "constraints", &Api::get_constraints, {"resource", "depth"});
  add("GET", "whatif", &Api::get_whatif);
  add("GET", "agents", &Api::get_agents);
  add("GET", "agent", &Api::get_agent, {"name"});
  add("GET", "configuration", &Api::get_configuration, {"id"});
  add("POST", "preview", &Api::post_preview);
  add("POST", "confirm", &Api::post_confirm);
}

}  // namespace systole::web
