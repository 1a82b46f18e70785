#include "pengine/placement/agenda.h"

#include <variant>

#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

// Replaces resources by their steps until only steps are left.
class Expander {
 public:
  Expander(const Configuration& config, const Links& links)
      : config_(config), links_(links), expanded_(config.resources.size()) {}

  void add_turn(ResourceId root, std::vector<Step>& agenda) {
    agenda.push_back({Step::Kind::kBeginTurn, root});
    pending_.emplace_back(root);
    while (!pending_.empty()) {
      const Item item = pending_.back();
      pending_.pop_back();
      if (const Step* step = std::get_if<Step>(&item)) {
        agenda.push_back(*step);
        continue;
      }
      const auto first = static_cast<std::ptrdiff_t>(pending_.size());
      expand(unit_of(std::get<ResourceId>(item)));
      std::reverse(pending_.begin() + first, pending_.end());
    }
    agenda.push_back({Step::Kind::kEndTurn, root});
  }

 private:
  using Item = std::variant<ResourceId, Step>;

  // Whoever needs a part of a collection gets all of it placed.
  ResourceId unit_of(ResourceId id) const {
    const ResourceId top = config_[id].top;
    return has_instances(config_[top]) || expanded_[top] == 0 ? top : id;
  }

  void expand(ResourceId id) {
    if (std::exchange(expanded_[id], 1) != 0) return;
    const Resource& resource = config_[id];
    if (is_group(resource)) {
      pending_.insert(pending_.end(), resource.children.begin(), resource.children.end());
    } else if (has_instances(resource)) {
      add_primaries(id, id);
      if (const ResourceId clone = clone_in(config_, id)) add_primaries(clone, id);
      each_primitive(config_, id, [&](ResourceId primitive) { add_primaries(primitive, id); });
      pending_.emplace_back(Step{Step::Kind::kSpread, id});
    } else {
      for (const Step& step : colocation_steps(links_, id)) {
        if (step.kind == Step::Kind::kFollow) pending_.emplace_back(step.link->primary);
        pending_.emplace_back(step);
      }
      pending_.emplace_back(Step{Step::Kind::kChoose, id});
    }
  }

  void add_primaries(ResourceId part, ResourceId top) {
    for (const Link* link : links_.primaries(part))
      if (link->dependent == part && config_[link->primary].top != top) pending_.emplace_back(link->primary);
  }

  const Configuration& config_;
  const Links& links_;
  Table<ResourceId, std::uint8_t> expanded_;
  std::vector<Item> pending_;  // The next is last.
};

}  // namespace

std::vector<Step> colocation_steps(const Links& links, ResourceId primitive) {
  std::vector<Step> steps;
  for (const bool mandatory : {true, false}) {
    for (const Link* link : links.primaries(primitive))
      if (link->mandatory() == mandatory) steps.push_back({Step::Kind::kFollow, primitive, link});
    for (const Link* link : links.dependents(primitive))
      if (link->mandatory() == mandatory) steps.push_back({Step::Kind::kListen, primitive, link});
  }
  return steps;
}

std::vector<Step> make_agenda(const Configuration& config, const Links& links,
                              std::span<const ResourceId> roots) {
  std::vector<Step> agenda;
  Expander expander(config, links);
  for (const ResourceId root : roots) expander.add_turn(root, agenda);
  return agenda;
}

}  // namespace systole::pengine::engine::placing
