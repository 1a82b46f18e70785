// What a command has marked (cib/tree/marks.h), and how it outlasts a new definition of its object. Pure.
#pragma once

#include <string>
#include <vector>

#include "admin/edit/configuration.h"
#include "admin/operations/values.h"
#include "base/time.h"

namespace systole::crm {

// Marks the value that set_value() has just written, if it begins a maintenance, a stop or a demotion.
void mark_value(const SetValue& request, const Configuration& configuration);

// Puts the marks of `before` on the values and moves that are the same in `after`.
void carry_marks(const Configuration& before, const Configuration& after);

// Whether a move's lifetime is over.
bool has_expired(pugi::xml_node constraint, WallTime now);
// The marked moves and bans that have not expired.
std::vector<pugi::xml_node> marked_moves(const Configuration& configuration, WallTime now);

// A marked value or move that stays, although a file lacks it or has another.
struct KeptMark {
  std::string description;  // "meta attribute target-role of web"
  std::string ended_by;     // "crm resource start web"
  bool is_lacking = false;
};
// Puts the marked values of `before` back into `after`, unless their resource or node is gone.
std::vector<KeptMark> keep_marked_values(const Configuration& before, const Configuration& after);

}  // namespace systole::crm
