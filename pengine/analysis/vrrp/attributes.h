// The node attributes that vrrp-track, vrrp-preempt and vrrp-notify set, for what-if and explain. Pure.
#pragma once

#include "pengine/analysis/explain.h"
#include "pengine/analysis/vrrp/agents.h"
#include "pengine/analysis/whatif.h"

namespace systole::pengine {

// Those agents whose attribute has a bearing on where resources run.
std::vector<VrrpAgent> placing_vrrp_agents(const cib::Document& document);

// The agents set their attributes where they run, and delete them where they have stopped. Returns whether
// an attribute has changed.
bool follow_vrrp(Situation& s, const std::vector<VrrpAgent>& agents, LocalTime now, Delays delays);

// Tells the node's values of those attributes that the location rule reads, and what they mean.
std::string vrrp_values_read(const cib::Document& document, const std::vector<VrrpAgent>& agents,
                             const std::string& rule, const std::string& node);

// For each node, what gives the attribute of a tracker or a notifier its good value.
std::vector<Change> vrrp_repairs(const cib::Document& document, const VrrpAgent& agent);

// Schedules as if the timer's delay had passed, and gives each instance that then moves a delayed Reason.
void add_delayed_moves(const cib::Document& document, LocalTime now, const Reasons& why,
                       const VrrpAgent& timer, std::vector<InstanceExplanation>& instances);

}  // namespace systole::pengine
