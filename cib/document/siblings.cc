#include "cib/document/siblings.h"

#include <array>

namespace systole::cib {
namespace {

constexpr std::size_t kFewQuestions = 32, kFewChildren = 32;

bool has_many_children(pugi::xml_node parent) {
  pugi::xml_node child = parent.first_child();
  for (std::size_t i = 0; child && i < kFewChildren; ++i) child = child.next_sibling();
  return !child.empty();
}

std::string name_and_id(const char* name, const char* id) { return std::string(name) + '\x01' + id; }

std::array<std::string, 2> keys(pugi::xml_node child) {
  return {child.name(), name_and_id(child.name(), child.attribute("id").value())};
}

}  // namespace

void Siblings::add(Family& family, pugi::xml_node child) {
  ++family.children;
  if (child.type() != pugi::node_element) return;
  for (const std::string& key : keys(child)) {
    Alike& alike = family.alike[key];
    alike.only = ++alike.count == 1 ? child : pugi::xml_node();
  }
}

std::optional<pugi::xml_node> Siblings::only(pugi::xml_node parent, const char* name, const char* id) {
  if (parent.type() != pugi::node_element) return {};
  if (!families_.contains(parent.internal_object()) && !has_many_children(parent)) return {};
  Family& family = families_[parent.internal_object()];
  if (++family.asked <= kFewQuestions) return {};
  if (family.children == 0)
    for (const pugi::xml_node child : parent.children()) add(family, child);
  const auto found = family.alike.find(id == nullptr ? std::string(name) : name_and_id(name, id));
  if (found == family.alike.end()) return pugi::xml_node();
  if (!found->second.only) return {};
  return found->second.only;
}

std::optional<std::size_t> Siblings::count(pugi::xml_node parent) const {
  const auto family = families_.find(parent.internal_object());
  if (family == families_.end() || family->second.children == 0) return {};
  return family->second.children;
}

void Siblings::freeing(pugi::xml_node tree) {
  if (families_.empty()) return;
  families_.erase(tree.internal_object());
  for (const pugi::xml_node child : tree.children()) freeing(child);
}

void Siblings::inserted(pugi::xml_node child) {
  const auto family = families_.find(child.parent().internal_object());
  if (family != families_.end() && family->second.children > 0) add(family->second, child);
}

void Siblings::removing(pugi::xml_node child) {
  const auto family = families_.find(child.parent().internal_object());
  if (family == families_.end() || family->second.children == 0) return;
  --family->second.children;
  if (child.type() != pugi::node_element) return;
  for (const std::string& key : keys(child)) {
    const auto alike = family->second.alike.find(key);
    alike->second.only = {};
    if (--alike->second.count == 0) family->second.alike.erase(alike);
  }
}

}  // namespace systole::cib
