#include "admin/operations/standstill.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "admin/changes/difference.h"
#include "admin/changes/forecast.h"
#include "admin/findings/outage_words.h"
#include "admin/operations/disruption/expectation.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/prediction/marks.h"
#include "report/cause_text.h"
#include "report/explain_text.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

class StandstillFinder {
 public:
  StandstillFinder(const Concern& concern, const cib::Document& before, const cib::Document& after,
                   WallTime now)
      : concern_(concern),
        after_(after),
        resolver_(after.root(), local_time(now)),
        before_(pengine::cluster_status(before, local_time(now))),
        nodes_(pengine::cluster_status(after, local_time(now)).nodes),
        plan_(pengine::admitted_plan(after, {.now = local_time(now), .reasons = true}).plan),
        reasons_(*plan_.reasons) {}

  std::vector<Standstill> run() {
    for (const pengine::Reason& reason : reasons_.records)
      if (reason.cause == pengine::Cause::kHeld) holds_.push_back(reason);
    Words order;
    std::map<std::string, Instances> concerned;
    for (const Instance& each : reasons_.placements) {
      if (each.removed || !is_concerned(each) || is_in(each, concern_.explained)) continue;
      if (!concerned.contains(each.configured)) order.push_back(each.configured);
      concerned[each.configured].push_back(&each);
    }
    for (const std::string& id : order | std::views::take(cli::kMostDetailedOutages))
      look_at(id, concerned.at(id));
    std::vector<Standstill> all;
    all.reserve(statements_.size());
    for (const Statement& each : statements_)
      all.push_back({cli::printable(each.text()), each.hinders && !concern_.asks_for_standstill});
    if (concern_.resources.empty()) add_surroundings(all);
    return all;
  }

 private:
  using Instance = pengine::InstancePlacement;
  using Instances = std::vector<const Instance*>;

  // The resources of which the same is to be said.
  struct Statement {
    Words resources;
    std::string predicate;
    bool hinders = false;

    std::string text() const {
      constexpr std::size_t kMostNamed = 6;
      std::string all = fmt::format("{} {}", resources.front(), predicate);
      if (resources.size() > 1)
        all += fmt::format(". The same holds for {}",
                           fmt::join(resources | std::views::take(kMostNamed) | std::views::drop(1), ", "));
      if (resources.size() > kMostNamed) all += " and others";
      return all;
    }
  };

  void say(const std::string& id, const std::string& predicate, bool hinders) {
    const auto same = std::ranges::find_if(statements_, [&](const Statement& each) {
      return each.predicate == predicate && each.hinders == hinders;
    });
    if (same == statements_.end())
      statements_.push_back({{id}, predicate, hinders});
    else
      same->resources.push_back(id);
  }

  static bool is_in(const Instance& instance, const Words& ids) {
    return std::ranges::contains(ids, instance.configured) ||
           std::ranges::any_of(instance.ancestors, [&](const std::string& id) {
             return std::ranges::contains(ids, cib::configured_id(id));
           });
  }
  bool is_concerned(const Instance& instance) const {
    if (!concern_.resources.empty()) return is_in(instance, concern_.resources);
    return std::ranges::find_first_of(instance.from, concern_.nodes) != instance.from.end();
  }
  bool node_is(const std::string& name, bool pengine::NodeStatus::* state) const {
    const auto node = std::ranges::find(nodes_, name, &pengine::NodeStatus::name);
    return node != nodes_.end() && (*node).*state;
  }

