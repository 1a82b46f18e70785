// The timeouts that the agents advise, as the nodes have recorded them in the status section. Pure.
#pragma once

#include <map>
#include <pugixml.hpp>
#include <string>

#include "base/advised_timeouts.h"

namespace systole::cib {

// By configured resource. The longest advice of any node counts, so a node need not have probed the resource.
// It is empty while a member has a release that would not wait for so long.
using AdviceByResource = std::map<std::string, AdvisedTimeouts, std::less<>>;
AdviceByResource recorded_advice(pugi::xml_node status);

// An action has this attribute if no timeout is configured for it. A plan may be older than the first probe,
// so the node then applies the advice that it has by now, and tells the DC.
inline constexpr const char* kTakesAdvice = "CRM_meta_takes_advice";

}  // namespace systole::cib
