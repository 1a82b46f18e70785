// Why a move does not have the effect that it asks for. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "cib/document.h"

namespace systole::crm {

// A sentence, if the scheduler will not put `resource` on `node`, or on any node if that is empty.
// `moved` has the move's constraint. If there are `parts`, only those instances count.
std::optional<std::string> move_obstacle(const cib::Document& moved, WallTime now,
                                         const std::string& resource, const std::string& node,
                                         const std::vector<std::string>& parts = {});

}  // namespace systole::crm
