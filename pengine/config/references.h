// References: follows id-ref attributes. The configuration is indexed when the first one is met.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace systole::pengine::engine {

class References {
 public:
  // The element itself, or the one of its kind that its id-ref names. Null, and a mistake, if there is none.
  pugi::xml_node resolve(pugi::xml_node element);

  void note(std::string mistake) { mistakes_.push_back(std::move(mistake)); }
  const std::vector<std::string>& mistakes() const { return mistakes_; }

 private:
  std::unordered_multimap<std::string_view, pugi::xml_node> by_id_;
  std::vector<std::string> mistakes_;
};

}  // namespace systole::pengine::engine
