// Roll: in each view every member greets the others. From the greetings, which all
// get in one order, follow who announces incidents and whether the ledgers have been exchanged. Pure.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "controller/sharing/shared_record.h"

namespace systole::controller::health {

struct Standing {
  bool able = true;         // Its health check works.
  bool announcing = false;  // It is the announcer of a partition with quorum, or was in its last view.
  bool operator==(const Standing&) const = default;
};

class Roll {
 public:
  void greeted(NodeId member, Standing standing) { standings_.insert_or_assign(member, standing); }
  void sent_ledger(NodeId member) { senders_.insert(member); }

  bool complete(std::size_t members, const Holders& holders) const {
    return standings_.size() == members && std::ranges::all_of(standings_, [&](const auto& each) {
             return senders_.contains(each.first) || holders.owed_by(each.first).empty();
           });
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
  std::set<NodeId> senders_;
};

}  // namespace systole::controller::health
