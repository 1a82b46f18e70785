#include "admin/edit/merge.h"

#include <algorithm>
#include <map>

#include "admin/edit/configuration.h"
#include "admin/language/comments.h"
#include "admin/language/xml.h"
#include "base/text.h"

namespace systole::crm {
namespace {

using std::string_view;

// Children in their order, found by key.
struct Keyed {
  std::vector<std::pair<std::string, pugi::xml_node>> list;
  std::map<std::string, pugi::xml_node, std::less<>> index;
  auto begin() const { return list.begin(); }
  auto end() const { return list.end(); }
  std::size_t size() const { return list.size(); }
  void add(std::string key, pugi::xml_node node) {
    index.emplace(key, node);
    list.emplace_back(std::move(key), node);
  }
};

// Children by element and id (or, without one, by their count of that name and id-ref).
Keyed keyed(pugi::xml_node parent) {
  Keyed list;
  std::map<std::string, int> counts;
  for (const auto child : elements(parent)) {
    std::string key(name_of(child));
    // The ids within an operation are made from its interval.
    const bool is_in_op = name_of(parent) == "op" || name_of(parent.parent()) == "op";
    const string_view id = attr(child, is_in_op ? "name" : "id");
    // A reference may stand beside its target, or beside another reference to it.
    if (id.empty()) key.append("@").append(attr(child, "id-ref"));
    key += '#' + (id.empty() ? std::to_string(counts[key]++) : std::string(id));
    list.add(std::move(key), child);
  }
  return list;
}

pugi::xml_node at(const Keyed& list, const std::string& key) {
  const auto it = list.index.find(key);
  return it == list.index.end() ? pugi::xml_node{} : it->second;
}

// An operation's id is made from its interval. If one operation of a name and role has gone and one has come,
// it is the same one, and gets the key that it has in `base`.
Keyed keyed_like(const Keyed& base, pugi::xml_node parent) {
  Keyed own = keyed(parent);
  if (name_of(parent) != "operations") return own;
  const auto only_in = [](const Keyed& list, const Keyed& other, pugi::xml_node op) {
    Words keys;
    for (const auto& [key, each] : list)
      if (!at(other, key) && attr(each, "name") == attr(op, "name") && attr(each, "role") == attr(op, "role"))
        keys.push_back(key);
    return keys;
  };
  Keyed list;
  for (const auto& [key, op] : own) {
    const Words gone = only_in(base, own, op);
    list.add(gone.size() == 1 && only_in(own, base, op) == Words{key} ? gone[0] : key, op);
  }
  return list;
}

// A part that only holds values or operations comes with its first one, and goes with its last.
bool is_holder(pugi::xml_node part) {
  return is_one_of(name_of(part), "instance_attributes meta_attributes utilization operations") &&
         kind_of(part) == nullptr && !part.child("rule") && !part.attribute("id-ref");
}

// The order of the keys that are in all three.
std::vector<std::string> order_of(const Keyed& list, const Keyed& a, const Keyed& b) {
  std::vector<std::string> keys;
  for (const auto& [key, node] : list)
    if (at(a, key) && at(b, key)) keys.push_back(key);
  return keys;
}

class Merge {
 public:
  std::vector<Conflict> conflicts;

  void node(pugi::xml_node base, pugi::xml_node mine, pugi::xml_node live) {
    attributes(base, mine, live);
    // Comments never conflict: the later ones hold.
    if (const Words comments = comments_of(mine); comments != comments_of(base)) set_comments(live, comments);
    const auto in_base = keyed(base), in_mine = keyed_like(in_base, mine),
               in_live = keyed_like(in_base, live);
    for (const auto& [key, old] : in_base)
      if (!at(in_mine, key)) removed(old, at(in_live, key));
    // First, because what is added is placed by its neighbours.
    reorder(in_base, in_mine, in_live, live);
    pugi::xml_node before;  // The nearest neighbour in front that is also live: what is added goes behind it.
    for (const auto& [key, now] : in_mine) {
      auto there = at(in_live, key);
      if (const auto old = at(in_base, key))
        there = kept(old, now, there, live);
      else
        there = added(now, there, live, before, in_mine.size() > 1);
      if (there) before = there;
    }
  }

