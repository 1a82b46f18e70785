// Resources that are blocked because of a stop failure record, for the status displays. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/local_time.h"
#include "pengine/observed/stop_records.h"

namespace systole::pengine {

// A resource that the scheduler blocks because of a record.
struct BlockedStop {
  std::string node, resource;
  std::string cause, remedy;  // For people; they contain names from the CIB unescaped.
};
// Cheap unless the CIB has both a failed stop and a record that applies to it.
std::vector<BlockedStop> blocked_stops(const cib::Document& document, LocalTime now);

}  // namespace systole::pengine
