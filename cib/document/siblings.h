// Siblings: a child by its name and id without a look at all of them. An operation may change each of tens of
// thousands, while every member waits for its end.
#pragma once

#include <optional>
#include <pugixml.hpp>
#include <string>
#include <unordered_map>

namespace systole::cib {

class Siblings {
 public:
  // The only child element of `parent` that has this name and, unless it is null, this id (who has none has
  // ""). Null: there is none. Nothing: there are several, or an index would not pay; then the
  // caller has to look.
  std::optional<pugi::xml_node> only(pugi::xml_node parent, const char* name, const char* id);

  // How many children of any kind it has, if that is known.
  std::optional<std::size_t> count(pugi::xml_node parent) const;

  void inserted(pugi::xml_node child);
  void removing(pugi::xml_node child);
  void freeing(pugi::xml_node tree);  // Later elements may get the addresses of those in it.

 private:
  struct Alike {
    std::size_t count = 0;
    pugi::xml_node only;  // Null where it is not known which is left of several.
  };
  struct Family {
    std::size_t asked = 0, children = 0;
    std::unordered_map<std::string, Alike> alike;  // By name, and by name and id. Empty until it pays.
  };
  static void add(Family& family, pugi::xml_node child);

  std::unordered_map<const void*, Family> families_;  // By parent; only of those with many children.
};

}  // namespace systole::cib
