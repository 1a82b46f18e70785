// Takes a wrong statement out of a keepalived.conf, so that the rest can be read.
#pragma once

#include <algorithm>

#include "balancer/config/keepalived_tree.h"
#include "balancer/config/values.h"

namespace systole::balancer {

// Removes the statement that `refusal` is about. A wrong value is often repeated, so its twins go too.
class Pruner {
 public:
  Pruner(Statement& root, const Refusal& refusal) : refusal_(refusal) {
    if (find(root)) prune(root);
  }
  const std::vector<std::string>& places() const { return places_; }
  bool had_block() const { return !found_.block.empty(); }

 private:
  static std::string keyword(const Statement& statement) {
    return statement.words.empty() ? "" : statement.words[0];
  }

  bool find(const Statement& parent) {
    return std::ranges::any_of(parent.block, [&](const Statement& child) {
      if (child.place != refusal_.place || (!refusal_.words.empty() && child.words != refusal_.words))
        return find(child);
      found_ = child;
      parent_ = keyword(parent);
      return true;
    });
  }

  void prune(Statement& parent) {
    std::erase_if(parent.block, [&](const Statement& child) {
      const bool wrong = keyword(parent) == parent_ && child.words == found_.words &&
                         (!refusal_.words.empty() || child.place == found_.place);
      if (wrong) places_.push_back(child.place);
      return wrong;
    });
    for (Statement& child : parent.block) prune(child);
  }

  const Refusal& refusal_;
  Statement found_;
  std::string parent_;
  std::vector<std::string> places_;
};

}  // namespace systole::balancer
