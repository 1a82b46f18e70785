#include "admin/language/xml.h"

#include <algorithm>
#include <map>

#include "admin/language/comments.h"
#include "cib/tree/marks.h"

namespace systole::crm {
namespace {

using cib::tree::is_object_reference;

// Of two trees that have the same elements.
bool same_comments(pugi::xml_node a, pugi::xml_node b) {
  return comments_of(a) == comments_of(b) && std::ranges::equal(elements(a), elements(b), same_comments);
}

// What makes two parts "the same part" of two versions of one object.
std::string likeness(pugi::xml_node node) {
  std::string key(name_of(node));
  for (const char* name : {"name", "interval", "role", "index", "target"})
    key += '|' + std::string(attr(node, name));
  return key;
}

// The language has no comments within a part, so a part that was written in it keeps those that it had.
void keep_comments(pugi::xml_node fresh, pugi::xml_node old) {
  if (!comments_of(fresh).empty()) return;
  for (const pugi::xml_node comment : old.children()) {
    if (comment.type() != pugi::node_comment || cib::tree::is_mark(comment.value())) continue;
    pugi::xml_node subject = comment;
    while (subject && subject.type() != pugi::node_element) subject = subject.next_sibling();
    const auto next =
        fresh.find_child([&](pugi::xml_node part) { return likeness(part) == likeness(subject); });
    if (subject && next)
      fresh.insert_copy_before(comment, next);
    else
      fresh.append_copy(comment);
  }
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
    keep_comments(part, it->second);
    candidates.erase(it);
  }
}

}  // namespace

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
  return cib::tree::same_elements(a, b, ignore_inner_ids) && (ignore_inner_ids || same_comments(a, b));
}

void adopt_ids(pugi::xml_node fresh, pugi::xml_node old, const std::set<std::string>& given) {
  std::set<std::string> taken = given;
  adopt_children(fresh, old, given, taken);
}

}  // namespace systole::crm
