// An explanation in plain sentences.
#pragma once

#include "pengine/analysis/explain.h"

namespace systole::report {

// Since when it has not worked, or has failed again and again.
std::vector<std::string> lasting_faults(const pengine::Explanation& e);
std::string explanation_text(const pengine::Explanation& e);
// The lists in that text: why an instance is or is not on a node, and why it is or is not promoted.
std::vector<std::string> placement_clauses(const pengine::Explanation& e,
                                           const pengine::InstanceExplanation& instance,
                                           const pengine::NodeExplanation& node);
std::vector<std::string> promotion_clauses(const pengine::Explanation& e,
                                           const pengine::InstanceExplanation& instance);
std::string reason_text(const pengine::Reason& reason);  // "location constraint c1 gives it 50"
std::string change_text(const pengine::Change& change);  // "constraint web-not-on-n2 is removed"
std::string change_command(
    const pengine::Change& change);  // "crm configure delete web-not-on-n2"; may be empty.
std::string task_text(const std::string& task, const std::string& resource, const std::string& node);
std::string action_text(const pengine::ActionExplanation& a);  // "start of web on node1"
std::string actions_text(const std::vector<pengine::ActionExplanation>& actions);

}  // namespace systole::report
