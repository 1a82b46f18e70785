// `set NAME VALUE`, `delete NAME`, `show NAME` on the attributes of resources and nodes.
#pragma once

#include "admin/edit/attribute_sets.h"
#include "cli/crm/shell.h"

namespace systole::crm {

// RSC {set|delete|show} NAME [VALUE], on the sets named `element`.
bool resource_attribute_command(Shell& shell, const Invocation& call, const char* element);
// NODE {set|delete|show} NAME [VALUE]; `scope` as crm_attribute names it.
bool node_attribute_command(Shell& shell, const Invocation& call, const char* element);

}  // namespace systole::crm
