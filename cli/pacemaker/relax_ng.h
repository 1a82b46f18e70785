// The CIB's grammar as a RELAX NG schema. crmsh reads /usr/share/pacemaker/SCHEMA.rng to learn which
// attributes and values exist, so systole-compat installs this text there.
#pragma once

#include <string>

namespace systole::cli {

// Elements, attributes and enumerations. References and "one of these attributes" are left to crm_verify.
std::string relax_ng_schema();

}  // namespace systole::cli
