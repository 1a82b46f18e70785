#include "cli/crm/commands/move.h"

#include <algorithm>
#include <ctime>

#include "admin/changes/forecast.h"
#include "admin/changes/move_obstacle.h"
#include "admin/edit/agents.h"
#include "admin/language/xml.h"
#include "admin/state/running.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cib/document/values.h"

namespace systole::crm {
namespace {

struct Request {
  std::string rsc, node;
  std::optional<Seconds> lifetime;
  bool force = false;
};

// RSC [NODE] [LIFETIME] [force]: a node is recognised by its name, a lifetime by its form.
Result<Request> parse_request(const Words& args, const Configuration& configuration) {
  Request request{args[0], {}, {}, false};
  if (!configuration.find_resource(request.rsc))
    return fail(Errc::kNotFound, "{}", configuration.missing("resource", request.rsc));
  for (std::size_t i = 1; i < args.size(); ++i) {
    if (args[i] == "force" || args[i] == "-f") {
      request.force = true;
    } else if (request.node.empty() && configuration.find_node(args[i])) {
      request.node = object_id(configuration.find_node(args[i]));
    } else if (auto lifetime = parse_lifetime(args[i]); lifetime && !request.lifetime) {
      request.lifetime = *lifetime;
    } else {
      Words nodes;
      for (const auto node : configuration.section("nodes").children("node"))
        nodes.push_back(object_id(node));
      return fail(
          Errc::kInvalidArgument,
          "'{}' is neither a node of this cluster nor a lifetime (PT1H, P30D, 30min; months, years and dates "
          "are not offered){}",
          args[i], cib::did_you_mean(args[i], nodes));
    }
  }
  return request;
}

void drop(Configuration& configuration, const std::string& id) {
  auto place = configuration.section("constraints");
  for (auto constraint : elements(place))
    if (attr(constraint, "id") == id) place.remove_child(constraint);
}

// With a lifetime the node stands in the rule.
std::string_view node_of(pugi::xml_node constraint) {
  for (const auto part : elements(constraint.child("rule")))
    if (attr(part, "attribute") == "#uname") return attr(part, "value");
  return attr(constraint, "node");
}

void add_constraint(Configuration& configuration, const Request& request, const std::string& node,
                    bool prefer, WallTime now) {
  const std::string id =
      prefer ? "cli-prefer-" + request.rsc : fmt::format("cli-ban-{}-on-{}", request.rsc, node);
  drop(configuration, id);
  auto constraint = add_child(configuration.make_section("constraints"), "rsc_location", id);
  set_attr(constraint, "rsc", request.rsc);
  set_attr(constraint, "role", "Started");
  const char* score = prefer ? "INFINITY" : "-INFINITY";
  if (!request.lifetime) {
    set_attr(constraint, "node", node);
    set_attr(constraint, "score", score);
    return;
  }
  const std::string rule_id = id + "-rule";
  auto rule = add_child(constraint, "rule", rule_id);
  set_attr(rule, "score", score);
  set_attr(rule, "boolean-op", "and");
  auto where = add_child(rule, "expression", rule_id + "-expression");
  set_attr(where, "operation", "eq");
  set_attr(where, "attribute", "#uname");
  set_attr(where, "value", node);
  set_attr(where, "type", "string");
  auto until = add_child(rule, "date_expression", rule_id + "-until");
  set_attr(until, "operation", "lt");
  set_attr(until, "end", utc_text(now + *request.lifetime));
}

Result<cib::Document> live_document(Shell& shell) {
  auto session = shell.session();
  if (!session) return fail(session.error());
  return (*session)->document();
}

// The one node that a resource has to leave. Error: it runs nowhere, or on several.
Result<std::string> only_place(const pengine::ClusterStatus& status, const std::string& rsc) {
  auto places = places_of(status, rsc);
  if (places.empty()) return fail(Errc::kInvalidArgument, "{} is not running: name the node", rsc);
  if (places.size() > 1) {
    std::erase_if(places, [](const Place& place) { return !place.promoted; });
    if (places.size() != 1)
      return fail(Errc::kInvalidArgument, "{} runs on several nodes: name the node", rsc);
  }
  return places.front().node;
}

std::string how_long(const Request& request, WallTime now) {
  if (!request.lifetime) return fmt::format("It stays until `crm resource clear {}`", request.rsc);
  return fmt::format("It expires at {}; `crm resource clear {}` ends it earlier",
                     utc_text(now + *request.lifetime), request.rsc);
}

// Whether `move` or `ban` made the constraint.
bool is_move_constraint(pugi::xml_node constraint) {
  const std::string rsc(attr(constraint, "rsc"));
  const auto id = attr(constraint, "id");
  return id == "cli-prefer-" + rsc || id == "cli-standby-" + rsc || id.starts_with("cli-ban-" + rsc + "-on-");
}

bool concerns_node(pugi::xml_node constraint, const std::string& node) {
  return equal_ignoring_case(node_of(constraint), node) ||
         equal_ignoring_case(attr(constraint, "id"),
                             fmt::format("cli-ban-{}-on-{}", attr(constraint, "rsc"), node));
}

// The ids of its members and its containers.
std::set<std::string_view> relatives_of(pugi::xml_node resource) {
  std::set<std::string_view> ids;
  walk(resource, [&](pugi::xml_node part) {
    if (part != resource && is_resource(part)) ids.insert(attr(part, "id"));
  });
  for (auto parent = resource.parent(); is_resource(parent); parent = parent.parent())
    ids.insert(attr(parent, "id"));
  return ids;
}

}  // namespace

Result<Seconds> parse_lifetime(std::string_view text) {
  constexpr auto kLongest = std::chrono::hours(200 * 365 * 24);  // Its end has to be a WallTime.
  // Only weeks and days before the T: whoever writes "P30M" means minutes, not months.
  const std::string_view date = text.substr(0, text.find_first_of("Tt"));
  const bool doubtful =
      date.find_first_of("Pp") != date.npos && date.find_first_not_of("Pp0123456789WDwd") != date.npos;
  const auto length = cib::parse_duration(text);
  if (doubtful || !length || *length < Seconds(1) || *length > kLongest)
    return fail(Errc::kParse, "'{}' is no lifetime (PT1H30M, P1D, 30min)", text);
  return std::chrono::duration_cast<Seconds>(*length);
}

std::string utc_text(WallTime when) {
  const std::time_t seconds = static_cast<std::time_t>(epoch_seconds(when));
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}Z", parts.tm_year + 1900, parts.tm_mon + 1,
                     parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec);
}

