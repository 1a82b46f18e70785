// The availability record as tables for a terminal. Pure but for the time zone.
#pragma once

#include <string>

#include "base/local_time.h"
#include "ipc/systole.pb.h"

namespace systole::crm {

std::string duration_text(std::int64_t ms);  // "350ms", "42.0s", "3m 05s", "2h 10m", "12d 4h"

// With `named` all outages are listed; otherwise the newest, and those of a container for its members.
std::string availability_text(const ipc::Availability& record, bool named,
                              LocalTime (*zone)(WallTime) = local_time);

}  // namespace systole::crm
