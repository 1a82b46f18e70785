// Parameters of our own agents that a member with release 0.4.0 would ignore. Pure.
#pragma once

#include "admin/checks/address_labels.h"

namespace systole::crm {

// Errors, while there is such a member.
Notes parameters_too_new(const cib::Document& document);

}  // namespace systole::crm
