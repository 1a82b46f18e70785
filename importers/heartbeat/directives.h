// The lines of Heartbeat's files as words.
#pragma once

#include "importers/translation.h"

namespace systole::importers {

struct Directive {
  std::vector<std::string> words;  // At least one.
  std::string place;               // "FILE:LINE"

  const std::string& argument(std::size_t index = 1) const;  // Refuses a line that is too short.
};

// Without comments. A backslash at the end continues a line.
std::vector<Directive> directives_of(const std::string& path, std::string_view text);

}  // namespace systole::importers
