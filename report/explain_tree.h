// An explanation as a tree for XML and JSON.
#pragma once

#include "pengine/analysis/explain.h"

namespace systole::report {

// <explanation> below `parent`.
void explanation_tree(const pengine::Explanation& e, pugi::xml_node parent);
void actions_tree(const std::vector<pengine::ActionExplanation>& actions,
                  pugi::xml_node parent);  // <action>s
void blocked_tree(const std::vector<pengine::BlockedAction>& blocked, pugi::xml_node parent);
// What transition_text() says, as <transition> below `parent`.
void transition_tree(const pengine::Reasons& reasons, const std::vector<pengine::ActionExplanation>& actions,
                     pugi::xml_node parent);

}  // namespace systole::report
