// The pairs that give one attribute its value: which of them counts, and where a new value has to go. An
// owner is a resource, an operation, a node, a node's <transient_attributes> or a section. `element` names
// its sets. Pure.
#pragma once

#include <optional>
#include <pugixml.hpp>
#include <string>
#include <vector>

#include "base/local_time.h"

namespace systole::crm {

struct Attribute {
  pugi::xml_node owner;
  const char* element;
  std::string name;
  std::string set = {}, pair = {};  // Ids. If one is given, only that set or pair is meant.
};

struct Source {
  pugi::xml_node set, pair;  // The set may be another owner's.
  std::string name, value;   // The name may be an alias.
  int score = 0;
  bool of_template = false;

  bool always() const { return set.child("rule").empty(); }
};

// The pairs in the owner's sets, in those that it refers to and in its template's, the strongest first.
std::vector<Source> sources_of(const Attribute& attribute);
// The strongest one without a rule.
std::optional<Source> main_source(const Attribute& attribute);
// Whether the value is written in the owner itself, and nothing else refers to it.
bool is_private(const Attribute& attribute, const Source& source);
// Those that are written in the owner itself, in their order, and without the aliases that they override.
// Without a name: all.
std::vector<pugi::xml_node> own_pairs(const Attribute& attribute);

enum class Sharing : bool { kChanged, kSpared };  // Whether a set that others refer to may be written.

// Changes the main source if the owner has it. Otherwise the value goes into a set that outranks it, which is
// made if need be. Ids are those that Pacemaker's tools give. Returns the pair.
pugi::xml_node write_pair(const Attribute& attribute, const std::string& value,
                          Sharing sharing = Sharing::kChanged);
// Also removes its aliases, and its set if that is empty then and nothing needs it.
void remove_pair(pugi::xml_node pair);

struct Override {
  Source source;
  std::string text;  // Names the set and the attribute, but no value: that may be a password.
};
// What gives the attribute another value than `value` now, on any node. Containers, defaults and transient
// attributes are not considered.
std::optional<Override> overriding(const Attribute& attribute, const std::optional<std::string>& value,
                                   LocalTime now);

}  // namespace systole::crm
