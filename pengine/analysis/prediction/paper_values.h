// Writes what an agent would write into a cluster on paper. Pure.
#pragma once

#include <optional>
#include <string>

#include "cib/document.h"

namespace systole::pengine {

std::optional<int> paper_score(const cib::Document& document, const std::string& resource,
                               const std::string& node);
// Nothing deletes the promotion score.
void set_paper_score(cib::Document& document, const std::string& resource, const std::string& node,
                     std::optional<int> score);
void set_paper_property(cib::Document& document, const std::string& name, const std::string& value);

}  // namespace systole::pengine
