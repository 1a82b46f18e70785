#include "pengine/placement/ranking.h"

#include <optional>

#include "pengine/placement/promotion.h"
#include "pengine/placement/tree.h"
#include "pengine/placement/wishes.h"

namespace systole::pengine::engine::placing {
namespace {

// From the best to the worst.
enum class Footing : std::uint8_t { kOnUsableNode, kOnOtherNode, kStopped };

// The members are the criteria in their order. The smaller value is the better one.
struct Rank {
  bool active_twice = false;
  bool banned_at_home = false;
  int promotion_deficit = 0;
  Footing footing = Footing::kStopped;
  bool failed = false;
  int partners_dislike = 0;
  ResourceId instance;

  auto operator<=>(const Rank&) const = default;
};

}  // namespace

std::vector<ResourceId> rank_instances(const Board& board, ResourceId collection,
                                       std::vector<ResourceId> instances) {
  const Cluster& cluster = board.cluster();
  Table<NodeId, std::optional<int>> outlooks(cluster.config.nodes.size());
  std::vector<Rank> ranks;
  ranks.reserve(instances.size());
  for (const ResourceId instance : instances) {
    Rank rank{.promotion_deficit = -best_promotion_score(board, instance), .instance = instance};
    const NodeId home = home_of(cluster, instance);
    each_primitive(cluster.config, instance, [&](ResourceId id) {
      rank.active_twice |= cluster.observed[id].active.size() > 1;
      rank.banned_at_home |= home && board.sheet(id)[home] < 0;
      rank.failed |= cluster.observed[id].failed;
    });
    if (home)
      rank.footing =
          board.usable(home) && !rank.banned_at_home ? Footing::kOnUsableNode : Footing::kOnOtherNode;
    if (rank.footing == Footing::kOnUsableNode) {
      if (!outlooks[home]) outlooks[home] = outlook_on(board, collection, home);
      rank.partners_dislike = -outlooks[home].value_or(0);
    }
    ranks.push_back(rank);
  }
  std::ranges::sort(ranks);
  std::ranges::transform(ranks, instances.begin(), &Rank::instance);
  return instances;
}

}  // namespace systole::pengine::engine::placing
