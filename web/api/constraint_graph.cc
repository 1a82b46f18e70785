#include "web/api/constraint_graph.h"

#include <algorithm>

#include "admin/edit/configuration.h"
#include "admin/language/format.h"
#include "admin/language/rules.h"
#include "admin/language/xml.h"
#include "base/pattern.h"
#include "cib/document/values.h"
#include "web/api/mask.h"

namespace systole::web {
namespace {

using crm::attr;
using crm::Words;

constexpr std::size_t kMostVertices = 60;

struct GraphVertex {
  std::string kind, name, parent;
};

// Every vertex of `from` is related to every vertex of `to`. Sets can be large, so the pairs are not listed.
struct Relation {
  std::string kind;
  pugi::xml_node constraint;  // Null for a container and its members.
  Words from, to;
  std::string score, label;
};

std::string shown_score(std::string_view score) {
  return std::string(score == "+INFINITY" ? "INFINITY" : score);
}

const char* location_label(std::string_view score) {
  return score == "-INFINITY" ? "never on" : score.starts_with('-') ? "avoids" : "prefers";
}

const char* colocation_label(std::string_view score) {
  if (score.starts_with('-')) return score == "-INFINITY" ? "never with" : "preferably not with";
  return score == "INFINITY" ? "always with" : "preferably with";
}

std::string with_role(std::string label, std::string_view role) {
  return role.empty() || role == "Started" ? std::move(label) : fmt::format("{} ({})", label, role);
}

// All constraints of a configuration as relations between vertices.
class ConstraintRelations {
 public:
  explicit ConstraintRelations(const crm::Configuration& configuration) : ids_(configuration.node()) {
    for (const pugi::xml_node resource : configuration.resources()) add_resource(resource);
    for (const pugi::xml_node constraint : crm::elements(configuration.section("constraints"))) {
      const std::string_view element = crm::name_of(constraint);
      if (element == "rsc_location") add_location(constraint);
      if (element == "rsc_colocation") add_colocation(constraint);
      if (element == "rsc_order") add_order(constraint);
      if (element == "rsc_ticket") add_ticket(constraint);
    }
  }

  std::map<std::string, GraphVertex> vertices;  // By id.
  std::vector<Relation> relations;

 private:
  static std::string resource_vertex(pugi::xml_node resource) {
    return fmt::format("resource:{}", attr(resource, "id"));
  }

  std::string vertex(std::string_view kind, std::string_view id, std::string_view name) {
    std::string key = fmt::format("{}:{}", kind, id);
    vertices.emplace(key, GraphVertex{std::string(kind), std::string(name), ""});
    return key;
  }

  void add_resource(pugi::xml_node resource) {
    const std::string_view element = crm::name_of(resource);
    const bool is_member = crm::is_resource(resource.parent());
    const std::string id = resource_vertex(resource);
    vertices[id] = {std::string(element == "master" ? "clone" : element), std::string(attr(resource, "id")),
                    is_member ? resource_vertex(resource.parent()) : ""};
    (is_member ? members_[vertices[id].parent] : tops_).push_back(id);
    if (resource.attribute("template")) users_[std::string(attr(resource, "template"))].push_back(id);
    for (const pugi::xml_node member : crm::elements(resource))
      if (crm::is_resource(member)) add_resource(member);
    if (members_.contains(id)) relations.push_back({"member", {}, {id}, members_[id], "", "contains"});
  }

  // The resources that a constraint means by the id of a resource, a tag or a template.
  Words meant_by(std::string_view id) const {
    const pugi::xml_node object = ids_.holder(id);
    if (crm::is_resource(object)) return {resource_vertex(object)};
    if (const auto users = users_.find(std::string(id)); users != users_.end()) return users->second;
    Words tagged;
    for (const pugi::xml_node ref : object.children("obj_ref"))
      if (const pugi::xml_node resource = ids_.resource(attr(ref, "id")))
        tagged.push_back(resource_vertex(resource));
    return tagged;
  }

