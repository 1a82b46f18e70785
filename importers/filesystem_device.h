// The parameter `device` of ocf:heartbeat:Filesystem.
#pragma once

#include <string>

namespace systole::importers {

// The agent does not take mount's LABEL=x, UUID=x, PARTLABEL=x and PARTUUID=x. Any other device is unchanged.
std::string filesystem_device(const std::string& device);

}  // namespace systole::importers