  void look_at(const std::string& id, const Instances& instances) {
    std::set<std::string> places;
    std::map<std::pair<std::string, bool>, Words> held;  // Nodes by the reason, and whether that hinders.
    for (const Instance* each : instances)
      for (const std::string& node : each->from) {
        if (!node_is(node, &pengine::NodeStatus::online)) return;  // Nobody knows whether it runs.
        places.insert(node);
        if (!each->managed) held[{why_unmanaged(*each, node), was_unmanaged(id, node)}].push_back(node);
        for (const pengine::Reason& reason : holds_)
          if (each->managed && reason.resource == each->resource && reason.node == node)
            held[{report::reason_text(reason), true}].push_back(node);
      }
    for (const auto& [why, nodes] : held)
      say(id, fmt::format("stays on {}, because {}", fmt::join(nodes, ", "), why.first), why.second);
    const bool has_step = std::ranges::any_of(plan_.decisions, [&](const pengine::Decision& step) {
      return cib::without_instance(step.resource) == id && !step.blocked;
    });
    if (has_step || !held.empty()) return;
    const std::string stays =
        places.empty() ? "stays stopped" : fmt::format("stays on {}", fmt::join(places, ", "));
    for (const pengine::BlockedAction& action : reasons_.blocked)
      if (cib::without_instance(action.resource) == id && !action.reason.empty() &&
          action.task != "monitor" && action.task != "notify")
        return say(id, fmt::format("{}, because its {} is blocked: {}", stays, action.task, action.reason),
                   true);
    const Instance& first = *instances.front();
    if (places.empty()) {
      const bool is_wanted = !has_role(id, "stopped") && (first.managed || was_unmanaged(id, ""));
      if (std::ranges::all_of(instances, [](const Instance* each) { return each->to.empty(); }))
        say(id, fmt::format("{}, because {}", stays, why_stopped(first, {id})), is_wanted);
    } else if (first.promotable && !concern_.resources.empty() &&
               !std::ranges::contains(instances, std::string("Promoted"), &Instance::next_role)) {
      say(id,
          "gets no primary, because " + (has_role(id, "unpromoted") || has_role(id, "slave")
                                             ? "its target-role allows none"
                                             : cli::outage_cause({.id = id, .of_primary = true}, reasons_)),
          false);
    } else {
      say(id,
          fmt::format("runs on {} already, and the cluster prefers no other place for it",
                      fmt::join(places, ", ")),
          false);
    }
  }

  bool has_role(const std::string& id, std::string_view role) {
    const pugi::xml_node resource = cib::find_resource(after_, id);
    return resource && equal_ignoring_case(resolver_.meta(resource).get("target-role", ""), role);
  }

  // With an empty node: anywhere.
  bool was_unmanaged(const std::string& id, const std::string& node) const {
    return std::ranges::any_of(before_.resources, [&](const pengine::ResourceStatus& top) {
      return std::ranges::any_of(top.primitives(), [&](const pengine::ResourceStatus* each) {
        return !each->managed && cib::without_instance(each->id) == id &&
               (node.empty() || std::ranges::contains(each->nodes, node));
      });
    });
  }

  std::string why_unmanaged(const Instance& instance, const std::string& node) const {
    if (instance.blocked) return "it is blocked by a failure and needs a cleanup";
    if (reasons_.maintenance_mode) return "the cluster is in maintenance mode";
    if (node_is(node, &pengine::NodeStatus::maintenance)) return node + " is in maintenance";
    return report::why_left_alone(instance);
  }

  // `seen` ends a loop of needs.
  std::string why_stopped(const Instance& instance, std::set<std::string> seen) {
    const std::string& id = instance.configured;
    const bool by_role = std::ranges::any_of(reasons_.records, [&](const pengine::Reason& reason) {
      return reason.resource == instance.resource && reason.cause == pengine::Cause::kStopped &&
             reason.id == "target-role" && !reason.promotion;
    });
    if (by_role || has_role(id, "stopped")) {
      for (const std::string& container : instance.ancestors | std::views::reverse)
        if (has_role(container, "stopped"))
          return fmt::format("the target-role of {} is Stopped", cib::without_instance(container));
      return "its target-role is Stopped";
    }
    if (!instance.managed) return why_unmanaged(instance, "");
    if (reasons_.stop_all) return "stop-all-resources is set";
    std::string cause = cli::outage_cause({.id = id}, reasons_);
    const auto need = std::ranges::find(reasons_.needs, id, &pengine::Need::resource);
    if (need == reasons_.needs.end() || need->needed_promoted || reasons_.quorum.matters() ||
        !seen.insert(need->needed).second)
      return cause;
    const auto needed = std::ranges::find(reasons_.placements, need->needed, &Instance::configured);
    if (needed == reasons_.placements.end()) return cause;
    return fmt::format("{}. {} is stopped, because {}", cause, need->needed,
                       why_stopped(*needed, std::move(seen)));
  }

