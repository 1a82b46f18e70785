// The syntax of ldirectord.cf: which directive belongs to which section. Source: ldirectord(8).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "balancer/config/load.h"

namespace systole::balancer {

struct Directive {
  std::string name;
  std::string value;  // Without a comment, and without quotes around all of it.
  std::string place;  // "FILE:LINE"
};

struct Section {
  Directive head;                                          // virtual or virtual6; empty for the globals.
  std::map<std::string, Directive, std::less<>> settings;  // The last of each name.
  std::vector<Directive> repeated;                         // real and real6, or execute.
};

struct Sections {
  Section global;
  std::vector<Section> virtuals;
  std::vector<Mistake> mistakes;  // Text beside a value, which ldirectord passes over.
};

// Throws Refusal.
Sections split_sections(const std::string& path, std::string_view text);

}  // namespace systole::balancer
