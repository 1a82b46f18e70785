#include "cib/tree/elements.h"

namespace systole::cib::tree {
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

bool same(pugi::xml_node a, pugi::xml_node b, bool ignore_ids, bool top) {
  const bool with_id = top || !ignore_ids || is_object_reference(a);
  if (name_of(a) != name_of(b) || !same_attributes(a, b, with_id)) return false;
  if (std::string_view(a.text().get()) != std::string_view(b.text().get())) return false;
  auto x = element_from(a.first_child()), y = element_from(b.first_child());
  for (; x && y; x = element_from(x.next_sibling()), y = element_from(y.next_sibling()))
    if (!same(x, y, ignore_ids, false)) return false;
  return !x && !y;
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

bool has_unique_id(pugi::xml_node element) {
  const auto name = name_of(element);
  return !attr(element, "id").empty() && !names_object(element) && name != "node" && name != "acl_target" &&
         name != "acl_group" && name != "acl_user" && name != "role_ref";
}

bool is_object_reference(pugi::xml_node node) {
  const auto name = name_of(node);
  return name == "resource_ref" || name == "obj_ref" || name == "role" || name == "member" ||
         name == "primitive" || name == "group";
}

bool same_elements(pugi::xml_node a, pugi::xml_node b, bool ignore_inner_ids) {
  return same(a, b, ignore_inner_ids, true);
}

}  // namespace systole::cib::tree
