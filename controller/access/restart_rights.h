// Who may restart or reload a resource: whoever may stop it. Pure.
#pragma once

#include <string>

#include "cib/acl/permission.h"

namespace systole::controller {

// Whether the user may set the target-role of the resource, or of one that holds it, to Stopped.
bool may_stop(const cib::Document& document, const cib::acl::Permissions& permissions,
              const std::string& resource);
// Whether the user may ban the resource from the node, which stops one instance of a clone.
bool may_ban(const cib::Document& document, const cib::acl::Permissions& permissions,
             const std::string& resource, const std::string& node);

}  // namespace systole::controller