bool run_move(Shell& shell, const Invocation& call) {
  if (call.args.empty() || call.args.size() > 4) return shell.usage(call);
  auto document = live_document(shell);
  if (!document) return shell.error(document.error());
  auto request = parse_request(call.args, Configuration(document->root()));
  if (!request) return shell.error(request.error());
  const auto status = pengine::cluster_status(*document, local_time(shell.context().now()));
  const bool away = request->node.empty();
  const auto node = away ? only_place(status, request->rsc) : Result<std::string>(request->node);
  if (!node) return shell.error(node.error());
  const auto places = places_of(status, request->rsc);
  const bool there = places.size() == 1 && places.front().node == request->node;
  if (there && !request->force && shell.live())
    return shell.error(
        fmt::format("{} is already running on {}; nothing to move (force makes the constraint all the same)",
                    request->rsc, request->node));
  const WallTime now = shell.context().now();
  const auto constrain = [&](Configuration& c) -> Result<void> {
    drop(c, away ? "cli-prefer-" + request->rsc : fmt::format("cli-ban-{}-on-{}", request->rsc, *node));
    add_constraint(c, *request, *node, !away, now);
    return {};
  };
  if (!shell.change(constrain)) return false;
  shell.info(
      fmt::format("Move constraint created for {} {} {}", request->rsc, away ? "away from" : "to", *node));
  shell.info(how_long(*request, now));
  if (Configuration moved(document->root()); shell.live() && has_status(*document) && constrain(moved))
    if (const auto obstacle = move_obstacle(*document, now, request->rsc, request->node))
      shell.warn(*obstacle);
  return shell.settle();
}

bool run_ban(Shell& shell, const Invocation& call) {
  if (call.args.empty() || call.args.size() > 4) return shell.usage(call);
  auto document = live_document(shell);
  if (!document) return shell.error(document.error());
  auto request = parse_request(call.args, Configuration(document->root()));
  if (!request) return shell.error(request.error());
  if (request->node.empty()) {
    auto place =
        only_place(pengine::cluster_status(*document, local_time(shell.context().now())), request->rsc);
    if (!place) return shell.error(place.error());
    request->node = *place;
  }
  const WallTime now = shell.context().now();
  const bool done = shell.change([&](Configuration& c) -> Result<void> {
    add_constraint(c, *request, request->node, false, now);
    return {};
  });
  if (!done) return false;
  shell.info(fmt::format("Ban constraint created for {} to {}", request->rsc, request->node));
  shell.info(how_long(*request, now));
  return shell.settle();
}

bool run_clear(Shell& shell, const Invocation& call) {
  if (call.args.empty() || call.args.size() > 2) return shell.usage(call);
  const std::string& rsc = call.args[0];
  const std::string node = call.args.size() == 2 ? call.args[1] : "";
  Words removed, remarks;
  const bool done = shell.change([&](Configuration& c) -> Result<void> {
    const auto resource = c.find_resource(rsc);
    if (!resource) return fail(Errc::kNotFound, "{}", c.missing("resource", rsc));
    const auto relatives = relatives_of(resource);
    auto place = c.section("constraints");
    for (auto constraint : elements(place)) {
      if (!is_move_constraint(constraint) || (!node.empty() && !concerns_node(constraint, node))) continue;
      const auto id = attr(constraint, "id"), owner = attr(constraint, "rsc");
      if (relatives.contains(owner))
        remarks.push_back(fmt::format("{} stays; `crm resource clear {}` removes it", id, owner));
      if (owner != rsc) continue;
      removed.emplace_back(id);
      place.remove_child(constraint);
    }
    return {};
  });
  if (!done) return false;
  shell.info(removed.empty()
                 ? fmt::format("{} has no migration constraints{}", rsc, node.empty() ? "" : " for " + node)
                 : fmt::format("Removed migration constraints for {}: {}", rsc, join(removed, ", ")));
  for (const auto& remark : remarks) shell.info(remark);
  return shell.settle();
}

}  // namespace systole::crm
