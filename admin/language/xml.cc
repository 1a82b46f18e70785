#include "admin/language/xml.h"

#include <algorithm>
#include <map>

#include "admin/language/comments.h"

namespace systole::crm {
namespace {

bool same_attributes(pugi::xml_node a, pugi::xml_node b, bool with_id) {
  const auto counts = [&](pugi::xml_attribute each) {
    return with_id || std::string_view(each.name()) != "id";
  };
  int surplus = 0;
  for (auto each = a.first_attribute(); each; each = each.next_attribute()) {
    if (!counts(each)) continue;
    const auto other = b.attribute(each.name());
    if (!other || std::string_view(other.value()) != each.value()) return false;
    ++surplus;
  }
  for (auto each = b.first_attribute(); each; each = each.next_attribute()) surplus -= counts(each) ? 1 : 0;
  return surplus == 0;
}

pugi::xml_node element_from(pugi::xml_node node) {
  while (node && node.type() != pugi::node_element) node = node.next_sibling();
  return node;
}

bool is_object_reference(pugi::xml_node node) {
  const auto name = name_of(node);
  return name == "resource_ref" || name == "obj_ref" || name == "role" || name == "member" ||
         name == "primitive" || name == "group";
}

bool same(pugi::xml_node a, pugi::xml_node b, bool ignore_ids, bool top) {
  const bool with_id = top || !ignore_ids || is_object_reference(a);
  if (name_of(a) != name_of(b) || !same_attributes(a, b, with_id)) return false;
  if (!ignore_ids && comments_of(a) != comments_of(b)) return false;
  if (std::string_view(a.text().get()) != std::string_view(b.text().get())) return false;
  auto x = element_from(a.first_child()), y = element_from(b.first_child());
  for (; x && y; x = element_from(x.next_sibling()), y = element_from(y.next_sibling()))
    if (!same(x, y, ignore_ids, false)) return false;
  return !x && !y;
}

// What makes two parts "the same part" of two versions of one object.
std::string likeness(pugi::xml_node node) {
  std::string key(name_of(node));
  for (const char* name : {"name", "interval", "role", "index", "target"})
    key += '|' + std::string(attr(node, name));
  return key;
}

void adopt_children(pugi::xml_node fresh, pugi::xml_node old, const std::set<std::string>& given,
                    std::set<std::string>& taken) {
  std::multimap<std::string, pugi::xml_node> candidates;
  for (const auto part : elements(old)) candidates.emplace(likeness(part), part);
  for (const auto part : elements(fresh)) {
    if (is_object_reference(part)) continue;
    const std::string key = likeness(part), own(attr(part, "id"));
    const auto it = candidates.lower_bound(key);
    if (it == candidates.end() || it->first != key) continue;
    const std::string id(attr(it->second, "id"));
    if (!id.empty() && !own.empty() && !given.contains(own) && taken.insert(id).second)
      set_attr(part, "id", id);
    adopt_children(part, it->second, given, taken);
    candidates.erase(it);
  }
}

}  // namespace

std::string_view attr(pugi::xml_node node, const char* name) { return node.attribute(name).value(); }
std::string_view name_of(pugi::xml_node node) { return node.name(); }

void set_attr(pugi::xml_node node, std::string_view name, std::string_view value) {
  const std::string key(name), text(value);
  auto attribute = node.attribute(key.c_str());
  if (!attribute) attribute = node.append_attribute(key.c_str());
  attribute.set_value(text.c_str());
}

pugi::xml_node add_child(pugi::xml_node parent, std::string_view element, std::string_view id) {
  auto node = parent.append_child(std::string(element).c_str());
  if (!id.empty()) set_attr(node, "id", id);
  return node;
}

std::vector<pugi::xml_node> elements(pugi::xml_node parent) {
  std::vector<pugi::xml_node> list;
  for (const auto child : parent.children())
    if (child.type() == pugi::node_element) list.push_back(child);
  return list;
}

void walk(pugi::xml_node node, const std::function<void(pugi::xml_node)>& visit) {
  if (!node) return;
  visit(node);
  for (auto child = node.first_child(); child; child = child.next_sibling())
    if (child.type() == pugi::node_element) walk(child, visit);
}

bool names_object(pugi::xml_node node) {
  const auto name = name_of(node);
  return name == "resource_ref" || name == "obj_ref" || name == "role" || name == "member";
}

bool has_id(pugi::xml_node tree, std::string_view id) {
  if (attr(tree, "id") == id && !names_object(tree)) return true;
  for (auto child = tree.first_child(); child; child = child.next_sibling())
    if (child.type() == pugi::node_element && has_id(child, id)) return true;
  return false;
}

std::set<std::string> ids_in(pugi::xml_node tree) {
  std::set<std::string> ids;
  walk(tree, [&](pugi::xml_node node) {
    if (names_object(node)) return;
    if (const auto id = attr(node, "id"); !id.empty()) ids.insert(std::string(id));
  });
  return ids;
}

std::string unused_id(const std::string& base, std::set<std::string>& used) {
  if (used.insert(base).second) return base;
  // Numbers are given in sequence, so a free one is found by doubling and halving.
  const auto numbered = [&](long number) { return base + '-' + std::to_string(number); };
  long taken = -1, vacant = 0;
  for (; used.contains(numbered(vacant)); vacant = 2 * vacant + 1) taken = vacant;
  while (vacant - taken > 1) {
    const long middle = (taken + vacant) / 2;
    (used.contains(numbered(middle)) ? taken : vacant) = middle;
  }
  return *used.insert(numbered(vacant)).first;
}

bool same_tree(pugi::xml_node a, pugi::xml_node b, bool ignore_inner_ids) {
  return same(a, b, ignore_inner_ids, true);
}

void adopt_ids(pugi::xml_node fresh, pugi::xml_node old, const std::set<std::string>& given) {
  std::set<std::string> taken = given;
  adopt_children(fresh, old, given, taken);
}

}  // namespace systole::crm
