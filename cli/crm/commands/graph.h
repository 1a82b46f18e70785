// `configure graph`: resources and their constraints in Graphviz's language.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_graph(Shell& shell, const Invocation& call);

}  // namespace systole::crm