  Words set_members(pugi::xml_node set) const {
    Words all;
    for (const pugi::xml_node ref : set.children("resource_ref"))
      for (std::string& id : meant_by(attr(ref, "id"))) all.push_back(std::move(id));
    return all;
  }

  Words matching(std::string_view pattern) const {
    const bool inverted = pattern.starts_with('!');
    Words found;
    const Pattern expression(pattern.substr(inverted ? 1 : 0));
    if (!expression.valid()) return found;
    for (const std::string& id : tops_)
      if (expression.matches(vertices.at(id).name) != inverted) found.push_back(id);
    return found;
  }

  Words subjects_of(pugi::xml_node constraint) const {
    if (constraint.attribute("rsc-pattern")) return matching(attr(constraint, "rsc-pattern"));
    Words all = meant_by(attr(constraint, "rsc"));
    for (const pugi::xml_node set : constraint.children("resource_set"))
      for (std::string& id : set_members(set)) all.push_back(std::move(id));
    return all;
  }

  void add_location(pugi::xml_node constraint) {
    const Words subjects = subjects_of(constraint);
    const auto relate = [&](pugi::xml_node scored, const std::string& target) {
      const std::string score =
          shown_score(scored.attribute("score").as_string(scored.attribute("score-attribute").value()));
      relations.push_back({"location",
                           constraint,
                           subjects,
                           {target},
                           score,
                           with_role(location_label(score), attr(scored, "role"))});
    };
    if (const auto node = attr(constraint, "node"); !node.empty())
      relate(constraint, vertex("node", node, node));
    for (pugi::xml_node rule : constraint.children("rule")) {
      if (rule.attribute("id-ref")) rule = ids_.holder(attr(rule, "id-ref"));
      const std::string text =
          crm::format_rule(rule, false).value_or(fmt::format("rule {}", attr(rule, "id")));
      relate(rule, vertex("rule", attr(rule, "id"), text));
    }
  }

  // Neighbours in a sequential set, and neighbouring sets. `backwards`: in a set the later one is `from`.
  void add_sets(const Relation& like, bool backwards) {
    Words previous;
    for (const pugi::xml_node set : like.constraint.children("resource_set")) {
      Words members = set_members(set);
      if (members.empty()) continue;
      if (backwards) std::ranges::reverse(members);
      const bool sequential = !set.attribute("sequential") || cib::is_true(attr(set, "sequential"));
      const auto relate = [&](Words from, Words to) {
        relations.push_back(
            {like.kind, like.constraint, std::move(from), std::move(to), like.score, like.label});
      };
      if (!previous.empty()) relate(previous, sequential ? Words{members.front()} : members);
      for (std::size_t i = 1; sequential && i < members.size(); ++i) relate({members[i - 1]}, {members[i]});
      previous = sequential ? Words{members.back()} : members;
    }
  }

  void add_colocation(pugi::xml_node constraint) {
    const std::string score = shown_score(constraint.attribute("score").as_string("0"));
    const Relation relation{"colocation",
                            constraint,
                            meant_by(attr(constraint, "rsc")),
                            meant_by(attr(constraint, "with-rsc")),
                            score,
                            with_role(colocation_label(score), attr(constraint, "with-rsc-role"))};
    relations.push_back(relation);
    add_sets(relation, true);
  }

  void add_order(pugi::xml_node constraint) {
    const std::string kind =
        constraint.attribute("kind").as_string(attr(constraint, "score") == "0" ? "Optional" : "Mandatory");
    const std::string first = constraint.attribute("first-action").as_string("start"),
                      then = constraint.attribute("then-action").as_string(first.c_str());
    const std::string label = kind == "Serialize" ? "never at the same time as"
                              : first == "start" && then == first
                                  ? "starts before"
                                  : fmt::format("{} before {} of", first, then);
    const Relation relation{
        "order", constraint, meant_by(attr(constraint, "first")), meant_by(attr(constraint, "then")),
        kind,    label};
    relations.push_back(relation);
    add_sets(relation, false);
  }

