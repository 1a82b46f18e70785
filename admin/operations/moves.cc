// Move, ban and clear: the constraints cli-prefer-RSC and cli-ban-RSC-on-NODE, with Pacemaker's ids.
#include "admin/changes/forecast.h"
#include "admin/changes/move_obstacle.h"
#include "admin/operations/guest_moves.h"
#include "admin/operations/marked.h"
#include "admin/operations/operations.h"
#include "admin/session/document_session.h"
#include "admin/state/running.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "cib/tree/marks.h"
#include "pengine/analysis/prediction/primary_moves.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

bool is_preference(pugi::xml_node constraint) { return attr(constraint, "id").starts_with("cli-prefer-"); }

bool is_about_primary(pugi::xml_node constraint) {
  return attr(constraint, "role") == "Promoted" || attr(constraint, "role") == "Master";
}

// Its rule may name only the replica's host, so the id names the replica.
std::string handover_id(std::string_view bundle, const std::string& replica) {
  return cli::xml_id(fmt::format("cli-prefer-{}-on-{}", bundle, replica));
}

bool hands_over_to(pugi::xml_node constraint, const std::string& replica) {
  return equal_ignoring_case(attr(constraint, "id"), handover_id(attr(constraint, "rsc"), replica));
}

bool concerns_node(pugi::xml_node constraint, const std::string& node) {
  // With a lifetime the node stands in the rule.
  const pugi::xml_node test = constraint.child("rule").find_child_by_attribute("attribute", "#uname");
  return equal_ignoring_case(test.empty() ? attr(constraint, "node") : attr(test, "value"), node) ||
         equal_ignoring_case(attr(constraint, "id"), ban_id(constraint.attribute("rsc").value(), node)) ||
         hands_over_to(constraint, node);
}

Words guests_on(const std::string& host, const cib::Document& document, WallTime now) {
  const auto status = pengine::cluster_status(document, local_time(now));
  Words names;
  for (const pengine::NodeStatus& node : status.nodes)
    if (equal_ignoring_case(node.host, host)) names.push_back(node.name);
  return names;
}

// Those that place the same thing as the resource's own, under whatever name they were made.
std::vector<pugi::xml_node> moves_of(const Configuration& configuration, const std::string& resource) {
  const pugi::xml_node whole = moved_whole(configuration.find_resource(resource));
  std::vector<pugi::xml_node> found = elements(configuration.section("constraints"));
  std::erase_if(found, [&](pugi::xml_node constraint) {
    return !is_move_constraint(constraint) ||
           (!resource.empty() && moved_whole(configuration.find_resource(attr(constraint, "rsc"))) != whole);
  });
  return found;
}

// With the preferences of its group and of the group's other members, because all of them go to one node.
// Their bans stay: a ban holds until it is cleared.
std::vector<pugi::xml_node> moves_beside(const Change& change, const std::string& resource, WallTime now) {
  const Configuration configuration = change.configuration();
  const pugi::xml_node own = configuration.find_resource(resource), top = cib::top_resource(own);
  if (name_of(top) != "group") return moves_of(configuration, resource);
  const bool is_together = !cib::is_false(
      cib::rules::Resolver(change.copy.mine.root(), local_time(now)).meta(top).get("collocated"));
  std::vector<pugi::xml_node> found = moves_of(configuration, "");
  std::erase_if(found, [&](pugi::xml_node constraint) {
    const pugi::xml_node other = configuration.find_resource(attr(constraint, "rsc"));
    return other != own && (!other || !attr(constraint, "id").starts_with("cli-prefer-") ||
                            cib::top_resource(other) != top || (!is_together && own != top));
  });
  return found;
}

std::string end_text(const Lifetime& lifetime, WallTime now) {
  return cli::iso_text(
      cib::rules::add_duration({epoch_seconds(now), local_time(now).utc_offset.count()}, lifetime));
}

bool is_own_replica(pugi::xml_node whole, const std::string& node) {
  const std::string prefix = object_id(whole) + "-";
  return name_of(whole) == "bundle" && node.starts_with(prefix) &&
         node.find_first_not_of("0123456789", prefix.size()) == std::string::npos;
}

// The scheduler ignores a constraint on the primitive of a clone while that has no history. Only a replica
// of a bundle is no place for the bundle itself.
std::string placed_id(const Configuration& configuration, const Ban& request) {
  const pugi::xml_node whole = moved_whole(configuration.find_resource(request.resource));
  return is_own_replica(whole, request.node) && !request.promoted ? request.resource : object_id(whole);
}

