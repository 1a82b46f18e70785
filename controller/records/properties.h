// Reading cluster properties and node entries out of the document. Pure.
#pragma once

#include <optional>
#include <pugixml.hpp>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/time.h"
#include "cib/document.h"
#include "cib/reading/nodes.h"
#include "cib/rules/properties.h"

namespace systole::controller {

// One value of pengine::ClusterProperties, without its default. Date rules are evaluated at `now`: whatever
// acts on a property has to give it.
std::optional<std::string> property(const cib::Document& document, std::string_view name, LocalTime now = {});
// The same as a boolean; `otherwise` when it is not set or is none.
bool property_is(const cib::Document& document, std::string_view name, bool otherwise, LocalTime now = {});
// cib::parse_duration(): a number alone counts seconds.
std::optional<Milliseconds> parse_interval(std::string_view text);
// A decimal number, whole text; nothing otherwise.
std::optional<std::int64_t> parse_number(std::string_view text);

using cib::node_state;

}  // namespace systole::controller
