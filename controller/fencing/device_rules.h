// Evaluates the rules in fencing devices' parameters and location constraints for the fencer, with the
// scheduler's rule code. Pure.
#pragma once

#include <string>

#include "base/local_time.h"
#include "cib/document.h"

namespace systole::controller {

// Whether `rule` holds on `node`, given its permanent, transient and built-in attributes. `agent` is the
// element with the resource's class and type, or null.
bool device_rule_holds(const cib::Document& document, LocalTime now, pugi::xml_node rule,
                       const std::string& node, pugi::xml_node agent);

}  // namespace systole::controller