// It takes the place of one with the same id. With `promotion`, it holds only while that score allows a
// promotion: by itself, INFINITY for the promoted role would promote an instance that has no score.
void put_location(const Ban& request, const std::string& id, WallTime now, Configuration configuration,
                  const PromotionScore* promotion = nullptr) {
  pugi::xml_node place = configuration.make_section("constraints");
  pugi::xml_node constraint = place.find_child_by_attribute("rsc_location", "id", id.c_str());
  if (constraint.empty()) constraint = place.append_child("rsc_location");
  constraint.remove_children();
  constraint.remove_attributes();
  set_attr(constraint, "id", id);
  set_attr(constraint, "rsc", placed_id(configuration, request));
  set_attr(constraint, "role", request.promoted ? "Promoted" : "Started");
  const bool prefer = is_preference(constraint);
  const char* score = prefer ? "INFINITY" : "-INFINITY";
  if (!request.lifetime && promotion == nullptr) {
    set_attr(constraint, "node", request.node);
    set_attr(constraint, "score", score);
    return;
  }
  const auto part_id = [&](const char* part) {
    return prefer && promotion == nullptr ? fmt::format("cli-prefer-{}-{}", part, request.resource)
                                          : fmt::format("{}-{}", id, part);
  };
  const auto rule = add_child(constraint, "rule", part_id("rule"));
  set_attr(rule, "score", score);
  set_attr(rule, "boolean-op", "and");
  const auto where = add_child(rule, "expression", part_id("expr"));
  set_attr(where, "attribute", "#uname");
  set_attr(where, "operation", "eq");
  set_attr(where, "value", promotion == nullptr ? request.node : promotion->node);
  set_attr(where, "type", "string");
  if (promotion != nullptr) {
    const auto able = add_child(rule, "expression", part_id("score"));
    set_attr(able, "attribute", promotion->attribute);
    set_attr(able, "operation", "gte");
    set_attr(able, "value", "0");
    set_attr(able, "type", "number");
  }
  if (!request.lifetime) return;
  const auto until = add_child(rule, "date_expression", part_id(prefer ? "lifetime-end" : "lifetime"));
  set_attr(until, "operation", "lt");
  set_attr(until, "end", end_text(*request.lifetime, now));
}

// The node that a request names, or else the one that the resource has to leave.
Result<std::string> node_meant(const Change& change, const std::string& id, const std::string& node,
                               WallTime now) {
  const pugi::xml_node resource = change.configuration().find_resource(id);
  if (resource.empty()) return fail(Errc::kNotFound, "{}", change.configuration().missing("resource", id));
  if (!node.empty()) return node;
  if (name_of(resource.parent()) == "bundle")
    return fail(Errc::kInvalidArgument, "{} runs in the bundle {}: name the bundle instead", id,
                object_id(resource.parent()));
  return only_place(pengine::cluster_status(change.copy.base, local_time(now)), id);
}

// Of `earlier`, it replaces the bans from that node, and the other moves for which `ends` holds.
void replace_moves(const Ban& request, const std::string& id, const std::vector<pugi::xml_node>& earlier,
                   const std::function<bool(pugi::xml_node)>& ends, WallTime now, Change& change,
                   const PromotionScore* promotion = nullptr) {
  for (const pugi::xml_node old : earlier) {
    if (attr(old, "id") == id || (!ends(old) && (is_preference(old) || !concerns_node(old, request.node))))
      continue;
    change.tell(fmt::format("It replaces the constraint {}, which is deleted", attr(old, "id")));
    old.parent().remove_child(old);
  }
  put_location(request, id, now, change.configuration(), promotion);
  if (request.marked)
    cib::tree::add_mark(
        change.configuration().section("constraints").find_child_by_attribute("id", id.c_str()));
  change.tell(request.lifetime ? fmt::format("It expires at {}; `crm resource clear {}` ends it earlier",
                                             end_text(*request.lifetime, now), request.resource)
                               : fmt::format("It stays until `crm resource clear {}`", request.resource));
}

