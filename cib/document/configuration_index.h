// ConfigurationIndex: follows the id-refs and templates of a <configuration>. Valid while that is unchanged.
#pragma once

#include <pugixml.hpp>
#include <string_view>
#include <unordered_map>
#include <vector>
#include "cib/document/references.h"

namespace systole::cib {

class ConfigurationIndex {
 public:
  struct Pair {
    std::string_view name, value;
    std::string_view set;  // The id of the set that holds it.
  };

  explicit ConfigurationIndex(pugi::xml_node configuration) : configuration_(configuration) {}

  // Primitives, templates, groups, clones and bundles, at any depth, in document order.
  std::vector<pugi::xml_node> resources() const;
  // The pairs of all sets named `set_tag` directly below `owner`, whatever their rules say.
  std::vector<Pair> pairs(pugi::xml_node owner, const char* set_tag);
  std::vector<pugi::xml_node> operations(pugi::xml_node resource);  // Its own, not its template's.
  pugi::xml_node template_of(pugi::xml_node primitive);             // Null when it has none.
  // "class", "provider" or "type": the primitive's own, or its template's.
  std::string_view agent_part(pugi::xml_node primitive, const char* part);

 private:
  pugi::xml_node configuration_;
  References references_;
};

// The id of the resource, constraint or other top-level object that an element is part of.
std::string_view owner_id(pugi::xml_node element);

}  // namespace systole::cib
