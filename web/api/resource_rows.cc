#include "web/api/resource_rows.h"

#include <algorithm>
#include <deque>
#include <unordered_map>

#include "admin/edit/configuration.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/reading/resources.h"

namespace systole::web {
namespace {

using pengine::ResourceStatus;

// Where several instances or members are on one node, the first of these that one of them has is shown.
constexpr std::string_view kStatesByUrgency[] = {"unclean",  "blocked",    "failed",   "stopping",
                                                 "demoting", "migrating",  "starting", "promoting",
                                                 "promoted", "unpromoted", "started"};

bool more_urgent(std::string_view a, std::string_view b) {
  return std::ranges::find(kStatesByUrgency, a) < std::ranges::find(kStatesByUrgency, b);
}

// Empty: it is not active. A running probe or monitor does not alter the state.
std::string state_on_node(const ResourceStatus& instance) {
  using enum pengine::Condition;
  const pengine::Condition condition = instance.verdict().condition;
  if (condition == kStopped) return {};
  if (condition == kLost) return "unclean";
  if (instance.blocked) return "blocked";
  if (condition == kFailed || instance.failed) return "failed";
  if (condition == kEnded) return "ended";
  const std::string state = lower_case(instance.role_text());
  return state == "stopped" || state == "unknown" ? "" : state;
}

// All instances of one configured resource.
struct ResourceRow {
  std::string id;
  const ResourceRow* parent = nullptr;
  const ResourceStatus* first = nullptr;
  std::vector<const ResourceRow*> members;
  std::vector<std::pair<std::string, std::string>> on;  // Node and state.
  bool failed = false, blocked = false;                 // Also where it is not active.
  bool works = false;                                   // At least one instance does.
  bool lacks_instance = false;

  void add_place(const std::string& node, const std::string& state) {
    const auto known = std::ranges::find_if(on, [&](const auto& place) { return place.first == node; });
    if (known == on.end())
      on.emplace_back(node, state);
    else if (more_urgent(state, known->second))
      known->second = state;
  }

  std::string_view state() const {
    const auto somewhere = [&](const auto& test) {
      return std::ranges::any_of(on, [&](const auto& place) { return test(place.second); });
    };
    if (blocked) return "blocked";
    if (failed || somewhere([](const std::string& word) { return word == "unclean"; })) return "failed";
    if (somewhere([](const std::string& word) { return word.ends_with("ing"); })) return "pending";
    if (on.empty()) return "stopped";
    const auto runs = [](const ResourceRow* member) { return member->state() == "started"; };
    return std::ranges::all_of(members, runs) ? "started" : "partial";
  }
};

// What a row's state does not say.
class RowConditions {
 public:
  RowConditions(const pengine::ClusterStatus& status, const cli::Findings& findings)
      : node_is_down_(!std::ranges::all_of(status.nodes, &pengine::NodeStatus::online)) {
    for (const cli::Finding& finding : findings) found_.emplace(finding.kind, finding.object);
    for (const pengine::FailureStatus& failure : status.failures)
      failed_.insert(cib::configured_id(failure.resource));
  }

  std::string_view of(const ResourceRow& row) const {
    // It may well be running, as on the other side of a split.
    const auto is_lost = [](const auto& place) { return place.second == "unclean"; };
    if (!row.on.empty() && std::ranges::all_of(row.on, is_lost)) return "unknown";
    std::string_view worst;
    for (const ResourceRow* member : row.members) {
      const std::string_view own = of(*member);
      if (own.empty() && !member->works) return {};
      if (worst != kNoPrimary && !own.empty()) worst = own;
    }
    if (!row.members.empty() || row.blocked || row.first->disabled) return worst;
    // Also while no instance works for a moment, as when a failed promotion is tried again and again.
    if (found_.contains({cli::Finding::Kind::kNoPrimary, row.id})) return kNoPrimary;
    if (!row.works) return {};
    const bool lost_instance =
        row.state() == "failed" || (row.lacks_instance && (node_is_down_ || failed_.contains(row.id)));
    const bool impaired = found_.contains({cli::Finding::Kind::kDegraded, row.id}) ||
                          found_.contains({cli::Finding::Kind::kWritesWait, row.id});
    return lost_instance || impaired ? "degraded" : "";
  }

 private:
  static constexpr std::string_view kNoPrimary = "no-primary";

