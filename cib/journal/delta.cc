#include "cib/journal/delta.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

namespace systole::cib {
namespace {

constexpr std::size_t kSummaryItems = 6;

// Child elements by name and id; those without an id by name and position.
class KeyedChildren {
 public:
  explicit KeyedChildren(pugi::xml_node parent) {
    std::map<std::string, int> anonymous;
    for (const pugi::xml_node child : parent.children()) {
      if (child.type() != pugi::node_element) continue;
      const pugi::xml_attribute id = child.attribute("id");
      std::string key = id ? fmt::format("{}[{}]", child.name(), id.value())
                           : fmt::format("{}#{}", child.name(), anonymous[child.name()]++);
      if (by_key_.emplace(key, child).second) keys_.push_back(std::move(key));
    }
  }
  const std::vector<std::string>& keys() const { return keys_; }
  pugi::xml_node find(const std::string& key) const {
    const auto found = by_key_.find(key);
    return found == by_key_.end() ? pugi::xml_node() : found->second;
  }
  // Whether the children that both have are in the same order.
  bool ordered_like(const KeyedChildren& other) const { return keys_in(other) == other.keys_in(*this); }

 private:
  std::vector<std::string> keys_in(const KeyedChildren& other) const {
    std::vector<std::string> common = keys_;
    std::erase_if(common, [&](const std::string& key) { return !other.find(key); });
    return common;
  }
  std::vector<std::string> keys_;
  std::map<std::string, pugi::xml_node> by_key_;
};

FlatConfiguration own_values(pugi::xml_node element, const std::string& path) {
  FlatConfiguration values;
  if (!element) return values;
  values[path] = "";
  for (const pugi::xml_attribute attribute : element.attributes())
    values[fmt::format("{}/@{}", path, attribute.name())] = attribute.value();
  if (!element.text().empty()) values[path + "/text()"] = element.text().get();
  return values;
}

void flatten_into(FlatConfiguration& flat, pugi::xml_node element, const std::string& path) {
  flat.merge(own_values(element, path));
  const KeyedChildren children(element);
  for (const std::string& key : children.keys())
    flatten_into(flat, children.find(key), fmt::format("{}/{}", path, key));
}

// Of the root's attributes only the schema is set by administrators.
pugi::xml_document configuration_only(pugi::xml_node cib) {
  pugi::xml_document copy;
  pugi::xml_node root = copy.append_child("cib");
  root.append_copy(cib.attribute("validate-with"));
  root.append_copy(cib.child("configuration"));
  return copy;
}

// The object before a new one stays, so that a merge can put the new one in its place.
void remove_unchanged_objects(pugi::xml_node before, pugi::xml_node after) {
  const KeyedChildren old_objects(before), new_objects(after);
  if (!old_objects.ordered_like(new_objects)) return;
  const std::vector<std::string>& keys = new_objects.keys();
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const pugi::xml_node was = old_objects.find(keys[i]), now = new_objects.find(keys[i]);
    const bool precedes_new = i + 1 < keys.size() && !old_objects.find(keys[i + 1]);
    if (!was || precedes_new || !now.attribute("id") || to_xml(was) != to_xml(now)) continue;
    before.remove_child(was);
    after.remove_child(now);
  }
}

class DeltaBuilder {
 public:
  // Either element may be null. `named`: the summary already names an added or deleted ancestor.
  void compare(pugi::xml_node before, pugi::xml_node after, const std::string& path, bool named) {
    const bool changed = compare_values(own_values(before, path), own_values(after, path));
    const KeyedChildren old_children(before), new_children(after);
    if (!old_children.ordered_like(new_children)) {
      delta_.values[path + "/order()"] = "changed";
      name("reordered", after);
    }
    if (before && after) {
      if (changed) name("changed", after);
    } else if (!named && !is_plain_container(before ? before : after)) {
      name(before ? "deleted" : "added", before ? before : after);
      named = true;
    }
    for (const std::string& key : old_children.keys())
      if (!new_children.find(key))
        compare(old_children.find(key), {}, fmt::format("{}/{}", path, key), named);
    for (const std::string& key : new_children.keys())
      compare(old_children.find(key), new_children.find(key), fmt::format("{}/{}", path, key), named);
  }

  Delta finish(pugi::xml_node before, pugi::xml_node after) && {
    delta_.before = to_xml(before);
    delta_.after = to_xml(after);
    const std::size_t all = items_.size();
    items_.resize(std::min(all, kSummaryItems));
    delta_.summary = fmt::format("{}", fmt::join(items_, ", "));
    if (all > kSummaryItems) delta_.summary += fmt::format(" and {} more", all - kSummaryItems);
    return std::move(delta_);
  }

 private:
  // Sections and attribute sets: their children say more.
  static bool is_plain_container(pugi::xml_node element) {
    return element.first_child().type() == pugi::node_element &&
           (!element.first_attribute() || element.child("nvpair"));
  }

  bool compare_values(const FlatConfiguration& before, const FlatConfiguration& after) {
    for (const auto& [path, value] : before)
      if (!after.contains(path)) delta_.values[path] = std::nullopt;
    for (const auto& [path, value] : after)
      if (const auto was = before.find(path); was == before.end() || was->second != value)
        delta_.values[path] = value;
    return before != after;
  }

  void name(std::string_view verb, pugi::xml_node element) {
    const pugi::xml_attribute id = element.attribute("id");
    const std::string_view key = element.attribute("name").value();
    std::string item = fmt::format("{} {}{}{}", verb, element.name(), id ? " " : "", id.value());
    if (!std::string_view(id.value()).ends_with(key)) item += fmt::format(" ({})", key);
    items_.push_back(std::move(item));
  }

  Delta delta_;
  std::vector<std::string> items_;
};

}  // namespace

FlatConfiguration flatten_configuration(pugi::xml_node cib) {
  FlatConfiguration flat;
  flatten_into(flat, configuration_only(cib).first_child(), "");
  return flat;
}

Delta delta_between(const Document& before, const Document& after) {
  const pugi::xml_document old_copy = configuration_only(before.root());
  const pugi::xml_document new_copy = configuration_only(after.root());
  const pugi::xml_node old_root = old_copy.first_child(), new_root = new_copy.first_child();
  for (const pugi::xml_node section : new_root.child("configuration").children())
    remove_unchanged_objects(old_root.child("configuration").child(section.name()), section);
  DeltaBuilder builder;
  builder.compare(old_root, new_root, "", false);
  return std::move(builder).finish(old_root, new_root);
}

}  // namespace systole::cib
