#include "stonith/watchdog/contact.h"

#include <algorithm>

namespace systole::stonith {

void Contact::on_farewell(const NodeLife& life) {
  if (std::ranges::count(members_, life) != 0) shut_down_.insert(life.node);
}

void Contact::on_transitional(const std::vector<NodeLife>& surviving) {
  changing_ = true;
  lost_somebody_ = std::ranges::any_of(members_, [&](const NodeLife& member) {
    return std::ranges::count(surviving, member) == 0 && !shut_down_.contains(member.node);
  });
}

void Contact::on_view(const std::vector<NodeLife>& members) {
  // A node that was lost may hand its CIB to those who had shut down, once they start again.
  if (!changing_ || lost_somebody_) shut_down_.clear();
  for (const NodeLife& member : members) {
    if (std::ranges::count(members_, member) == 0) shut_down_.erase(member.node);
  }
  members_ = members;
  changing_ = lost_somebody_ = false;
}

bool Contact::others_shut_down() const {
  return !shut_down_.empty() && std::ranges::all_of(configured_, [this](NodeId node) {
    return shut_down_.contains(node) || std::ranges::count(members_, node, &NodeLife::node) != 0;
  });
}

}  // namespace systole::stonith
