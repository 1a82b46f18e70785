// Move, ban and clear: the constraints cli-prefer-RSC and cli-ban-RSC-on-NODE, as crm_resource makes them.
#include <ctime>
#include "admin/changes/forecast.h"
#include "admin/changes/move_obstacle.h"
#include "admin/edit/attribute_sets.h"
#include "admin/language/attributes.h"
#include "admin/operations/operations.h"
#include "admin/state/running.h"
#include "base/text.h"
#include "cib/document/values.h"

namespace systole::crm {
namespace {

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

void add_constraint(Configuration& configuration, const Move& request, const std::string& node, bool prefer,
                    WallTime now) {
  const std::string id =
      prefer ? "cli-prefer-" + request.resource : fmt::format("cli-ban-{}-on-{}", request.resource, node);
  drop(configuration, id);
  auto constraint = add_child(configuration.make_section("constraints"), "rsc_location", id);
  set_attr(constraint, "rsc", request.resource);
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

// The one node that a resource has to leave. Error: it runs nowhere, or on several.
Result<std::string> only_place(const cib::Document& document, const pengine::ClusterStatus& status,
                               const std::string& rsc) {
  // It could only be banned from its own container, which would stop it.
  if (const auto parent = Configuration(document.root()).find_resource(rsc).parent();
      name_of(parent) == "bundle")
    return fail(Errc::kInvalidArgument, "{} runs in the bundle {}: name the bundle instead", rsc,
                object_id(parent));
  auto places = places_of(status, rsc);
  if (places.empty()) return fail(Errc::kInvalidArgument, "{} is not running: name the node", rsc);
  if (places.size() > 1) {
    std::erase_if(places, [](const Place& place) { return !place.promoted; });
    if (places.size() != 1)
      return fail(Errc::kInvalidArgument, "{} runs on several nodes: name the node", rsc);
  }
  return places.front().node;
}

std::string how_long(const Move& request, WallTime now) {
  if (!request.lifetime) return fmt::format("It stays until `crm resource clear {}`", request.resource);
  return fmt::format("It expires at {}; `crm resource clear {}` ends it earlier",
                     utc_text(now + *request.lifetime), request.resource);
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

Result<void> add(Workspace& workspace, const Move& request, Change& change) {
  const WallTime now = workspace.context().now();
  const auto status = pengine::cluster_status(change.copy.base, local_time(now));
  const std::string& id = request.resource;
  const bool away = request.node.empty();
  const auto node = away ? only_place(change.copy.base, status, id) : Result<std::string>(request.node);
  if (!node) return fail(node.error());
  const auto places = places_of(status, id);
  if (places.size() == 1 && places.front().node == request.node && !request.force && workspace.live())
    return fail(Errc::kExists,
                "{} is already running on {}; nothing to move (force makes the constraint all the same)", id,
                request.node);
  Configuration configuration = change.configuration();
  drop(configuration, away ? "cli-prefer-" + id : fmt::format("cli-ban-{}-on-{}", id, *node));
  add_constraint(configuration, request, *node, !away, now);
  change.tell(fmt::format("Move constraint created for {} {} {}", id, away ? "away from" : "to", *node));
  change.tell(how_long(request, now));
  if (!workspace.live() || !has_status(change.copy.mine) ||
      workspace.cluster_info().value_or(cli::ClusterInfo()).partial_view)
    return {};
  if (const auto obstacle = move_obstacle(change.copy.mine, now, id, request.node))
    change.notes.push_back({Note::Severity::kWarning, Note::Kind::kConsequence, id, *obstacle});
  return {};
}

Result<void> add(Workspace& workspace, const Ban& request, Change& change) {
  const WallTime now = workspace.context().now();
  const auto node =
      request.node.empty()
          ? only_place(change.copy.base, pengine::cluster_status(change.copy.base, local_time(now)),
                       request.resource)
          : Result<std::string>(request.node);
  if (!node) return fail(node.error());
  const Move away{request.resource, "", request.lifetime};
  Configuration configuration = change.configuration();
  add_constraint(configuration, away, *node, false, now);
  change.tell(fmt::format("Ban constraint created for {} to {}", request.resource, *node));
  change.tell(how_long(away, now));
  return {};
}

Result<void> add(Workspace&, const ClearMoves& request, Change& change) {
  const auto& [rsc, node] = request;
  const Configuration c = change.configuration();
  Words removed, remarks;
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
  change.tell(removed.empty()
                  ? fmt::format("{} has no migration constraints{}", rsc, node.empty() ? "" : " for " + node)
                  : fmt::format("Removed migration constraints for {}: {}", rsc, join(removed, ", ")));
  for (const auto& remark : remarks) change.tell(remark);
  return {};
}

}  // namespace systole::crm
