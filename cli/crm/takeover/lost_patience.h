// Whether a node that survived a pause under Corosync would be fenced for it under Systole. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace systole::crm::takeover {

// A warning with both figures and the remedy. Nothing if no patience is lost, or if `conf`, the text of
// corosync.conf, is not valid.
std::optional<std::string> lost_patience(std::string_view conf);

}  // namespace systole::crm::takeover
