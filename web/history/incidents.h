// Incidents: the events and outages that belong to one disturbance, told from its beginning. Pure.
#pragma once

#include <set>
#include "ipc/systole.pb.h"
#include "web/history/timeline.h"

namespace systole::web {

// Newest first, as `events` are. `unfenced` are the nodes that are lost and not fenced at the record's end.
Json incidents(const std::vector<TimelineEvent>& events, const ipc::Availability& record,
               const std::set<std::string>& unfenced);

}  // namespace systole::web
