// What a notifier makes of the trackers' attributes that its node lacks. Pure.
#pragma once

#include "pengine/analysis/vrrp/agents.h"

namespace systole::pengine {

// The attributes that the notifier reads, each with its least good value.
std::map<std::string, int> followed_attributes(const VrrpAgent& notifier);

// One of them that the node lacks, and that is good on one of `rivals`; or nothing.
std::string missing_verdict(const cib::Document& document, const VrrpAgent& notifier, const std::string& node,
                            const std::vector<std::string>& rivals);

// One of the notifier's fault_attributes that the node lacks, and that no tracker sets; or nothing. A
// notifier that has just started waits for it.
std::string untracked_attribute(const cib::Document& document, const VrrpAgent& notifier,
                                const std::string& node);

}  // namespace systole::pengine
