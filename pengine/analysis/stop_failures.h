// Resources that a stop failure record blocks or keeps off a node, for the status displays. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "pengine/observed/stop_records.h"

namespace systole::pengine {

// The resource of a record and its companions (pengine/observed/companions.h), as histories name them.
std::vector<std::string> suspects_of(const cib::Document& document, LocalTime now,
                                     const StopFailureRecord& record);
// Whether the record keeps one of the companions off its node.
bool guards_a_companion(const cib::Document& document, LocalTime now, const StopFailureRecord& record);

struct BlockedStop {
  enum class Kind : std::uint8_t {
    kBlocked,     // It may be active on the node, and is left alone until a cleanup.
    kProbeFails,  // It is kept off the node until a cleanup, and runs elsewhere.
    kExcluded,    // It is kept off the node until the record is deleted, and runs elsewhere.
  };
  std::string node, resource;
  std::string cause, remedy;  // For people; they contain names from the CIB unescaped.
  Kind kind = Kind::kBlocked;
};
// Cheap unless the CIB has both a failed stop and a record that applies to it.
std::vector<BlockedStop> blocked_stops(const cib::Document& document, LocalTime now);

}  // namespace systole::pengine
