// Names the objects that a change reaches through an id-ref. Pure.
#pragma once

#include "admin/edit/note.h"
#include "cib/document.h"

namespace systole::crm {

// A warning for each attribute set or pair that differs, and that other objects refer to.
Notes shared_set_changes(const cib::Document& before, const cib::Document& after);

}  // namespace systole::crm