// The mark lets the DC end the move.
void promote_once(const pengine::PrimaryMove& move, const std::string& node, bool marks, Change& change) {
  for (const pengine::DrawnPrimary& drawn : move.drawn)
    if (drawn.resource != attr(move.constraint, "rsc"))
      change.tell(fmt::format("A colocation draws the primary of {} to {} too", drawn.resource, node));
  if (!marks) return;
  cib::tree::add_mark(move.constraint);
  change.tell(fmt::format("It promotes {} only once: the DC ends the move before any later promotion", node));
}

}  // namespace

pugi::xml_node moved_whole(pugi::xml_node resource) {
  pugi::xml_node top = resource;
  while (is_resource(top.parent())) top = top.parent();
  return name_of(top) == "group" ? resource : top;
}

Result<std::string> only_place(const pengine::ClusterStatus& status, const std::string& resource) {
  auto places = places_of(status, resource);
  if (places.empty()) return fail(Errc::kInvalidArgument, "{} is not running: name the node", resource);
  if (places.size() > 1) std::erase_if(places, [](const Place& place) { return !place.promoted; });
  if (places.size() != 1)
    return fail(Errc::kInvalidArgument, "{} runs on several nodes: name the node", resource);
  return places.front().node;
}

std::string ban_id(const std::string& resource, const std::string& node) {
  return cli::xml_id(fmt::format("cli-ban-{}-on-{}", resource, node));
}

std::string add_spare_ban(const std::string& resource, const std::string& node, Configuration configuration) {
  std::string id = cli::unused_id(configuration.node(), ban_id(resource, node));
  put_location({resource, node, std::nullopt, false}, id, {}, configuration);
  return id;
}

Result<Lifetime> parse_lifetime(std::string_view text) {
  constexpr std::int64_t kLongestSeconds = 200LL * 365 * 24 * 3600;  // Its end has to be a WallTime.
  constexpr std::chrono::days kDay{1};
  auto lifetime = cib::rules::read_duration(text);
  if (const auto length = cib::parse_duration(text); !lifetime && length)
    lifetime = Lifetime{{"days", std::to_string(*length / kDay)},
                        {"seconds", std::to_string(*length % kDay / Seconds(1))}};
  const std::int64_t seconds = lifetime ? cib::rules::add_duration({}, *lifetime) : 0;
  if (seconds < 1 || seconds > kLongestSeconds)
    return fail(Errc::kParse, "'{}' is no lifetime (PT1H30M, P1D, 30min; at most 199 years)", text);
  return *lifetime;
}

std::string utc_text(WallTime when) { return cli::iso_text(epoch_seconds(when)); }

Result<void> add(Workspace& workspace, const Move& request, Change& change) {
  const WallTime now = workspace.context().now();
  const std::string& id = request.resource;
  const bool away = request.node.empty();
  const auto node = node_meant(change, id, request.node, now);
  if (!node) return fail(node.error());
  const pugi::xml_node whole = moved_whole(change.configuration().find_resource(id));
  const auto status = pengine::cluster_status(change.copy.base, local_time(now));
  const auto meant = away ? std::optional<Handover>() : interpret_move(status, whole, request);
  if (!meant) return fail(meant.error());
  const std::optional<Handover>& handover = *meant;
  if (!away && !handover && !request.force && workspace.live()) {
    const auto places = places_of(status, id);
    if (places.size() == 1 && places.front().node == request.node)
      return fail(Errc::kExists,
                  "{} is already running on {}; nothing to move (force makes the constraint all the same)",
                  id, request.node);
  }
  change.tell(fmt::format("Move constraint created for {}{} {} {}", handover ? "the primary of " : "", id,
                          away ? "away from" : "to", *node));
  if (const auto* moved = cli::find_status(status.resources, object_id(whole));
      moved != nullptr && moved->promotable && name_of(whole) == "bundle" && !away && !handover &&
      !request.promoted)
    change.tell("It places a container. To move the primary, name a replica instead of a host");
  const Ban place{handover ? object_id(whole) : id, *node, request.lifetime, request.promoted || handover,
                  request.marked};
  // A bundle has one preference for its containers, and one for its primary.
  const auto ends = [&](pugi::xml_node old) {
    if (!is_preference(old)) return handover && is_about_primary(old) && concerns_node(old, handover->host);
    return away || name_of(whole) != "bundle" || is_about_primary(old) == place.promoted;
  };
  const std::string name = handover ? handover_id(place.resource, *node)
                           : away   ? ban_id(id, *node)
                                    : "cli-prefer-" + id;
  replace_moves(place, name, moves_beside(change, place.resource, now), ends, now, change,
                handover ? &handover->score : nullptr);
  if (!request.may_stop) change.moved.push_back(object_id(whole));
  const auto drawing = pengine::primary_moves(change.copy.mine, local_time(now),
                                              [&](pugi::xml_node each) { return attr(each, "id") == name; });
  if (!drawing.empty()) promote_once(drawing.front(), *node, request.marked || workspace.live(), change);
  if ((!request.predicts && drawing.empty()) || !workspace.live() || !has_status(change.copy.mine) ||
      workspace.cluster_info().value_or(cli::ClusterInfo()).partial_view)
    return {};
  // Some agents give a promotion score to a copy without data as soon as it has started.
  if (const auto* lacking = drawing.empty() ? nullptr : drawing.front().without_replica())
    return fail(
        Errc::kInvalidArgument,
        "{0} was not moved: that would draw the primary of {1} to {2}, where no replica of it works. Move "
        "it when one does and has its data; see: crm explain {1}",
        id, lacking->resource, *node);
  const Words containers = containers_of(status, object_id(whole));
  const auto obstacle = handover
                            ? move_obstacle(change.copy.mine, now, handover->primitive, handover->replica)
                            : move_obstacle(change.copy.mine, now, containers.empty() ? id : object_id(whole),
                                            request.node, containers);
  if (!obstacle) return {};
  if (!drawing.empty())
    return fail(Errc::kInvalidArgument, "{}. Nothing was moved, because the move of a primary does not wait",
                *obstacle);
  change.notes.push_back({Note::Severity::kWarning, Note::Kind::kConsequence, id, *obstacle});
  return {};
}

