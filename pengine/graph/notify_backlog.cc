// What an earlier transition has left of a clone's notifications.
#include <fmt/format.h>

#include <algorithm>

#include "pengine/graph/notifications.h"

namespace systole::pengine::engine {
namespace {

class BacklogReader {
 public:
  BacklogReader(const Cluster& cluster, ResourceId clone)
      : config_(cluster.config), observed_(cluster.observed), instances_(config_.primitives(clone)) {}

  Backlog read() {
    for (const Announcement& change : observed_.announcements) add(change);
    return std::move(backlog_);
  }

 private:
  void add(const Announcement& change) {
    const NodeId node = config_.find_node(change.node);
    const std::vector<ResourceId> named = instances_named(change.instance);
    if (!node || named.empty() || change.progress == Announcement::Progress::kNotDone) return;
    const auto here = std::ranges::find_if(named, [&](ResourceId id) { return observed_[id].on(node); });
    const Activity* activity = here == named.end() ? nullptr : observed_[*here].on(node);
    const bool done = change.progress == Announcement::Progress::kDone;
    if (done ? !still_holds(change.task, activity) : !is_running(change.task, activity)) return;
    const RoleChange found{activity != nullptr ? config_[*here].id : name_of_stopped(named, node), node,
                           change.task};
    std::vector<RoleChange>& list = done ? backlog_.done : backlog_.under_way;
    if (std::ranges::find(list, found) == list.end()) list.push_back(found);
  }

  std::vector<ResourceId> instances_named(std::string_view name) const {
    std::vector<ResourceId> named = instances_;
    std::erase_if(named, [&](ResourceId id) {
      return config_.anonymous(id) ? config_.definition(id).id != without_instance(name)
                                   : config_[id].id != name;
    });
    return named;
  }

  bool is_reachable(NodeId node) const { return observed_[node].online && !observed_[node].unclean; }

  bool is_running(Task task, const Activity* activity) const {
    return activity != nullptr && activity->pending == task && is_reachable(activity->node);
  }

  // Replicas are not to be pointed to a primary that has failed or is lost by now.
  bool still_holds(Task task, const Activity* activity) const {
    if (task == Task::kStop) return activity == nullptr;
    if (task == Task::kDemote) return activity == nullptr || activity->role != Role::kPromoted;
    return activity != nullptr && !activity->failure && is_reachable(activity->node) &&
           (task == Task::kStart || activity->role == Role::kPromoted);
  }

  // An anonymous instance that has stopped has no number any more. It gets one that no active instance has.
  std::string name_of_stopped(const std::vector<ResourceId>& named, NodeId node) {
    if (!config_.anonymous(named.front())) return config_[named.front()].id;
    const std::string& primitive = config_.definition(named.front()).id;
    const auto is_taken = [&](const std::string& name) {
      return std::ranges::any_of(
                 named,
                 [&](ResourceId id) { return config_[id].id == name && !observed_[id].active.empty(); }) ||
             std::ranges::any_of(backlog_.done, [&](const RoleChange& other) {
               return other.instance == name && other.node != node;
             });
    };
    for (int number = 0;; ++number)
      if (std::string name = fmt::format("{}:{}", primitive, number); !is_taken(name)) return name;
  }

  const Configuration& config_;
  const Observed& observed_;
  std::vector<ResourceId> instances_;
  Backlog backlog_;
};

}  // namespace

Backlog backlog_of(const Cluster& cluster, ResourceId clone) {
  return cluster.observed.announcements.empty() ? Backlog{} : BacklogReader(cluster, clone).read();
}

}  // namespace systole::pengine::engine
