// Links: all colocations, those that are configured and those that groups, bundles and containers imply,
// listed for each resource that they bear on.
#pragma once

#include <deque>
#include <span>
#include <string_view>
#include <vector>

#include "pengine/observed/observed.h"

namespace systole::pengine::engine::placing {

// A bundle's connection prefers its container's host, but can be elsewhere: the host may be a remote node.
constexpr int kConnectionWithContainer = 10'000;

struct Link {
  std::string_view id;  // Of the constraint, or of what implies it.
  ResourceId dependent, primary;
  int score = kInfinity;
  Role dependent_role = Role::kUnknown, primary_role = Role::kUnknown;
  std::string_view attribute;
  bool influence = true;
  bool in_group = false;  // Between neighbours in a group.

  bool mandatory() const { return score >= kInfinity || score <= -kInfinity; }
  bool binds() const { return score >= kInfinity; }  // The two must be together.
};

using LinkList = std::span<const Link* const>;

// Each list is sorted by the resource at the other end: by priority, then clones before groups before
// primitives, then by id.
class Links {
 public:
  explicit Links(const Cluster& cluster);

  const std::deque<Link>& all() const { return links_; }
  // With those that the resource has from its group, clone or bundle.
  LinkList primaries(ResourceId id) const { return lists_[id].primaries; }
  LinkList dependents(ResourceId id) const { return lists_[id].dependents; }

 private:
  using List = std::vector<const Link*>;
  struct Lists {
    List primaries, dependents;
  };

  void add(const Link& link);
  void add_group(ResourceId group);
  void add_container(ResourceId id);
  void share_with_group(ResourceId group);
  void inherit(ResourceId id);
  void sort(List& list, ResourceId Link::*other) const;

  const Configuration& config_;
  const Observed& observed_;
  std::deque<Link> links_;
  Table<ResourceId, Lists> lists_;
};

}  // namespace systole::pengine::engine::placing