  void add_ticket(pugi::xml_node constraint) {
    const std::string_view ticket = attr(constraint, "ticket");
    relations.push_back({"ticket",
                         constraint,
                         subjects_of(constraint),
                         {vertex("ticket", ticket, ticket)},
                         constraint.attribute("loss-policy").as_string("stop"),
                         with_role("needs", attr(constraint, "rsc-role"))});
  }

  crm::IdIndex ids_;
  Words tops_;
  std::map<std::string, Words> members_, users_;  // Of containers, and of templates.
};

struct Neighbourhood {
  std::map<std::string, int> distances;
  Words order;  // Nearest first.
  bool truncated = false;
};

// Breadth first. A step to a container or a member costs nothing; nodes, rules and tickets lead no further.
Neighbourhood neighbourhood(const ConstraintRelations& graph, const std::string& start, int depth) {
  std::multimap<std::string_view, std::pair<const Words*, int>> steps;
  for (const Relation& relation : graph.relations) {
    const int cost = relation.constraint ? 1 : 0;
    for (const std::string& id : relation.from) steps.emplace(id, std::pair(&relation.to, cost));
    for (const std::string& id : relation.to)
      if (id.starts_with("resource:")) steps.emplace(id, std::pair(&relation.from, cost));
  }
  Neighbourhood found;
  std::multimap<int, std::string_view> waiting{{0, start}};
  while (!waiting.empty()) {
    const auto [distance, id] = *waiting.begin();
    waiting.erase(waiting.begin());
    if (found.distances.contains(std::string(id))) continue;
    found.truncated = found.order.size() == kMostVertices;
    if (found.truncated) break;
    found.distances.emplace(id, distance);
    found.order.emplace_back(id);
    for (auto [step, end] = steps.equal_range(id); step != end; ++step) {
      const auto [targets, cost] = step->second;
      if (distance + cost > depth) continue;
      for (const std::string& target : *targets) waiting.emplace(distance + cost, target);
    }
  }
  return found;
}

void add_edges(const Relation& relation, const Neighbourhood& shown, Json& edges) {
  const auto shown_of = [&](Words ids) {
    std::erase_if(ids, [&](const std::string& id) { return !shown.distances.contains(id); });
    return ids;
  };
  const Words sources = shown_of(relation.from), targets = shown_of(relation.to);
  if (sources.empty() || targets.empty()) return;
  const std::string text =
      relation.constraint ? crm::format_object(relation.constraint, {.one_line = true}) : "";
  for (const std::string& from : sources)
    for (const std::string& to : targets)
      edges.push_back({{"kind", relation.kind},
                       {"constraint", attr(relation.constraint, "id")},
                       {"from", from},
                       {"to", to},
                       {"score", relation.score},
                       {"label", relation.label},
                       {"text", text}});
}

}  // namespace

Result<Json> constraint_graph(const cib::Document& document, const std::string& resource, int depth) {
  const cib::Document masked = Mask().masked(document);
  const crm::Configuration configuration(masked.root());
  if (!configuration.find_resource(resource))
    return fail(Errc::kNotFound, "{}", configuration.missing("resource", resource));
  const ConstraintRelations graph(configuration);
  const Neighbourhood shown = neighbourhood(graph, "resource:" + resource, depth);
  Json vertices = Json::array(), edges = Json::array();
  for (const std::string& id : shown.order) {
    const GraphVertex& vertex = graph.vertices.at(id);
    Json json{{"id", id}, {"kind", vertex.kind}, {"name", vertex.name}, {"distance", shown.distances.at(id)}};
    if (shown.distances.contains(vertex.parent)) json["parent"] = vertex.parent;
    vertices.push_back(std::move(json));
  }
  for (const Relation& relation : graph.relations) add_edges(relation, shown, edges);
  return Json{
      {"resource", resource}, {"truncated", shown.truncated}, {"vertices", vertices}, {"edges", edges}};
}

}  // namespace systole::web
