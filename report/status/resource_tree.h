// The functions of cib/reading/resources.h, under the names that the tools use.
#pragma once

#include "cib/reading/resources.h"

namespace systole::cli {

using cib::agent_name, cib::agent_part, cib::find_resource, cib::is_clone, cib::is_resource,
    cib::primitives_in, cib::top_resource;

}  // namespace systole::cli
