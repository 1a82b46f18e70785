// Orders that contradict one another, directly or through the groups, clones and containers that they name.
#include <array>

#include "pengine/verify/parties.h"

namespace systole::pengine::engine::verifier {
namespace {

constexpr std::array kLifeOrder{Task::kDemote, Task::kStop, Task::kStart, Task::kPromote};

// A resource has two moments for each task: it begins it, and it has done it.
class Moments {
 public:
  explicit Moments(const Configuration& config) : count_(2 * kLifeOrder.size() * config.resources.size()) {
    for (const ResourceId id : config.resources.ids()) add_resource(config, id);
  }

  void add_order(ResourceId first, Task first_task, ResourceId then, Task then_task, bool symmetrical,
                 std::string_view id) {
    arrows_.push_back({begins(first, first_task) + 1, begins(then, then_task), id});
    if (symmetrical)
      arrows_.push_back({begins(then, opposite(then_task)) + 1, begins(first, opposite(first_task)), id});
  }

  // What has nothing before it, or nothing after it, is in no loop.
  std::set<std::string_view> in_loops() && {
    drop_open_ends();
    for (Arrow& arrow : arrows_) std::swap(arrow.from, arrow.to);
    drop_open_ends();
    std::set<std::string_view> ids;
    for (const Arrow& arrow : arrows_)
      if (!arrow.order.empty()) ids.insert(arrow.order);
    return ids;
  }

 private:
  struct Arrow {
    std::size_t from, to;
    std::string_view order;
  };

  static std::size_t begins(ResourceId id, Task task) {
    const auto stage = static_cast<std::size_t>(std::ranges::find(kLifeOrder, task) - kLifeOrder.begin());
    return 2 * (kLifeOrder.size() * id.index() + stage % kLifeOrder.size());
  }

  void add_resource(const Configuration& config, ResourceId id) {
    const Resource& resource = config[id];
    for (const Task task : kLifeOrder) {
      const std::size_t begin = begins(id, task);
      arrows_.push_back({begin, begin + 1, {}});
      if (task != kLifeOrder.back()) arrows_.push_back({begin + 1, begin + 2, {}});
      if (!resource.parent) continue;
      arrows_.push_back({begins(resource.parent, task), begin, {}});
      arrows_.push_back({begin + 1, begins(resource.parent, task) + 1, {}});
    }
    if (resource.container) add_order(resource.container, Task::kStart, id, Task::kStart, true, {});
    if (resource.kind != Resource::Kind::kGroup || !config.arrangement(id).ordered) return;
    for (std::size_t i = 1; i < resource.children.size(); ++i)
      add_order(resource.children[i - 1], Task::kStart, resource.children[i], Task::kStart, true,
                config.definition(id).id);
  }

  void drop_open_ends() {
    std::ranges::sort(arrows_, {}, &Arrow::from);
    std::vector<std::size_t> entering(count_), open;
    for (const Arrow& arrow : arrows_) ++entering[arrow.to];
    for (std::size_t moment = 0; moment < count_; ++moment)
      if (entering[moment] == 0) open.push_back(moment);
    while (!open.empty()) {
      const std::size_t moment = open.back();
      open.pop_back();
      for (auto at = std::ranges::lower_bound(arrows_, moment, {}, &Arrow::from);
           at != arrows_.end() && at->from == moment; ++at)
        if (--entering[at->to] == 0) open.push_back(at->to);
    }
    std::erase_if(arrows_, [&](const Arrow& arrow) { return entering[arrow.from] == 0; });
  }

  std::size_t count_;
  std::vector<Arrow> arrows_;
};

}  // namespace

std::set<std::string_view> circular_orders(const Configuration& config) {
  if (config.orders.empty() && config.any_orders.empty()) return {};
  Moments moments(config);
  for (const Order& order : config.orders)
    moments.add_order(order.first, order.first_task, order.then, order.then_task, order.symmetrical,
                      order.id);
  for (const AnyOrder& order : config.any_orders)
    for (const ResourceId first : order.first)
      for (const ResourceId then : order.then)
        moments.add_order(first, order.first_task, then, order.then_task, order.symmetrical, order.id);
  return std::move(moments).in_loops();
}

}  // namespace systole::pengine::engine::verifier
