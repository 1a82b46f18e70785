// The cluster's options in the form of a resource agent's metadata, by which crmsh and pcs check values.
#pragma once

#include "cib/document/options.h"
#include "cli/tool/output.h"

namespace systole::cli {

// Appends <resource-agent>, and returns its <parameters>.
pugi::xml_node add_option_list(pugi::xml_node parent, std::string_view name, std::string_view description);
// Appends a <parameter> for the option's name, and one for its newer name if it has one. Returns them.
std::vector<pugi::xml_node> add_option(pugi::xml_node parameters, const cib::Option& option);

// --list-options, for cluster properties, meta attributes of resources or parameters of fencing devices. Text
// has the options that are not implemented only with `all`.
int list_options(Answer& answer, cib::OptionScope scope, bool all);

}  // namespace systole::cli
