// crm_resource --constraints and --stack: a resource's locations, and the colocations on both sides of it.
#include <set>

#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "cli/pacemaker/crm_resource.h"
#include "pengine/scheduler.h"

namespace systole::cli {
namespace {

class ConstraintWalk {
 public:
  ConstraintWalk(const ResourceCall& call, const cib::Document& document, bool recursive)
      : answer_(call.answer),
        document_(document),
        resolver_(document.root(), local_time(call.context.now())),
        list_(add(call.answer.root(), "constraints")),
        recursive_(recursive) {}

  void run(const std::string& id) {
    locations(id, 0);
    for (const bool dependents : {true, false}) {
      seen_ = {id};
      colocations(id, dependents, 0);
    }
    sets(id);
  }

 private:
  void line(std::size_t depth, const std::string& text) const {
    answer_.text(
        fmt::format("{}{}{}\n", std::string(depth * 2, ' '), depth > 0 ? "* " : "", printable(text)));
  }

  // Where rules give a score, by node.
  std::vector<std::pair<std::string, int>> scores_of(pugi::xml_node location) {
    if (location.attribute("node"))
      return {{location.attribute("node").value(), cib::parse_score(location.attribute("score").value())}};
    std::vector<std::pair<std::string, int>> scores;
    for (const pugi::xml_node node : document_.section("nodes").children("node")) {
      const std::string name = node.attribute("uname").value();
      if (const int score = resolver_.location_score(location, name); score != 0)
        scores.emplace_back(name, score);
    }
    return scores;
  }

  void locations(const std::string& id, std::size_t depth) {
    bool any = false;
    for (const pugi::xml_node location : document_.section("constraints").children("rsc_location")) {
      if (id != location.attribute("rsc").value()) continue;
      for (const auto& [node, score] : scores_of(location)) {
        if (!std::exchange(any, true)) line(depth, "Locations:");
        const char* name = location.attribute("id").value();
        line(depth + 1,
             fmt::format("Node {} (score={}, id={}, rsc={})", node, pengine::score_text(score), name, id));
        const pugi::xml_node entry = add(list_, "rsc_location");
        set(entry, "node", node);
        set(entry, "rsc", id);
        set(entry, "id", name);
        set(entry, "score", pengine::score_text(score));
      }
    }
  }

  void colocations(const std::string& id, bool dependents, std::size_t depth) {
    bool any = false;
    for (const pugi::xml_node colocation : document_.section("constraints").children("rsc_colocation")) {
      if (id != colocation.attribute(dependents ? "with-rsc" : "rsc").value()) continue;
      if (!std::exchange(any, true))
        line(depth, dependents ? fmt::format("Resources colocated with {}:", id)
                               : fmt::format("Resources {} is colocated with:", id));
      const std::string other = colocation.attribute(dependents ? "rsc" : "with-rsc").value();
      const std::string role = colocation.attribute("with-rsc-role").value();
      const bool again = !seen_.insert(other).second;
      line(depth + 1,
           fmt::format("{} (score={}{}, id={}{})", other, colocation.attribute("score").value(),
                       role.empty() ? "" : fmt::format(", {} role={}", dependents ? "needs" : "with", role),
                       colocation.attribute("id").value(), again ? " - loop" : ""));
      const pugi::xml_node entry = add(list_, "rsc_colocation");
      for (const char* name :
           {"id", "rsc", "with-rsc", "score", "node-attribute", "rsc-role", "with-rsc-role"})
        if (colocation.attribute(name)) set(entry, name, colocation.attribute(name).value());
      if (again) continue;
      locations(other, depth + 2);
      if (recursive_) colocations(other, dependents, depth + 2);
    }
  }

  // Sets are named, and not taken apart.
  void sets(const std::string& id) const {
    bool any = false;
    for (const pugi::xml_node constraint : document_.section("constraints").children()) {
      const std::string_view kind = constraint.name();
      const bool names_it = !constraint
                                 .find_child([&](pugi::xml_node members) {
                                   return members.find_child_by_attribute("resource_ref", "id", id.c_str());
                                 })
                                 .empty();
      if (!names_it || (kind != "rsc_colocation" && kind != "rsc_location")) continue;
      if (!std::exchange(any, true)) line(0, fmt::format("Constraints with {} in a set:", id));
      line(1, fmt::format("{} (id={})", kind, constraint.attribute("id").value()));
    }
  }

  Answer& answer_;
  const cib::Document& document_;
  cib::rules::Resolver resolver_;
  pugi::xml_node list_;
  bool recursive_;
  std::set<std::string> seen_;
};

}  // namespace

int resource_constraints(const ResourceCall& call, const std::string& command) {
  const auto document = call.session.document();
  if (!document) return call.answer.fail(document.error());
  const pugi::xml_node resource = find_resource(*document, call.resource);
  if (!resource) return call.not_found();
  ConstraintWalk(call, *document, command == "stack" || call.parsed.has("recursive"))
      .run((call.force ? resource : top_resource(resource)).attribute("id").value());
  return call.answer.finish();
}

}  // namespace systole::cli