  bool node_is_down_;
  std::set<std::pair<cli::Finding::Kind, std::string>> found_;
  std::set<std::string> failed_;
};

class RowBuilder {
 public:
  RowBuilder(const cib::Document& masked, const cib::restarts::Notes& restarts)
      : ids_(masked.section("configuration")) {
    for (const pugi::xml_node location : masked.section("constraints").children("rsc_location")) {
      const std::string_view id = crm::attr(location, "id");
      if (id.starts_with("cli-prefer-") || id.starts_with("cli-ban-") || id.starts_with("cli-standby-"))
        moved_.emplace(crm::attr(location, "rsc"));
    }
    using enum cib::restarts::Rollout::State;
    for (const cib::restarts::Request& request : restarts.requests)
      if (!request.rolling)
        restarts_[request.subject] = restarts_[cib::configured_id(request.instance)] = "asked";
    for (const cib::restarts::Rollout& rollout : restarts.rollouts)
      restarts_[rollout.clone] = rollout.state == kHalted   ? "halted"
                                 : rollout.state == kPaused ? "paused"
                                                            : "rolling";
  }

  // `containers`: the rows around it, outermost first.
  void add(const ResourceStatus& resource, std::vector<ResourceRow*> containers = {}) {
    const std::string id = cib::configured_id(resource.id);
    if (!ids_.resource(id) && !resource.active()) return;
    containers.push_back(&row_for(id, resource, containers.empty() ? nullptr : containers.back()));
    if (resource.kind == ResourceStatus::Kind::kPrimitive) return add_instance(resource, containers);
    for (const ResourceStatus& child : resource.children)
      resource.kind == ResourceStatus::Kind::kBundle ? add_replica(child, containers)
                                                     : add(child, containers);
  }

  Json rows(const RowConditions& conditions) const {
    Json list = Json::array();
    for (const ResourceRow& row : rows_) {
      list.push_back(row_json(row));
      if (const auto condition = conditions.of(row); !condition.empty()) list.back()["condition"] = condition;
    }
    return list;
  }

 private:
  ResourceRow& row_for(const std::string& id, const ResourceStatus& resource, ResourceRow* parent) {
    ResourceRow*& row = by_id_[id];
    if (row != nullptr) return *row;
    row = &rows_.emplace_back(ResourceRow{.id = id, .parent = parent, .first = &resource});
    if (parent != nullptr) parent->members.push_back(row);
    return *row;
  }

  static void add_instance(const ResourceStatus& instance, const std::vector<ResourceRow*>& rows) {
    const std::string state = state_on_node(instance);
    for (ResourceRow* row : rows) {
      row->failed |= instance.failed || state == "failed";
      row->blocked |= instance.blocked;
      row->works |= instance.works();
      row->lacks_instance |= state.empty() && !instance.orphaned;
      if (state.empty()) continue;
      for (const std::string& node : instance.nodes) row->add_place(node, state);
    }
  }

  // A replica counts where its container runs. Of its parts only the configured primitive gets a row.
  void add_replica(const ResourceStatus& replica, const std::vector<ResourceRow*>& containers) {
    add_instance(replica, containers);
    for (const ResourceStatus& part : replica.children) {
      const std::string id = cib::configured_id(part.id);
      if (ids_.resource(id)) add_instance(part, {&row_for(id, part, containers.back())});
    }
  }

  Json row_json(const ResourceRow& row) const {
    static constexpr const char* kKinds[] = {"primitive", "group", "clone", "bundle"};
    const ResourceStatus& first = *row.first;
    const pugi::xml_node definition = ids_.resource(row.id);
    Json on = Json::array();
    for (const auto& [node, state] : row.on) on.push_back({{"node", node}, {"state", state}});
    Json json{{"id", row.id}, {"kind", kKinds[static_cast<std::size_t>(first.kind)]}, {"state", row.state()}};
    json["on"] = std::move(on);
    if (row.parent != nullptr) json["parent"] = row.parent->id;
    if (!first.agent.empty()) json["agent"] = first.agent;
    if (const auto text = crm::attr(definition, "description"); !text.empty()) json["description"] = text;
    for (const auto& [name, applies] : {std::pair{"promotable", first.promotable},
                                        {"demoted", first.kept_unpromoted && !first.disabled},
                                        {"disabled", first.disabled && definition},
                                        {"unmanaged", first.left_alone && !first.maintenance},
                                        {"maintenance", first.maintenance},
                                        {"orphaned", !definition},
                                        {"moved", moved_.contains(row.id)}})
      if (applies) json[name] = true;
    if (const auto restart = restarts_.find(row.id); restart != restarts_.end())
      json["restart"] = restart->second;
    return json;
  }

  crm::IdIndex ids_;
  std::set<std::string> moved_;
  std::map<std::string, const char*> restarts_;
  std::deque<ResourceRow> rows_;
  std::unordered_map<std::string, ResourceRow*> by_id_;
};

}  // namespace

Json resource_rows(const pengine::ClusterStatus& status, const cib::Document& masked,
                   const cib::restarts::Notes& restarts, const cli::Findings& findings) {
  RowBuilder builder(masked, restarts);
  for (const ResourceStatus& resource : status.resources) builder.add(resource);
  return builder.rows(RowConditions(status, findings));
}

}  // namespace systole::web
