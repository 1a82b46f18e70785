// cibadmin --show-access: the CIB with what its ACLs allow one user.
#pragma once

#include "admin/session/context.h"

namespace systole::cli {

// `form` is text, color or auto; empty means auto. Returns the exit code.
int show_access(Context& context, const std::string& user, const std::string& form);

}  // namespace systole::cli
