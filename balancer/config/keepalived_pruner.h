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
  const Statement& found() const { return found_; }

 private:
  static std::string keyword(const Statement& statement) {
    return statement.words.empty() ? "" : statement.words[0];
  }

  bool find(const Statement& parent) {
    return std::ranges::any_of(parent.block, [&](const Statement& child) {
      if (child.serial != refusal_.statement) return find(child);
      found_ = child;
      parent_ = keyword(parent);
      return true;
    });
  }

  void prune(Statement& parent) {
    std::erase_if(parent.block, [&](const Statement& child) {
      const bool wrong = child.serial == found_.serial ||
                         (refusal_.everywhere && keyword(parent) == parent_ && child.words == found_.words);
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
