// Warnings for set-ups of virtual addresses whose monitors all succeed while clients are not served.
#pragma once

#include "admin/edit/note.h"
#include "cib/document.h"

namespace systole::crm {

// An IPv6 address that its director may use as a source, and a clone of LVSRealServer that nothing ties to
// its service. A director's file is read only if there is an IPv6 address without preferred_lft.
Notes balancing_mistakes(const cib::Document& document);

// The clones that share one address and get another clone-max. Pure.
Notes redivided_addresses(const cib::Document& before, const cib::Document& after);

}  // namespace systole::crm
