// This host's key file for remote nodes, which a rotation replaces while daemons read it.
#pragma once

#include "cli/crm/bootstrap/host.h"

namespace systole::crm::bootstrap {

// Where this host's daemons look for it. A session of ssh does not have their environment.
std::string configured_key_path();

// Writes or removes `path`, so that the change outlasts a power loss. The file is never there without the
// owner and the mode of `model`, because a daemon that cannot read its key gives up its connections.
Result<void> replace_key_file(const std::string& path, const FileContent& content, const std::string& model);

}  // namespace systole::crm::bootstrap
