// What a cleanup erases: one change of the status section, the same on every member. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/ports.h"
#include "cib/document.h"
#include "cib/ops/ops.h"

namespace systole::controller {

namespace wire {
class Cleanup;  // controller/messages.pb.h
}

// Nothing when there is nothing to erase.
std::optional<cib::Op> cleanup_op(const cib::Document& document, const wire::Cleanup& what);
// The same as messages of which each is short enough for the XPath that members make of it.
std::vector<wire::Cleanup> cleanup_parts(const cib::Document& document, const wire::Cleanup& what);
// All that a node sends for an administrator's cleanup; it can be empty. Lost remote nodes, and members that
// have left services running, are left out: only their history says what may still run there.
Result<std::vector<wire::Cleanup>> cleanup_messages(const cib::Document& document, const wire::Cleanup& what,
                                                    WallTime now);
// Resources of whose history on a node a change has erased something, by its patch. True: all of it.
std::map<std::string, bool> erased_histories(std::string_view patch, std::string_view node_id);

}  // namespace systole::controller