 private:
  // The object that a part belongs to, for the message.
  static std::string object_of(pugi::xml_node part) {
    for (auto node = part; node; node = node.parent())
      if (kind_of(node) != nullptr && name_of(node) != "nvpair") return object_id(node);
    return std::string(name_of(part));
  }
  static std::string name(pugi::xml_node part) {
    if (name_of(part) == "nvpair" && part.attribute("name")) return std::string(attr(part, "name"));
    if (name_of(part) == "op") return fmt::format("op {}", attr(part, "name"));
    const auto id = attr(part, "id");
    return id.empty() ? std::string(name_of(part)) : fmt::format("{} {}", name_of(part), id);
  }

  void set_twice(pugi::xml_node mine, const std::string& key, pugi::xml_node live) {
    const std::string what = key == "value" ? name(mine) : fmt::format("{}: {}", name(mine), key);
    conflicts.push_back({object_of(mine), fmt::format("{} was set to '{}' here and to '{}' meanwhile", what,
                                                      attr(mine, key.c_str()), attr(live, key.c_str()))});
  }

  void attributes(pugi::xml_node base, pugi::xml_node mine, pugi::xml_node live) {
    std::set<std::string> names;
    for (const auto& a : base.attributes()) names.insert(a.name());
    for (const auto& a : mine.attributes()) names.insert(a.name());
    for (const auto& key : names) {
      const auto was = base.attribute(key.c_str()), now = mine.attribute(key.c_str()),
                 theirs = live.attribute(key.c_str());
      const auto equal = [](pugi::xml_attribute x, pugi::xml_attribute y) {
        return static_cast<bool>(x) == static_cast<bool>(y) &&
               string_view(x.value()) == string_view(y.value());
      };
      if (equal(was, now) || equal(now, theirs)) continue;
      if (!equal(was, theirs)) {
        if (key != "id") set_twice(mine, key, live);  // Ids differ only beside the intervals in them.
        continue;
      }
      if (now)
        set_attr(live, key, now.value());
      else
        live.remove_attribute(key.c_str());
    }
    const string_view was = base.text().get(), now = mine.text().get(), theirs = live.text().get();
    if (was == now || now == theirs) return;
    if (was != theirs)
      conflicts.push_back(
          {object_of(mine), fmt::format("the text of {} was changed here and meanwhile", name(mine))});
    else
      live.text().set(std::string(now).c_str());
  }

  pugi::xml_node emptied(pugi::xml_node holder) {
    pugi::xml_node copy = empty_holders_.append_copy(holder);
    copy.remove_children();
    return copy;
  }

  void removed(pugi::xml_node old, pugi::xml_node live) {
    if (!live) return;
    const bool unchanged = cib::tree::same_elements(old, live, false);
    if (!unchanged && !(is_holder(old) && is_holder(live)))
      return conflicts.push_back(
          {object_of(old), fmt::format("{} was deleted or moved here and changed meanwhile", name(old))});
    if (!unchanged) node(old, emptied(old), live);
    if (unchanged || !live.first_child()) live.parent().remove_child(live);
  }

  // Returns what `live` has become.
  pugi::xml_node kept(pugi::xml_node old, pugi::xml_node now, pugi::xml_node live, pugi::xml_node parent) {
    if (same_tree(old, now)) return live;
    if (live) {
      node(old, now, live);
    } else if (is_holder(old) && is_holder(now)) {
      const pugi::xml_node rest = emptied(old);
      node(old, now, rest);
      if (rest.first_child()) return parent.append_copy(rest);
    } else {
      conflicts.push_back(
          {object_of(now), fmt::format("{} was changed here and deleted or moved meanwhile", name(now))});
    }
    return live;
  }

