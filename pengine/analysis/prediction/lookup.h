// Finds a definition, a history or a node attribute without a search through all the others, so that
// simulating an action for each resource takes linear time.
#pragma once

#include <map>
#include <optional>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace systole::pengine {

// It reads a parent's children when it is first asked about them. From then on, children are added through
// append(), and forget() follows any removal. Each parent is always asked for the same element and key.
class Lookup {
 public:
  struct Key {
    const char *element, *attribute;
  };
  static constexpr Key kHistory{"lrm_resource", "id"}, kAttribute{"nvpair", "name"};

  // The children whose key is `name`, with or without the number of an instance, in the document's order.
  const std::vector<pugi::xml_node>& instances(pugi::xml_node parent, Key key, std::string_view name);
  std::vector<pugi::xml_node> exactly(pugi::xml_node parent, Key key, std::string_view name);
  pugi::xml_node first(pugi::xml_node parent, Key key, std::string_view name);  // Empty if there is none.
  // The caller gives the new child this key.
  pugi::xml_node append(pugi::xml_node parent, Key key, std::string_view name);
  void forget() { parents_.clear(); }

  // The primitive or bundle with this id, at any depth of the <resources>; or an empty node.
  pugi::xml_node definition(pugi::xml_node resources, const std::string& id);

 private:
  using Children = std::unordered_map<std::string, std::vector<pugi::xml_node>>;
  Children& children_of(pugi::xml_node parent, Key key);

  std::map<pugi::xml_node, Children> parents_;
  std::optional<std::unordered_map<std::string, pugi::xml_node>> definitions_;
};

}  // namespace systole::pengine
