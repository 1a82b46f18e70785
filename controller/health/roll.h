// Roll: in each view every member greets the others. From the greetings, which all
// get in one order, follow who announces incidents and whose ledgers must be exchanged. Pure.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "base/ids.h"

namespace systole::controller::health {

struct Standing {
  bool able = true;         // Its health check works.
  bool announcing = false;  // It is the announcer of a partition with quorum, or was in its last view.
  bool operator==(const Standing&) const = default;
};

class Roll {
 public:
  // A member greets again when its standing changes. Only its first digest counts.
  void greeted(NodeId member, Standing standing, std::uint64_t digest) {
    if (standings_.insert_or_assign(member, standing).second) holders_.try_emplace(digest, member);
  }
  void sent_ledger(NodeId member) { senders_.insert(member); }

  // If the ledgers differ, each is sent by the first member that greeted with it.
  bool owes_ledger(NodeId member) const {
    return holders_.size() > 1 && !senders_.contains(member) &&
           std::ranges::any_of(holders_, [member](const auto& holder) { return holder.second == member; });
  }
  bool complete(std::size_t members) const {
    return standings_.size() == members &&
           std::ranges::none_of(holders_, [this](const auto& holder) { return owes_ledger(holder.second); });
  }
  // The DC is the member with the lowest id and has the most work, so the highest id is preferred.
  std::optional<NodeId> announcer() const {
    const auto best = std::ranges::max_element(standings_, {}, [](const auto& each) {
      return std::tuple(each.second.able, each.second.announcing, each.first);
    });
    return best == standings_.end() ? std::nullopt : std::optional(best->first);
  }

 private:
  std::map<NodeId, Standing> standings_;
  std::map<std::uint64_t, NodeId> holders_;  // By digest.
  std::set<NodeId> senders_;
};

}  // namespace systole::controller::health
