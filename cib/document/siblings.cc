#include "cib/document/siblings.h"

#include <array>

namespace systole::cib {
namespace {

constexpr std::size_t kFewQuestions = 32;

std::string name_and_id(const char* name, const char* id) { return std::string(name) + '\x01' + id; }

std::array<std::string, 2> keys(pugi::xml_node child) {
  return {child.name(), name_and_id(child.name(), child.attribute("id").value())};
}

}  // namespace

void Siblings::add(Family& family, pugi::xml_node child) {
  if (child.type() != pugi::node_element) return;
  for (const std::string& key : keys(child)) {
    Alike& alike = family.alike[key];
    alike.only = ++alike.count == 1 ? child : pugi::xml_node();
  }
}

std::optional<pugi::xml_node> Siblings::only(pugi::xml_node parent, const char* name, const char* id) {
  if (parent.type() != pugi::node_element) return {};
  Family& family = families_[parent.internal_object()];
  if (++family.asked <= kFewQuestions) return {};
  if (family.alike.empty())
    for (const pugi::xml_node child : parent.children()) add(family, child);
  const auto found = family.alike.find(id == nullptr ? std::string(name) : name_and_id(name, id));
  if (found == family.alike.end()) return pugi::xml_node();
  if (!found->second.only) return {};
  return found->second.only;
}

void Siblings::inserted(pugi::xml_node child) {
  const auto family = families_.find(child.parent().internal_object());
  if (family != families_.end() && !family->second.alike.empty()) add(family->second, child);
}

void Siblings::removing(pugi::xml_node child) {
  const auto family = families_.find(child.parent().internal_object());
  if (family == families_.end() || family->second.alike.empty() || child.type() != pugi::node_element) return;
  for (const std::string& key : keys(child)) {
    const auto alike = family->second.alike.find(key);
    alike->second.only = {};
    if (--alike->second.count == 0) family->second.alike.erase(alike);
  }
}

}  // namespace systole::cib
