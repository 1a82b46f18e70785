// The format version of the start records (controller/local/resource_records.h).
#pragma once

#include <string>

#include "base/ports.h"
#include "base/stored_format.h"

namespace systole::controller {

// Stored in wire::Started::format. Records from before the format had a number have 0.
inline constexpr StoredFormat kStartedFormat{"start record", 1};

// The path in `folder` of a file that is named after a resource.
std::string record_path(const std::string& folder, std::string resource);

// Error: kUnsupported if a record in `directory` has a newer format. Unreadable and damaged records pass.
// Only reads.
Result<void> check_started_format(Files& files, const std::string& directory);

}  // namespace systole::controller
