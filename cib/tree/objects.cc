#include "cib/tree/objects.h"

#include <algorithm>
#include <cctype>

#include "base/text.h"
#include "cib/tree/elements.h"
#include "cib/tree/kinds.h"

namespace systole::cib::tree {
namespace {

using std::string_view;

void collect(pugi::xml_node place, std::vector<pugi::xml_node>& found) {
  for (const auto node : elements(place)) {
    const Kind* kind = kind_of(node);
    if (kind == nullptr) continue;
    found.push_back(node);
    if (kind->container) collect(node, found);
  }
}

int place_of(pugi::xml_node node) {
  const Kind* kind = kind_of(node);
  return kind == nullptr ? 99 : kind->place;
}

pugi::xml_node find_object_in(pugi::xml_node place, string_view id, const Kind* wanted,
                              pugi::xml_node& by_name) {
  for (auto object = place.first_child(); object; object = object.next_sibling()) {
    const auto name = name_of(object);
    const bool named =
        attr(object, "id") == id || (name == "node" && equal_ignoring_case(attr(object, "uname"), id));
    const Kind* kind = named ? kind_of(object) : nullptr;
    if (kind != nullptr && (wanted == nullptr ? has_unique_id(object) : kind == wanted)) return object;
    if (kind != nullptr && wanted == nullptr && !by_name) by_name = object;
    if (name == "group" || name == "clone" || name == "master" || name == "bundle")
      if (const auto member = find_object_in(object, id, wanted, by_name)) return member;
  }
  return {};
}

}  // namespace

bool natural_less(string_view a, string_view b) {
  const auto digit = [](char c) { return std::isdigit(static_cast<unsigned char>(c)) != 0; };
  std::size_t i = 0, j = 0;
  while (i < a.size() && j < b.size()) {
    if (digit(a[i]) && digit(b[j])) {
      const auto number = [&](string_view s, std::size_t& at) {
        while (at < s.size() && s[at] == '0') ++at;
        const std::size_t from = at;
        while (at < s.size() && digit(s[at])) ++at;
        return s.substr(from, at - from);
      };
      const auto x = number(a, i), y = number(b, j);
      if (x.size() != y.size()) return x.size() < y.size();
      if (x != y) return x < y;
    } else {
      if (a[i] != b[j]) return a[i] < b[j];
      ++i, ++j;
    }
  }
  return a.size() - i < b.size() - j;
}

std::string object_id(pugi::xml_node object) {
  if (name_of(object) == "node") return std::string(attr(object, "uname"));
  if (name_of(object) == "fencing-topology") return "fencing_topology";
  return std::string(attr(object, "id"));
}

pugi::xml_node Objects::section(string_view name) const {
  if (name.empty()) return node();
  return node().child(std::string(name).c_str());
}

pugi::xml_node Objects::make_section(string_view name) {
  auto configuration = node();
  if (!configuration) configuration = cib_.prepend_child("configuration");
  if (auto found = section(name)) return found;
  return add_child(configuration, name);
}

std::vector<pugi::xml_node> Objects::objects() const {
  std::vector<pugi::xml_node> found;
  for (const auto place : elements(node())) {
    if (name_of(place) == "fencing-topology") {
      if (!elements(place).empty()) found.push_back(place);
    } else {
      collect(place, found);
    }
  }
  std::vector<std::tuple<int, std::string, pugi::xml_node>> keyed_objects;
  keyed_objects.reserve(found.size());
  for (const auto object : found) {
    const Kind* kind = kind_of(object);
    const bool order_counts = kind != nullptr && kind->attribute_set;
    keyed_objects.emplace_back(place_of(object), order_counts ? "" : object_id(object), object);
  }
  std::ranges::stable_sort(keyed_objects, [](const auto& a, const auto& b) {
    return std::get<0>(a) != std::get<0>(b) ? std::get<0>(a) < std::get<0>(b)
                                            : natural_less(std::get<1>(a), std::get<1>(b));
  });
  for (std::size_t i = 0; i < found.size(); ++i) found[i] = std::get<2>(keyed_objects[i]);
  return found;
}

// A node or a user may have the name of another object: that object is meant then.
pugi::xml_node Objects::find(string_view id) const {
  const auto colon = id.find(':');
  const Kind* wanted = colon == string_view::npos ? nullptr : kind_named(id.substr(0, colon));
  if (wanted != nullptr) id.remove_prefix(colon + 1);
  if (id.empty()) return {};
  const auto topology = section("fencing-topology");
  if (id == "fencing_topology" && topology.child("fencing-level")) return topology;
  pugi::xml_node by_name;
  for (const auto place : elements(node()))
    if (wanted == nullptr || name_of(place) == wanted->section)
      if (const auto found = find_object_in(place, id, wanted, by_name)) return found;
  return by_name;
}

pugi::xml_node Objects::find_resource(string_view id) const {
  pugi::xml_node by_name;
  const auto object = id.empty() ? by_name : find_object_in(section("resources"), id, nullptr, by_name);
  return is_resource(object) ? object : pugi::xml_node{};
}

pugi::xml_node Objects::find_node(string_view name) const {
  pugi::xml_node in_other_case;
  for (const auto object : section("nodes").children("node")) {
    if (attr(object, "uname") == name) return object;
    if (equal_ignoring_case(attr(object, "uname"), name)) in_other_case = object;
  }
  return in_other_case;
}

std::vector<pugi::xml_node> Objects::resources() const {
  std::vector<pugi::xml_node> found;
  for (const auto object : elements(section("resources")))
    if (is_resource(object)) found.push_back(object);
  return found;
}

}  // namespace systole::cib::tree
