// "What if" and surveys for people, and as trees for XML and JSON.
#pragma once

#include "pengine/analysis/survey.h"
#include "pengine/analysis/whatif.h"

namespace systole::report {

std::string what_if_text(const pengine::WhatIf& w, bool all = false);  // `all`: untouched services too.
void what_if_tree(const pengine::WhatIf& w, pugi::xml_node parent);
std::string survey_text(const pengine::Survey& s, bool doubles);
void survey_tree(const pengine::Survey& s, bool doubles, pugi::xml_node parent);

}  // namespace systole::report
