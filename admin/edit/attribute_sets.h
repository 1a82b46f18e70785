// The set that forms show, and that takes new attributes. Pure.
#pragma once

#include "admin/edit/configuration.h"

namespace systole::crm {

// The owner's first set that always applies, or cib-bootstrap-options, which outranks the others. May be
// null.
pugi::xml_node plain_set(pugi::xml_node owner, const char* element);

}  // namespace systole::crm
