// What `show`, `save` and `edit` print: the objects that a person named, as text or XML.
#pragma once

#include <optional>
#include <string>

#include "admin/edit/configuration.h"
#include "admin/edit/working_copy.h"
#include "base/result.h"
#include "base/secrets.h"

namespace systole::crm {

struct Selection {
  bool xml = false, changed = false;
  // Ids, patterns (*, ?), type:KIND, tag:TAG, related:ID or AGENT; `and` and `or` between them. None:
  // everything.
  Words filters;
  Words obscured;  // Patterns of the names whose values are hidden.
  bool one_line = false;
  // If it is set, passwords are hidden. It names the parameters that the agents declare secret.
  std::optional<SecretNames> redacted = {};
};
Selection parse_selection(const Words& words);

// kNotFound names the filter that nothing fits, when it is an id.
Result<std::vector<pugi::xml_node>> select_objects(const WorkingCopy& copy, const Selection& selection,
                                                   bool sorted);
Result<std::string> show_selection(const WorkingCopy& copy, const Selection& selection, bool sorted);
bool glob_match(std::string_view pattern, std::string_view text);

}  // namespace systole::crm
