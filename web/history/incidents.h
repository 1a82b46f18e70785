// Incidents: the events and outages that belong to one disturbance, told from its beginning. Pure.
#pragma once

#include <set>
#include "ipc/systole.pb.h"
#include "web/history/timeline.h"

namespace systole::web {

// Newest first, as `events` are. `unfenced` are the nodes that are lost and not fenced at the record's end.
Json incidents(const std::vector<TimelineEvent>& events, const ipc::Availability& record,
               const std::set<std::string>& unfenced);

// Whether one of them concerns that resource and that node; an empty name means any. A resource is concerned
// by what happens to its containers and to its members.
bool involves(const Json& incident, const ipc::Availability& record, const std::string& resource,
              const std::string& node);

}  // namespace systole::web
