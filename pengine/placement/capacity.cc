#include "pengine/placement/capacity.h"

#include <optional>
#include <unordered_set>

#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

// By the index of the capacity's name; nothing where it is not asked for.
using Demand = std::vector<std::optional<std::int64_t>>;

// `arriving` leaves out those whose capacity is reserved on their nodes.
struct Need {
  Demand all, arriving;
};

void add_demand(const Board& board, ResourceId primitive, Demand& demand) {
  for (const Amount& amount : board.config().definition(primitive).utilization) {
    std::int64_t total = 0;
    if (__builtin_add_overflow(demand[amount.name].value_or(0), amount.value, &total))
      total = amount.value > 0 ? INT64_MAX : INT64_MIN;
    demand[amount.name] = total;
  }
}

bool is_for_one_role(const Link& link) {
  return link.dependent_role == Role::kPromoted || link.dependent_role == Role::kUnpromoted;
}

// Follows the mandatory colocations in both directions, up to what is placed. Of another clone or bundle
// one copy counts, with what it depends on but without its dependents. A clone that follows with only one of
// its roles can run elsewhere, and does not count.
class Company {
 public:
  // `replica_home` is the node of an active instance of a clone. With it, the dependents that another
  // instance serves are left out.
  Company(const Board& board, ResourceId primitive, NodeId replica_home)
      : board_(board),
        config_(board.config()),
        own_top_(config_[primitive].top),
        replica_home_(replica_home) {
    promoted_ = board.cluster().observed[primitive].role == Role::kPromoted;
    meet(primitive);
    for (std::size_t next = 0; next < members_.size(); ++next) {
      const ResourceId id = members_[next];
      for (const Link* link : board.links().primaries(id))
        if (link->binds()) meet_all(link->primary);
      if (const ResourceId top = config_[id].top; top != own_top_ && has_instances(config_[top])) continue;
      for (const Link* link : board.links().dependents(id)) {
        if (!link->binds() || is_for_one_role(*link)) continue;
        if (!has_other_instance(*link))
          meet_all(link->dependent);
        else if (const NodeId home = home_of(board.cluster(), link->dependent); home && home != replica_home_)
          served_.insert(home);
      }
    }
  }

  // The other nodes on which dependents are active that were left out.
  const NodeSet& served() const { return served_; }

  Need need() const {
    const Demand nothing(config_.utilization_names.size());
    Need total{nothing, nothing};
    for (const ResourceId id : members_) {
      if (board_.decided(id) || board_.idle(id)) continue;
      add_demand(board_, id, total.all);
      if (!board_.anchor(id)) add_demand(board_, id, total.arriving);
    }
    return total;
  }

 private:
  // An active instance need not make room for a dependent that another instance serves.
  bool has_other_instance(const Link& link) const {
    if (!replica_home_ || link.in_group || config_[link.primary].top != own_top_) return false;
    if (link.primary_role == Role::kPromoted) return !promoted_;
    if (has_instances(config_[config_[link.dependent].top])) return false;
    const NodeId home = home_of(board_.cluster(), link.dependent);
    return home && home != replica_home_ && board_.usable(home);
  }

  void meet(ResourceId primitive) {
    // In a loop, a later member of the group may be placed already. Those behind it are not.
    const bool passable = !board_.decided(primitive) || is_early_member(primitive);
    if (passable && seen_.insert(primitive.index()).second) members_.push_back(primitive);
  }

  bool is_early_member(ResourceId id) const {
    return follows_in_group(config_, id) && !board_.decided(head_of(config_, config_[id].parent));
  }

  void meet_all(ResourceId id) {
    const Resource& resource = config_[id];
    if (has_instances(resource)) {
      if (resource.top == own_top_ || resource.children.empty()) return;
      id = resource.replicas.empty() ? resource.children.front() : resource.replicas.front().container;
    }
    each_primitive(config_, id, [&](ResourceId primitive) { meet(primitive); });
  }

  const Board& board_;
  const Configuration& config_;
  const ResourceId own_top_;
  const NodeId replica_home_;
  NodeSet served_;
  bool promoted_ = false;
  std::vector<ResourceId> members_;
  std::unordered_set<std::size_t> seen_;
};

// The name of the first capacity of which the node has too little.
const std::string* shortage(const Board& board, std::span<const std::int64_t> room, const Demand& demand) {
  for (std::size_t name = 0; name < demand.size(); ++name)
    if (demand[name] && *demand[name] > room[name]) return &board.config().utilization_names[name];
  return nullptr;
}

}  // namespace

NodeId require_room(const Board& board, ResourceId primitive, Sheet& sheet) {
  if (board.config().utilization_names.empty() || board.anchor(primitive) || board.idle(primitive)) return {};
  const Company company(board, primitive,
                        board.config()[primitive].clone ? home_of(board.cluster(), primitive) : NodeId());
  Need need = company.need();
  // An instance that moves to the node of a dependent must not take that dependent's room.
  Need beside_dependent = company.served().empty() ? need : Company(board, primitive, {}).need();
  // What is reserved keeps newcomers out, and drives nothing away.
  const auto lack = [&](NodeId node) {
    const Need& here = company.served().contains(node) ? beside_dependent : need;
    const std::string* name = shortage(board, board.room(node), here.all);
    if (name != nullptr || board.cluster().observed[primitive].on(node) != nullptr) return name;
    return shortage(board, board.vacant(node), here.arriving);
  };
  NodeId roomiest;
  bool all_fit = false;
  for (const NodeId node : board.nodes_by_name()) {
    if (!board.usable(node) || sheet[node] < 0) continue;
    all_fit = all_fit || lack(node) == nullptr;
    if (!roomiest || compare_room(board, node, roomiest) > 0) roomiest = node;
  }
  if (!all_fit) {
    Demand alone(need.all.size());
    add_demand(board, primitive, alone);
    need = beside_dependent = {alone, alone};
  }
  for (const NodeId node : board.nodes_by_name())
    if (const std::string* name = board.usable(node) && sheet[node] >= 0 ? lack(node) : nullptr)
      sheet.ban({.kind = Term::Kind::kUtilization, .id = *name}, node);
  return all_fit ? NodeId() : roomiest;
}

bool fits_alone(const Board& board, ResourceId primitive, NodeId node) {
  if (board.config().policy.strategy == Strategy::kDefault || board.idle(primitive)) return true;
  return std::ranges::all_of(board.config().definition(primitive).utilization,
                             [&](const Amount& need) { return need.value <= board.room(node)[need.name]; });
}

int compare_room(const Board& board, NodeId a, NodeId b) {
  int lead = 0;
  for (std::size_t name = 0; name < board.room(a).size(); ++name) {
    if (board.room(a)[name] > board.room(b)[name]) ++lead;
    if (board.room(a)[name] < board.room(b)[name]) --lead;
  }
  return lead;
}

}  // namespace systole::pengine::engine::placing
