// The finding for a service that is down: its cause, and a remedy that fits the cause. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/service_review.h"
#include "pengine/analysis/verdict/slow_actions.h"

namespace systole::cli {

// Only so many outages of one list are explained node by node, because that takes time.
inline constexpr std::size_t kMostDetailedOutages = 100;

// `what` follows the resource's id: "has no primary". `by_node`: if no node is eligible, say why of each.
// That reads all of the scheduler's records.
Finding outage_finding(const pengine::Outage& outage, const pengine::Reasons& reasons, const char* what,
                       bool by_node);

// Only the cause, as a clause that does not say whether the outage has begun: "it has failed on n1 (start)".
std::string outage_cause(const pengine::Outage& outage, const pengine::Reasons& reasons, bool by_node = true);

// An agent that allows no promotion may have given a reason in an action that succeeded. Adds those from the
// time of the outage to the text of its finding.
void quote_agent(const cib::Document& document, const pengine::Outage& outage, Finding& finding);

}  // namespace systole::cli