Result<void> add(Workspace& workspace, const Ban& request, Change& change) {
  const WallTime now = workspace.context().now();
  const pugi::xml_node resource = change.configuration().find_resource(request.resource);
  if (is_own_replica(resource, request.node) && !request.promoted)
    return fail(
        Errc::kInvalidArgument,
        "{0} is a replica of {1}, and no host. Name its host, or the primitive of {1} to stop that in {0}",
        request.node, request.resource);
  return node_meant(change, request.resource, request.node, now).transform([&](const std::string& node) {
    change.tell(fmt::format("Ban constraint created for {} to {}", request.resource, node));
    replace_moves(
        {request.resource, node, request.lifetime, request.promoted, request.marked},
        ban_id(request.resource, node), moves_of(change.configuration(), request.resource),
        [](pugi::xml_node) { return false; }, now, change);
  });
}

Result<void> add(Workspace& workspace, const ClearMoves& request, Change& change) {
  const std::string &rsc = request.resource, &node = request.node;
  const Configuration c = change.configuration();
  const pugi::xml_node resource = c.find_resource(rsc);
  if (!rsc.empty() && resource.empty()) return fail(Errc::kNotFound, "{}", c.missing("resource", rsc));
  const bool may_be_host = !node.empty() && !c.section("resources").child("bundle").empty();
  const Words guests = may_be_host ? guests_on(node, change.copy.base, workspace.context().now()) : Words();
  const auto is_meant = [&](pugi::xml_node constraint) {
    const auto is_target = [&](const std::string& guest) { return hands_over_to(constraint, guest); };
    return (node.empty() || concerns_node(constraint, node) || std::ranges::any_of(guests, is_target) ||
            (request.any_preference && is_preference(constraint))) &&
           (!request.expired || has_expired(constraint, workspace.context().now()));
  };
  Words removed;
  for (const pugi::xml_node constraint : moves_of(c, rsc)) {
    if (!is_meant(constraint)) continue;
    removed.push_back(object_id(constraint));
    constraint.parent().remove_child(constraint);
  }
  change.tell(removed.empty()
                  ? fmt::format("{} has no migration constraints{}", rsc, node.empty() ? "" : " for " + node)
                  : fmt::format("Removed migration constraints for {}: {}", rsc, join(removed, ", ")));
  for (const pugi::xml_node constraint : moves_of(c, "")) {
    const pugi::xml_node other = c.find_resource(attr(constraint, "rsc"));
    if (!other.empty() && (other.parent() == resource || other == resource.parent()) && is_meant(constraint))
      change.tell(fmt::format("{} stays; `crm resource clear {}` removes it", object_id(constraint),
                              object_id(other)));
  }
  return {};
}

}  // namespace systole::crm