  // For a request about nodes, or about the whole cluster.
  void add_surroundings(std::vector<Standstill>& all) const {
    for (const std::string& node : concern_.nodes) {
      const auto is_there = [&](const Instance& each) {
        return each.to == node || std::ranges::contains(each.from, node);
      };
      if (std::ranges::any_of(reasons_.placements, is_there)) continue;
      const char* state = !node_is(node, &pengine::NodeStatus::online)       ? "is not online"
                          : node_is(node, &pengine::NodeStatus::standby)     ? "is in standby"
                          : node_is(node, &pengine::NodeStatus::maintenance) ? "is in maintenance"
                                                                             : nullptr;
      all.push_back(
          {cli::printable(fmt::format("No resource runs on {}, and {}", node,
                                      state != nullptr ? fmt::format("none will go there while it {}", state)
                                                       : "the cluster prefers it for none"))});
    }
    if (!concern_.nodes.empty()) return;
    if (reasons_.maintenance_mode) all.push_back({"The cluster is in maintenance mode"});
    if (reasons_.stop_all) all.push_back({"No resource may run, because stop-all-resources is set"});
    if (reasons_.fencing_without_device) all.push_back({"Nothing is started without a fencing device"});
    if (reasons_.quorum.matters()) all.push_back({cli::printable(pengine::quorum_loss(reasons_.quorum))});
  }

  const Concern& concern_;
  const cib::Document& after_;
  cib::rules::Resolver resolver_;
  pengine::ClusterStatus before_;
  std::vector<pengine::NodeStatus> nodes_;
  pengine::Plan plan_;
  const pengine::Reasons& reasons_;
  std::vector<pengine::Reason> holds_;  // What cannot stop before something that the cluster cannot stop.
  std::vector<Statement> statements_;
};

}  // namespace

Concern concern_of(const Operation* operation, const Change& change) {
  Concern concern;
  const auto add_names = [&]<typename Request>(const Request& request) {
    if constexpr (std::is_same_v<Request, NodeMaintenance> || std::is_same_v<Request, ClusterMaintenance>)
      concern.asks_for_standstill = request.on;
    if constexpr (std::is_same_v<Request, SetMeta>)
      concern.asks_for_standstill = (request.name == "maintenance" && cib::is_true(request.value)) ||
                                    (request.name == "is-managed" && cib::is_false(request.value));
    if constexpr (requires { request.resources; }) concern.resources.append_range(request.resources);
    if constexpr (requires { request.resource; }) concern.resources.push_back(request.resource);
    if constexpr (requires { request.nodes; }) concern.nodes.append_range(request.nodes);
    if constexpr (requires { request.node; }) concern.nodes.push_back(request.node);
  };
  if (operation != nullptr) std::visit(add_names, *operation);
  for (const ObjectChange& each : object_changes(change.copy.base, change.copy.mine)) {
    const pugi::xml_node object = each.new_node ? each.new_node : each.old_node;
    if (cib::is_resource(object)) concern.resources.push_back(object_id(object));
    if (name_of(object) == "node") concern.nodes.push_back(object_id(object));
    for (const char* name : {"rsc", "then"}) concern.resources.emplace_back(attr(object, name));
  }
  std::erase(concern.resources, "");
  std::erase(concern.nodes, "");
  concern.resources = without_tags(change.configuration(), concern.resources);
  std::ranges::sort(concern.nodes);
  concern.nodes.erase(std::ranges::unique(concern.nodes).begin(), concern.nodes.end());
  for (const Note& note : change.notes)
    if (note.kind == Note::Kind::kConsequence) concern.explained.push_back(note.object);
  return concern;
}

std::vector<Standstill> standstills(const Concern& concern, const cib::Document& before,
                                    const cib::Document& after, WallTime now) {
  return StandstillFinder(concern, before, after, now).run();
}

void warn_of_standstills(Workspace& workspace, const Operation& operation, Change& change) {
  if (!workspace.live() || !has_status(change.copy.base) || refuses(change.notes)) return;
  const auto info = workspace.cluster_info();
  if (!info || info->partial_view || info->dc.empty()) return;
  const WallTime now = workspace.context().now();
  const cib::Document after = expect_orders(change.copy.mine.clone(), change.orders, *info, now).document;
  for (Standstill& each : standstills(concern_of(&operation, change), change.copy.base, after, now))
    if (each.hinders)
      change.notes.push_back({Note::Severity::kWarning, Note::Kind::kConsequence, "", std::move(each.text)});
}

}  // namespace systole::crm
