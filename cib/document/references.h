// References: follows id-ref attributes. The configuration is indexed when the first one is met.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace systole::cib {

class References {
 public:
  // The element itself, or the one of its kind that its id-ref names. Null, and a mistake, if there is none.
  pugi::xml_node resolve(pugi::xml_node element);
  pugi::xml_node template_of(pugi::xml_node primitive);  // Null if it has none.

  void note(std::string mistake) { mistakes_.push_back(std::move(mistake)); }
  const std::vector<std::string>& mistakes() const { return mistakes_; }

 private:
  pugi::xml_node find(pugi::xml_node element, std::string_view tag, std::string_view id);

  std::unordered_multimap<std::string_view, pugi::xml_node> by_id_;
  std::vector<std::string> mistakes_;
};

}  // namespace systole::cib