  pugi::xml_node added(pugi::xml_node now, pugi::xml_node theirs, pugi::xml_node live, pugi::xml_node before,
                       bool first) {
    if (theirs) {
      if (is_holder(now) && is_holder(theirs))
        node(emptied(now), now, theirs);
      else if (name_of(now) == "nvpair" && attr(now, "value") != attr(theirs, "value"))
        set_twice(now, "value", theirs);
      else if (!same_tree(now, theirs))
        conflicts.push_back(
            {object_of(now), fmt::format("{} was added here and, with other content, meanwhile", name(now))});
      return theirs;
    }
    if (before) return live.insert_copy_after(now, before);
    return first && live.first_child() ? live.insert_copy_before(now, live.first_child())
                                       : live.append_copy(now);
  }

  void reorder(const Keyed& in_base, const Keyed& in_mine, const Keyed& was_live, pugi::xml_node live) {
    Keyed still;
    for (const auto& [key, node] : was_live)
      if (at(in_base, key) && at(in_mine, key)) still.add(key, node);
    const auto before = order_of(in_base, in_mine, still), wanted = order_of(in_mine, in_base, still),
               theirs = order_of(still, in_base, in_mine);
    if (before == wanted || wanted == theirs) return;
    if (before != theirs) {
      conflicts.push_back(
          {object_of(live), fmt::format("the order within {} was changed here and meanwhile", name(live))});
      return;
    }
    auto previous = at(still, wanted.front());
    // Each takes its place behind the one before; the first goes to where the first of them stood.
    auto head = at(still, theirs.front());
    if (head != previous) live.insert_move_before(previous, head);
    for (std::size_t i = 1; i < wanted.size(); ++i) {
      auto next = at(still, wanted[i]);
      live.insert_move_after(next, previous);
      previous = next;
    }
  }

  pugi::xml_document empty_holders_;
};

// Where each resource stands: its id to its container's ("" at the top).
std::map<std::string, std::string> places(pugi::xml_node configuration) {
  std::map<std::string, std::string> found;
  walk(configuration.child("resources"), [&](pugi::xml_node node) {
    const Kind* kind = kind_of(node);
    if (kind != nullptr && kind->resource) found[std::string(attr(node, "id"))] = attr(node.parent(), "id");
  });
  return found;
}

// A resource moved here that was deleted or moved elsewhere meanwhile: element by element neither side sees
// it.
void check_moves(pugi::xml_node base, pugi::xml_node mine, pugi::xml_node live,
                 std::vector<Conflict>& conflicts) {
  const auto was = places(base), now = places(mine), theirs = places(live);
  for (const auto& [id, place] : now) {
    const auto before = was.find(id), there = theirs.find(id);
    if (before == was.end()) {
      if (there != theirs.end() && there->second != place)
        conflicts.push_back({id, fmt::format("{} was added here and, at another place, meanwhile", id)});
      continue;
    }
    if (before->second == place) continue;
    if (there == theirs.end())
      conflicts.push_back({id, fmt::format("{} was moved here and deleted meanwhile", id)});
    else if (there->second != before->second && there->second != place)
      conflicts.push_back({id, fmt::format("{} was moved here and, to another place, meanwhile", id)});
  }
  for (const auto& [id, place] : was)
    if (const auto there = theirs.find(id);
        !now.contains(id) && there != theirs.end() && there->second != place)
      conflicts.push_back({id, fmt::format("{} was deleted here and moved meanwhile", id)});
}

// One id for two things, each made by one side.
void check_ids(pugi::xml_node merged, std::vector<Conflict>& conflicts) {
  std::set<std::string> seen;
  walk(merged, [&](pugi::xml_node node) {
    const std::string id(attr(node, "id"));
    if (has_unique_id(node) && !seen.insert(id).second)
      conflicts.push_back(
          {id, fmt::format("the id {} was given here and, to something else, meanwhile", id)});
  });
}

}  // namespace

std::vector<Conflict> merge_configuration(pugi::xml_node base, pugi::xml_node mine, pugi::xml_node live) {
  Merge merge;
  check_moves(base, mine, live, merge.conflicts);
  merge.node(base, mine, live);
  if (merge.conflicts.empty()) check_ids(live, merge.conflicts);
  return std::move(merge.conflicts);
}

}  // namespace systole::crm
