// Why a move does not have the effect that it asks for. Pure.
#pragma once

#include <optional>
#include <string>

#include "base/time.h"
#include "cib/document.h"

namespace systole::crm {

// A sentence, if the scheduler will not put `resource` on `node`, or on any node if that is empty.
// `moved` has the move's constraint.
std::optional<std::string> move_obstacle(const cib::Document& moved, WallTime now,
                                         const std::string& resource, const std::string& node);

}  // namespace systole::crm
