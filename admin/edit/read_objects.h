// A text in the shell's language, or a CIB's XML, as single objects. Pure.
#pragma once

#include "admin/edit/configuration.h"
#include "admin/language/attributes.h"

namespace systole::crm {

// Objects of a text in the shell's language or of a CIB's XML, members before their containers. All errors,
// each with its line, or none.
struct ReadObjects {
  std::vector<Object> objects;
  std::vector<std::string> errors;
  std::vector<std::string> warnings;  // Besides those of the objects.
};

// A `monitor` line may also name a primitive of `current`, which is then among the objects.
ReadObjects read_objects(std::string_view text, bool xml, const Configuration* current = nullptr);

// monitor ID[:ROLE] INTERVAL[:TIMEOUT]
Result<void> add_monitor(pugi::xml_node primitive, std::string_view target, std::string_view times,
                         Ids& used);

}  // namespace systole::crm
