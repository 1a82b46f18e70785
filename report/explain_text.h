// An explanation in plain sentences, and as a tree for XML and JSON.
#pragma once

#include "pengine/analysis/explain.h"

namespace systole::report {

std::string explanation_text(const pengine::Explanation& e);
// The lists in that text: why an instance is or is not on a node, and why it is or is not promoted.
std::vector<std::string> placement_clauses(const pengine::Explanation& e,
                                           const pengine::InstanceExplanation& instance,
                                           const pengine::NodeExplanation& node);
std::vector<std::string> promotion_clauses(const pengine::Explanation& e,
                                           const pengine::InstanceExplanation& instance);
// <explanation> below `parent`.
void explanation_tree(const pengine::Explanation& e, pugi::xml_node parent);
void actions_tree(const std::vector<pengine::ActionExplanation>& actions,
                  pugi::xml_node parent);  // <action>s
void blocked_tree(const std::vector<pengine::BlockedAction>& blocked, pugi::xml_node parent);
std::string reason_text(const pengine::Reason& reason);  // "location constraint c1 gives it 50"
std::string change_text(const pengine::Change& change);  // "constraint web-not-on-n2 is removed"
std::string change_command(
    const pengine::Change& change);  // "crm configure delete web-not-on-n2"; may be empty.
std::string action_text(const pengine::ActionExplanation& a);  // "start of web on node1"
std::string actions_text(const std::vector<pengine::ActionExplanation>& actions);

}  // namespace systole::report
